#!/bin/sh
# Makes ./certs for etcd.yaml: an authority, and for each member a certificate for its name, valid for a year.
set -eu

certificate() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 "$@"; }

mkdir certs
cd certs
certificate -subj /CN=etcd-ca -keyout ca.key -out ca.crt
for name in etcd1 etcd2 etcd3; do
    mkdir "$name"
    cp ca.crt "$name"
    certificate -subj "/CN=$name" -keyout "$name/peer.key" -out "$name/peer.crt" -CA ca.crt -CAkey ca.key \
        -addext basicConstraints=CA:FALSE -addext "subjectAltName=DNS:$name" -addext extendedKeyUsage=serverAuth,clientAuth
done
