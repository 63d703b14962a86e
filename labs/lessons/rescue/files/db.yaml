apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  clusterIP: None
  selector: { app: db }
  ports:
  - port: 5432
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  serviceName: db
  selector:
    matchLabels: { app: db }
  template:
    metadata:
      labels: { app: db }
    spec:
      containers:
      - name: postgres
        image: postgres:17
        env:
        - { name: POSTGRES_PASSWORD, value: secret }
        - { name: PGUSER, value: postgres }
        - { name: PGDATA, value: /data/postgres }
        readinessProbe:
          exec:
            command: [pg_isready, -h, 127.0.0.1]
          periodSeconds: 1
        volumeMounts:
        - name: data
          mountPath: /data
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      storageClassName: disk
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          # tiny, so that the lab can fill it quickly
          storage: 4Mi
