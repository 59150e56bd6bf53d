spring.application.name: ${ROLE}
spring.profiles.active: ${ROLE}
spring.main.web-application-type: none
dubbo.registry.address: nacos://${SHOAL_NACOS_ADDR}
dubbo.protocol.name: dubbo
# A consumer may start before its provider.
dubbo.consumer.check: false
