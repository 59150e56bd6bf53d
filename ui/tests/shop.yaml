name: shop
x-server: &server
  image: test/busybox:1
  restart: always
  init: true
  mem_reservation: 96m
  deploy: { replicas: 2, resources: { reservations: { cpus: "0.1" } } }
services:
  web:
    <<: *server
    command: &serve
      - sh
      - -c
      - |
        echo "$$DOCUMENT" >/tmp/openapi.json
        httpd -p 9000 -h /tmp
        while :; do printf 'GET /cart/%s \033[32m200\033[0m %s\n' $$RANDOM "$$NOTE"; sleep 1; done
    environment:
      VERSION: ${VERSION:-1}
      PASSWORD: open-sesame
      NOTE: ${MARKUP:-3ms}
    deploy: { replicas: 6, update_config: { parallelism: 6, monitor: 1s } }
    x-shoal:
      routes: [shop.test]
  api:
    <<: *server
    command: *serve
    environment:
      NOTE: 1ms
      DOCUMENT: |
        openapi: 3.0.0
        info: {title: Orders, version: "1", description: '${MARKUP:-The orders of the shop.}'}
        paths: {/orders: {get: {summary: Lists the orders, responses: {200: {description: The orders}}}}}
    labels:
      shoal.openapi: 9000/openapi.json
      note: ${MARKUP:-}
    x-shoal:
      routes: [{ host: shop.test, path: /api, rate: 20/s }]
  db:
    <<: *server
    command: [sleep, "1000000"]
    deploy: { replicas: 1 }
    volumes: ["data:/data"]
    x-shoal: { standby: true }
  report:
    image: test/busybox:1
    command: [echo, done]
    x-shoal: { schedule: "0 3 * * *" }
volumes:
  data:
