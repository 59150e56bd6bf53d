# A guestbook and a PostgreSQL database, for a cluster of three nodes:
#
#   shoal up -f docs/examples/kubernetes
#   curl -H 'Host: guestbook.example.com' -d hello http://NODE/
#
# While any one node is down, both can be read. Writes wait for the node of the Redis leader, or of db-0.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: guestbook
resources: [redis.yaml, frontend.yaml, report.yaml, postgres.yaml]
configMapGenerator:
  - {name: frontend, files: [guestbook.py]}
secretGenerator:
  - {name: db, literals: [password=change-me]}
