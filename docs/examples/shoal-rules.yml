# Alerts for Prometheus; docs/guides/discovery.md says how it finds the nodes.
groups:
  - name: shoal
    rules:
      - alert: ShoalNodeSilent
        expr: max by (node) (shoal_node_up) == 0 unless max by (node) (shoal_node_drained) == 1
        for: 1m
        annotations: {summary: "no node reaches {{ $labels.node }}"}
      - alert: ShoalNodeStaysCordoned
        expr: max by (node) (shoal_node_cordoned + shoal_node_drained) > 0
        for: 12h
        annotations: {summary: "{{ $labels.node }} has been cordoned or drained for 12 hours"}
      - alert: ShoalReplicasMissing
        expr: >
          max by (project, service) (shoal_service_replicas_healthy)
          < max by (project, service) (shoal_service_replicas_wanted)
        for: 15m
        annotations: {summary: "{{ $labels.project }}/{{ $labels.service }} has {{ $value }} healthy replicas, too few"}
      - alert: ShoalReplicaRestarts
        expr: increase(shoal_replica_restarts_total[10m]) > 3
        annotations: {summary: "{{ $labels.project }}/{{ $labels.service }}.{{ $labels.replica }} restarts repeatedly"}
      - alert: ShoalReleaseFailed
        expr: max by (project, service, state) (shoal_service_release_state{state=~"failed|rolled-back"})
        annotations: {summary: "the release of {{ $labels.project }}/{{ $labels.service }} has failed"}
      - alert: ShoalRunFailed
        expr: >
          max by (project, service) (shoal_service_last_run_timestamp_seconds{state=~"failed|lost"})
          >= max by (project, service) (shoal_service_last_run_timestamp_seconds{state!="missed"})
        annotations: {summary: "the last run of {{ $labels.project }}/{{ $labels.service }} has failed"}
      - alert: ShoalRunMissed
        expr: time() - max by (project, service) (shoal_service_last_run_timestamp_seconds{state="missed"}) < 86400
        annotations: {summary: "{{ $labels.project }}/{{ $labels.service }} has missed a run in the last 24 hours"}
      - alert: ShoalStandbyLate
        expr: max by (volume) (shoal_volume_standby_late) > 0
        for: 15m
        annotations: {summary: "a standby of volume {{ $labels.volume }} is late or missing"}
      - alert: ShoalCopyKept
        expr: max by (volume) (shoal_volume_kept_copies) > 0
        for: 5m
        annotations: {summary: "volume {{ $labels.volume }} has a kept copy"}
      - alert: ShoalBackupFailed
        expr: max by (volume) (shoal_volume_backup_failing) > 0
        for: 5m
        annotations: {summary: "the backup of volume {{ $labels.volume }} has failed or is overdue"}
      - alert: ShoalDiskFilling
        expr: shoal_node_disk_filling == 1
        for: 5m
        annotations: {summary: "the disk for {{ $labels.use }} on {{ $labels.node }} is filling"}
      - alert: ShoalWebhookFailing
        expr: max by (webhook) (shoal_webhook_failing) == 1
        for: 5m
        annotations: {summary: "webhook {{ $labels.webhook }} does not accept alerts"}
      - alert: ShoalContainerOutOfMemory
        expr: increase(container_oom_events_total{project!=""}[5m]) > 0
        annotations: {summary: "{{ $labels.name }} ran out of memory and was killed"}
      - alert: ShoalContainerMemoryHigh
        expr: container_memory_working_set_bytes / (container_spec_memory_limit_bytes > 0) > 0.8
        for: 5m
        annotations: {summary: "{{ $labels.name }} uses {{ $value | humanizePercentage }} of its memory"}
      - alert: ShoalContainerThrottled
        expr: >
          rate(container_cpu_cfs_throttled_periods_total[5m])
          / (rate(container_cpu_cfs_periods_total[5m]) > 0) > 0.25
        for: 15m
        annotations: {summary: "{{ $labels.name }} waits for CPU {{ $value | humanizePercentage }} of the time"}
      - alert: ShoalRegistryFull
        expr: max(shoal_registry_bytes / shoal_registry_max_bytes) > 0.8
        annotations: {summary: "the cluster state is nearly full; delete values with shoal kv rm"}
