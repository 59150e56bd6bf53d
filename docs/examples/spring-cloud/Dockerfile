FROM eclipse-temurin:17-jre-jammy
ARG SERVICE
COPY $SERVICE/target/app /app
WORKDIR /app
CMD ["java", "-cp", "*", "example.Application"]
