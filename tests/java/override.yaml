# What the tests change in the examples' Compose files. They set no timing of a registry or a load balancer.
x-environment: &environment
  MANAGEMENT_ENDPOINTS_WEB_EXPOSURE_INCLUDE: health,refresh
  SPRING_CLOUD_LOADBALANCER_RETRY_ENABLED: "false"
  # On a busy machine, the first call of a new JVM takes longer than Dubbo's one second.
  DUBBO_CONSUMER_TIMEOUT: "20000"

# The gateway's node is never drained or cut, so a lost call is one between the services.
# With Eureka and with Consul, one service registers its address, and the other its host name.
services:
  gateway:
    build: !reset null
    image: shop:${COMBINATION}
    working_dir: /app/gateway
    environment: *environment
    deploy:
      placement: {constraints: [node.hostname == n1]}
  orders:
    build: !reset null
    image: shop:${COMBINATION}
    working_dir: /app/orders
    environment: {<<: *environment, EUREKA_INSTANCE_PREFERIPADDRESS: "true"}
    deploy:
      placement: {constraints: [node.hostname != n1]}
  billing:
    build: !reset null
    image: shop:${COMBINATION}
    working_dir: /app/billing
    environment: {<<: *environment, SPRING_CLOUD_CONSUL_DISCOVERY_PREFERIPADDRESS: "true"}
    deploy:
      replicas: ${REPLICAS}
      placement: {constraints: [node.hostname != n1]}
