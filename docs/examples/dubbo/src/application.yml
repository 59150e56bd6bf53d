spring.application.name: ${ROLE}
spring.profiles.active: ${ROLE}
spring.main.web-application-type: none
# On Spring Boot 4.2, Dubbo does not adopt Spring's name of the application.
dubbo.application.name: ${ROLE}
dubbo.registry.address: nacos://${SHOAL_NACOS_ADDR}
dubbo.protocol.name: dubbo
# A consumer may start before its provider.
dubbo.consumer.check: false
