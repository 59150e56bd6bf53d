# The application listens on localhost only, and nginx in the same pod passes the requests on.
apiVersion: apps/v1
kind: Deployment
metadata: {name: frontend}
spec:
  replicas: 2
  selector: {matchLabels: {app: frontend}}
  template:
    metadata: {labels: {app: frontend}}
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: app
          image: python:3
          command: [python3, /app/guestbook.py]
          volumeMounts: [{name: code, mountPath: /app}]
        - name: proxy
          image: nginx:1
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /healthz, port: http}, periodSeconds: 2, timeoutSeconds: 5}
          volumeMounts: [{name: proxy, mountPath: /etc/nginx/conf.d}]
      volumes:
        - {name: code, configMap: {name: frontend}}
        - {name: proxy, configMap: {name: proxy}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: proxy}
data:
  default.conf: |
    server {
      listen 8080;
      location / { proxy_pass http://127.0.0.1:8000; }
    }
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: frontend}
  ports: [{port: 80, targetPort: http}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: guestbook}
spec:
  rules:
    - host: guestbook.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
