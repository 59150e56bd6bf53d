# Added to each project: its client, on every node, so that two are left after a power cut.
services:
  client:
    image: client:1
    command: [python3, -u, /client.py, "${APPLICATION}"]
    environment: [PASSWORD]
    volumes: ["./client.py:/client.py:ro"]
    ports: [{target: 8080, published: 8080, mode: host}]
    init: true
    restart: always
    deploy: {mode: global}
