apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: queue
spec:
  serviceName: queue
  replicas: 3
  selector:
    matchLabels: { app: queue }
  template:
    metadata:
      labels: { app: queue }
    spec:
      containers:
      - name: redis
        image: redis:7
        readinessProbe:
          periodSeconds: 2
          tcpSocket: { port: 6380 }
---
apiVersion: v1
kind: Service
metadata:
  name: queue
spec:
  clusterIP: None
  selector: { app: queue }
