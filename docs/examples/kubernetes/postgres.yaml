# db-0.db is the primary, and db-1.db streams from it. db-read leads to any of them that is ready.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  replicas: 2
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: db}}}
      initContainers:
        - name: clone
          image: postgres:15
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
          command:
            - sh
            - -ec
            - |
              echo 'echo "host replication all all scram-sha-256" >> "$PGDATA/pg_hba.conf"' > /initdb/replication.sh
              # pg_control is copied last, so a copy without it is incomplete.
              if [ "$POD" = db-0 ] || [ -s "$PGDATA/global/pg_control" ]; then exit; fi
              find "$PGDATA" -mindepth 1 -delete
              pg_basebackup --host db-0.db --username postgres --pgdata "$PGDATA" --write-recovery-conf --checkpoint fast
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
            - {name: initdb, mountPath: /initdb}
      containers:
        - name: postgres
          image: postgres:15
          args: [postgres, -c, wal_keep_size=1GB]
          env:
            - {name: POSTGRES_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
          ports: [{name: sql, containerPort: 5432}]
          startupProbe: {tcpSocket: {port: sql}, periodSeconds: 1, failureThreshold: 600}
          livenessProbe: {tcpSocket: {port: sql}}
          readinessProbe:
            exec: {command: [pg_isready, -h, 127.0.0.1, -U, postgres]}
            periodSeconds: 2
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
            - {name: initdb, mountPath: /docker-entrypoint-initdb.d}
      volumes:
        - {name: initdb, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  clusterIP: None
  selector: {app: db}
  ports: [{port: 5432}]
---
apiVersion: v1
kind: Service
metadata: {name: db-read}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
