# A RabbitMQ cluster. Use quorum queues and publisher confirms: a classic queue is stored on one member only.
#
#   COOKIE=YOUR-SECRET PASSWORD=YOUR-PASSWORD shoal up rabbitmq.yaml
name: rabbitmq

x-member: &member
  image: ${IMAGE:-rabbitmq:3.10}
  restart: always
  environment:
    RABBITMQ_ERLANG_COOKIE: ${COOKIE:?choose the secret that the members share}
    RABBITMQ_DEFAULT_USER: app
    RABBITMQ_DEFAULT_PASS: ${PASSWORD:?choose the password of the user app}
  configs:
    - {source: rabbitmq, target: /etc/rabbitmq/rabbitmq.conf}
  stop_grace_period: 1m
  healthcheck:
    # The port opens at the end of the boot. rabbitmq-diagnostics would start an Erlang VM for each check.
    test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/5672"]
    interval: 5s
    timeout: 10s
    start_period: 3m

services:
  rabbit1:
    <<: *member
    hostname: rabbit1
    volumes: ["rabbit1:/var/lib/rabbitmq"]
  rabbit2:
    <<: *member
    hostname: rabbit2
    volumes: ["rabbit2:/var/lib/rabbitmq"]
  rabbit3:
    <<: *member
    hostname: rabbit3
    volumes: ["rabbit3:/var/lib/rabbitmq"]

configs:
  rabbitmq:
    content: |
      cluster_formation.peer_discovery_backend = classic_config
      cluster_formation.classic_config.nodes.1 = rabbit@rabbit1
      cluster_formation.classic_config.nodes.2 = rabbit@rabbit2
      cluster_formation.classic_config.nodes.3 = rabbit@rabbit3
      cluster_partition_handling = pause_minority

volumes:
  rabbit1:
  rabbit2:
  rabbit3:
