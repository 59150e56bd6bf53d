spring.cloud.consul.host: ${SHOAL_CONSUL_HOST}
spring.cloud.consul.port: ${SHOAL_CONSUL_PORT}
spring.config.import: "optional:consul:"
