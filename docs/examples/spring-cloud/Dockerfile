FROM eclipse-temurin:25-jre-noble
# The health check needs wget, which this image lacks.
RUN apt-get update && apt-get install -y --no-install-recommends wget && rm -rf /var/lib/apt/lists/*
ARG SERVICE
COPY $SERVICE/target/app /app
WORKDIR /app
CMD ["java", "-cp", "*", "example.Application"]
