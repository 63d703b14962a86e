apiVersion: v1
kind: ConfigMap
metadata:
  name: shop
data:
  sell: |
    #!/bin/sh
    host=redis-write
    if [ "$1" = --cached ]; then
      host=$(cat /data/cached-address)
      shift
    fi
    if [ $# -ne 2 ]; then
      echo "usage: sell [--cached] SEAT CUSTOMER" >&2
      exit 2
    fi
    # SETNX writes only if the key does not exist, so one server never sells a seat twice.
    reply=$(timeout 2 redis-cli -h "$host" setnx "$1" "$2")
    case $reply in
    1) echo "$1 sold to $2 via $host" | tee -a /data/receipts ;;
    0) echo "$1 is already taken" ;;
    *) echo "${reply:-no answer from $host}" >&2; exit 1 ;;
    esac
---
apiVersion: v1
kind: Pod
metadata:
  name: shop
spec:
  nodeSelector: { kubernetes.io/hostname: node-2 }
  terminationGracePeriodSeconds: 1
  containers:
  - name: shop
    image: redis:7
    command: [sleep, infinity]
    volumeMounts:
    - { name: data, mountPath: /data }
    - { name: scripts, mountPath: /usr/local/bin/sell, subPath: sell }
  volumes:
  - name: data
    emptyDir: {}
  - name: scripts
    configMap: { name: shop, defaultMode: 0755 }
