FROM eclipse-temurin:17-jre-jammy
COPY target/app /app
WORKDIR /app
CMD ["java", "-cp", "*", "example.Application"]
