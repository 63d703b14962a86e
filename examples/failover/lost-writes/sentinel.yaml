# Three Redis servers, each with a Sentinel. This is only enough for partitions: a container that restarts forgets
# its data and its role.
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  selector: { app: redis }
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - { name: redis, port: 6379 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
spec:
  replicas: 3
  serviceName: redis
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: redis }
  template:
    metadata:
      labels: { app: redis }
    spec:
      containers:
        - name: redis
          image: redis:7
          command: [sh, -ec]
          args:
            - |
              [ "$HOSTNAME" = redis-0 ] || set -- --replicaof redis-0.redis 6379
              exec docker-entrypoint.sh redis-server --repl-diskless-sync-delay 0 "$@"
        - name: sentinel
          image: redis:7
          command: [sh, -ec]
          args:
            - |
              until redis-cli -h redis-0.redis info replication | grep -q connected_slaves:2; do sleep 1; done
              cat >/tmp/sentinel.conf <<END
              sentinel resolve-hostnames yes
              sentinel monitor main redis-0.redis 6379 2
              sentinel down-after-milliseconds main 3000
              sentinel failover-timeout main 10000
              END
              exec redis-server /tmp/sentinel.conf --sentinel
          # A Sentinel can lead a failover once it knows the replicas and the other Sentinels.
          readinessProbe:
            exec:
              command: [sh, -c, "redis-cli -p 26379 info sentinel | grep slaves=2,sentinels=3"]
            periodSeconds: 2
            timeoutSeconds: 5
