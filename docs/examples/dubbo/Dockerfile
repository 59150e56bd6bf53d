FROM eclipse-temurin:25-jre-noble
COPY target/app /app
WORKDIR /app
CMD ["java", "-cp", "*", "example.Application"]
