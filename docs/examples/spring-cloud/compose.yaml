# First run `mvn clean package -P eureka`, or `-P consul`, or `-P alibaba`.
name: shop

x-spring: &spring
  restart: always
  healthcheck:
    test: [CMD, wget, -qO-, "http://localhost:8080/actuator/health"]
    interval: 10s
    start_period: 3m

services:
  gateway:
    <<: *spring
    build: {context: ., args: {SERVICE: gateway}}
    ports: ["8080:8080"]
  orders:
    <<: *spring
    build: {context: ., args: {SERVICE: orders}}
    environment: {EDITION: "${EDITION:-1}"}
  billing:
    <<: *spring
    build: {context: ., args: {SERVICE: billing}}
    environment: {EDITION: "${EDITION:-1}"}
    deploy: {replicas: 3}
