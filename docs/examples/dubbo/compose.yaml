# First run `mvn clean package`.
name: shop

services:
  gateway:
    build: .
    restart: always
    environment: {ROLE: gateway, SPRING_MAIN_WEBAPPLICATIONTYPE: servlet}
    ports: ["8080:8080"]
  orders:
    build: .
    restart: always
    environment: {ROLE: orders, EDITION: "${EDITION:-1}"}
  billing:
    build: .
    restart: always
    environment: {ROLE: billing, EDITION: "${EDITION:-1}"}
    deploy: {replicas: 3}
