# A ZooKeeper ensemble. Clients connect to zoo1:2181,zoo2:2181,zoo3:2181.
name: zookeeper

x-member: &member
  image: ${IMAGE:-zookeeper:3.8}
  restart: always
  healthcheck:
    # A server reports its mode only while it belongs to a quorum.
    test: echo srvr | nc -w 5 localhost 2181 | grep Mode
    interval: 5s
    timeout: 10s
    start_period: 3m

services:
  zoo1:
    <<: *member
    hostname: zoo1
    environment:
      ZOO_MY_ID: 1
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    volumes: ["data1:/data", "log1:/datalog"]
  zoo2:
    <<: *member
    hostname: zoo2
    environment:
      ZOO_MY_ID: 2
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    volumes: ["data2:/data", "log2:/datalog"]
  zoo3:
    <<: *member
    hostname: zoo3
    environment:
      ZOO_MY_ID: 3
      ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
    volumes: ["data3:/data", "log3:/datalog"]

volumes:
  data1:
  log1:
  data2:
  log2:
  data3:
  log3:
