spring.cloud.nacos.server-addr: ${SHOAL_NACOS_ADDR}
spring.config.import: optional:nacos:shop.properties
