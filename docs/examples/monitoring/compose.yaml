# Keeps the metrics and the logs of all replicas for 30 days (docs/guides/monitoring.md).
#
#   NODE_A=10.0.0.1 NODE_B=10.0.0.2 shoal up compose.yaml
name: monitoring

x-store: &store
  restart: always
  # A copy on another node takes over if the node of a store fails.
  x-shoal: {standby: true, on_volume_node_loss: standby}

services:
  prometheus:
    <<: *store
    image: prom/prometheus:v2.42.0
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=30d
    configs: [{source: prometheus, target: /etc/prometheus/prometheus.yml}]
    volumes: ["metrics:/prometheus"]
    expose: [9090]

  logs:
    <<: *store
    image: victoriametrics/victoria-logs:v1.52.5
    command: [-storageDataPath=/data, -retentionPeriod=30d]
    volumes: ["logs:/data"]
    expose: [9428]

  # The Docker socket of a global service shows the containers of its own node.
  collector:
    image: telegraf:1.41.0
    restart: always
    deploy: {mode: global}
    labels: {shoal.docker-logs: all}
    configs: [{source: collector, target: /etc/telegraf/telegraf.conf}]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]

  grafana:
    image: grafana/grafana:12.3.0
    restart: always
    # It has no published port, so only `shoal forward` reaches it.
    environment: {GF_AUTH_ANONYMOUS_ENABLED: "true", GF_AUTH_DISABLE_LOGIN_FORM: "true"}
    configs:
      - {source: data-sources, target: /etc/grafana/provisioning/datasources/shoal.yml}
      - {source: dashboards, target: /etc/grafana/provisioning/dashboards/shoal.yml}
      - {source: dashboard, target: /etc/grafana/dashboards/shoal.json}
    expose: [3000]

configs:
  prometheus:
    content: |
      global: {scrape_interval: ${SCRAPE_INTERVAL:-15s}}
      scrape_configs:
        - job_name: shoal
          http_sd_configs:
            - url: http://${NODE_A:?the address of a node}:9273/targets/nodes
            - url: http://${NODE_B:?the address of another node}:9273/targets/nodes
  collector:
    content: |
      [agent]
      interval = "2s"
      flush_interval = "1s"
      omit_hostname = true

      [[inputs.docker_log]]
      from_beginning = true

      [[outputs.http]]
      url = "http://logs:9428/insert/jsonline?_stream_fields=project,service,container,node"
      data_format = "template"
      batch_template = '''
      {{range .}}{{dict
        "_time" .Time.UnixNano "_msg" (.Field "message") "stream" (.Tag "stream")
        "project" (.Tag "com.docker.compose.project") "service" (.Tag "com.docker.compose.service")
        "container" (.Tag "container_name") "node" (.Tag "shoal.node") | toJson}}
      {{end}}'''
  data-sources:
    content: |
      apiVersion: 1
      datasources:
        - {name: Prometheus, type: prometheus, url: "http://prometheus:9090", isDefault: true}
  dashboards:
    content: |
      apiVersion: 1
      providers:
        - {name: shoal, type: file, options: {path: /etc/grafana/dashboards}}
  dashboard:
    file: ../shoal-dashboard.json

volumes: {metrics: {}, logs: {}}
