# The node sets Eureka's address. Spring reads that variable only if this key exists.
eureka.client.serviceUrl.defaultZone: http://localhost:8761/eureka/
spring.config.import: configserver:${SHOAL_SPRING_CONFIG_URI}
