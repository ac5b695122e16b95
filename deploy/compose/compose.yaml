# Three shops behind HAProxy at http://localhost:8080, from the root of the repository:
#   export SHOP_SECRET=$(openssl rand -hex 16)    # once: keep it, because shops that start later need the same
#   docker compose -f deploy/compose/compose.yaml up --build
# Carts and keys outlive the shops in a volume of their own. "--scale shop=5" starts two more.
#
# With new code that command would replace all shops at once. Visitors notice nothing if each new one is ready before an old one stops:
#   compose="docker compose -f deploy/compose/compose.yaml"
#   $compose build
#   for old in $($compose ps -q shop); do
#     $compose up -d --no-deps --no-recreate --scale shop=4 --wait shop && docker stop -t 45 $old && docker rm $old || break
#   done

services:
  shop:
    image: shop
    # It is built here.
    pull_policy: never
    build:
      context: ../..
      dockerfile: deploy/compose/Dockerfile
    deploy:
      replicas: 3
    environment:
      ASPNETCORE_HTTP_PORTS: "8080"
      # The name of this service leads to all its containers.
      AkkaSessions__Nodes: shop
      # Only shops that know it get into the cluster.
      AkkaSessions__Secret: ${SHOP_SECRET:?Set it to the output of openssl rand -hex 16}
      Node__Keep: /kept
    volumes:
      - kept:/kept
    # Longer than the host's ShutdownTimeout (30 s).
    stop_grace_period: 45s
    healthcheck:
      # The image has no curl.
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/8080 && printf 'GET /health/ready HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q '^HTTP/1.1 200' <&3"]
      interval: 2s
      start_period: 1m

  balancer:
    image: haproxy:3.2
    # For this machine alone; "8080:80" lets others in.
    ports:
      - "127.0.0.1:8080:80"
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
    depends_on:
      - shop

volumes:
  kept:
