# Three etcd members that check one another's certificates.
#
#   ./etcd-certificates.sh
#   IMAGE=YOUR-ETCD-IMAGE shoal up etcd.yaml
name: etcd

x-member: &member
  image: ${IMAGE:?name an image of etcd}
  restart: always
  command:
    - etcd
    - --data-dir=/etcd-data
    - --listen-client-urls=http://0.0.0.0:2379
    - --listen-peer-urls=https://0.0.0.0:2380
    - --initial-cluster=etcd1=https://etcd1:2380,etcd2=https://etcd2:2380,etcd3=https://etcd3:2380
    - --initial-cluster-state=new
    - --peer-client-cert-auth
    - --peer-trusted-ca-file=/certs/ca.crt
    - --peer-cert-file=/certs/peer.crt
    - --peer-key-file=/certs/peer.key
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 5s
    timeout: 10s
    start_period: 3m

services:
  etcd1:
    <<: *member
    environment:
      ETCD_NAME: etcd1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: https://etcd1:2380
    volumes: ["etcd1:/etcd-data", "./certs/etcd1:/certs:ro"]
  etcd2:
    <<: *member
    environment:
      ETCD_NAME: etcd2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: https://etcd2:2380
    volumes: ["etcd2:/etcd-data", "./certs/etcd2:/certs:ro"]
  etcd3:
    <<: *member
    environment:
      ETCD_NAME: etcd3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: https://etcd3:2380
    volumes: ["etcd3:/etcd-data", "./certs/etcd3:/certs:ro"]

volumes:
  etcd1:
  etcd2:
  etcd3:
