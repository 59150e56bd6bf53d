apiVersion: apps/v1
kind: Deployment
metadata: {name: redis-leader}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: redis-leader}}
  template:
    metadata: {labels: {app: redis-leader}}
    spec:
      containers:
        - name: redis
          image: redis:7
          args: [redis-server, --appendonly, "yes", --appendfsync, always, --protected-mode, "no"]
          ports: [{name: redis, containerPort: 6379}]
          readinessProbe: {tcpSocket: {port: redis}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /data}]
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: redis}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: redis}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Service
metadata: {name: redis-leader}
spec:
  selector: {app: redis-leader}
  ports: [{port: 6379}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: redis-follower}
spec:
  replicas: 2
  selector: {matchLabels: {app: redis-follower}}
  template:
    metadata: {labels: {app: redis-follower}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: redis-follower}}}
      containers:
        - name: redis
          image: redis:7
          args: [redis-server, --replicaof, redis-leader, "6379", --protected-mode, "no"]
          ports: [{name: redis, containerPort: 6379}]
          # A new follower gets no requests until it has the entries.
          startupProbe:
            exec: {command: [sh, -c, "redis-cli info replication | grep -q master_link_status:up"]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
---
apiVersion: v1
kind: Service
metadata: {name: redis-follower}
spec:
  selector: {app: redis-follower}
  ports: [{port: 6379, targetPort: redis}]
