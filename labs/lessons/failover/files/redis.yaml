apiVersion: v1
kind: ConfigMap
metadata:
  name: redis
data:
  # Each container reads this when it starts, to choose its role.
  PRIMARY: redis-0
---
apiVersion: v1
kind: Service
metadata:
  name: redis
spec:
  clusterIP: None
  selector: { app: redis }
  ports:
  - port: 6379
---
apiVersion: v1
kind: Service
metadata:
  name: redis-write
spec:
  selector: { statefulset.kubernetes.io/pod-name: redis-0 }
  ports:
  - port: 6379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
spec:
  serviceName: redis
  replicas: 2
  selector:
    matchLabels: { app: redis }
  template:
    metadata:
      labels: { app: redis }
    spec:
      affinity:
        # The first pod goes to node-0 if that is available, and no two pods share a node.
        nodeAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            preference:
              matchExpressions:
              - { key: kubernetes.io/hostname, operator: In, values: [node-0] }
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels: { app: redis }
      containers:
      - name: redis
        image: redis:7
        envFrom:
        - configMapRef: { name: redis }
        command:
        - sh
        - -c
        - |
          if [ "$HOSTNAME" = "$PRIMARY" ]; then
            exec redis-server --appendonly yes
          fi
          exec redis-server --appendonly yes --replicaof "$PRIMARY.redis" 6379
        volumeMounts:
        - { name: data, mountPath: /data }
      volumes:
      # The data survives a restart of the container, but a new pod starts empty.
      - name: data
        emptyDir: {}
