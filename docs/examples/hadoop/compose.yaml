# HDFS and YARN beside other services, on three nodes with 4 GiB each.
#
#   shoal node label n1 hadoop=master
#   shoal up compose.yaml
name: hadoop

# All other jobs, whose default priority is 0, may take Hadoop's room.
x-shoal: {priority: -10}

x-hadoop: &hadoop
  image: ${IMAGE:-apache/hadoop:3.5.0}
  env_file: [./config]
  restart: always
  mem_reservation: 512m

x-master: &master
  placement: {constraints: ["node.labels.hadoop == master"]}

x-workers: &workers
  replicas: 3
  placement: {max_replicas_per_node: 1}

services:
  namenode:
    <<: *hadoop
    hostname: namenode
    command: [hdfs, namenode]
    environment: {ENSURE_NAMENODE_DIR: /data/name}
    volumes: ["name:/data"]
    x-shoal: {probes: {readiness: {tcp: 8020, interval: 2s}}}
    deploy: *master

  datanode:
    <<: *hadoop
    command: [hdfs, datanode]
    volumes: ["blocks:/data"]
    depends_on: {namenode: {condition: service_healthy}}
    x-shoal: {probes: {readiness: {tcp: 9866, interval: 2s}}}
    deploy: *workers

  resourcemanager:
    <<: *hadoop
    hostname: resourcemanager
    command: [yarn, resourcemanager]
    x-shoal: {probes: {readiness: {tcp: 8032, interval: 2s}}}
    deploy: *master

  # A NodeManager keeps no data, so it has the lowest priority and gives way first.
  nodemanager:
    <<: *hadoop
    command: [yarn, nodemanager]
    mem_reservation: 2g  # yarn.nodemanager.resource.memory-mb, and the NodeManager itself
    depends_on: {resourcemanager: {condition: service_healthy}}
    x-shoal: {priority: -20, probes: {readiness: {tcp: 8042, interval: 2s}}}
    deploy: *workers

volumes: {name: {}, blocks: {}}
