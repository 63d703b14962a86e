apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: worker
spec:
  serviceName: worker
  replicas: 3
  selector:
    matchLabels: { app: worker }
  template:
    metadata:
      labels: { app: worker }
    spec:
      containers:
      - name: worker
        image: busybox:1.36
        command: [sleep, infinity]
        # a busy worker is not ready for more work
        readinessProbe:
          periodSeconds: 1
          failureThreshold: 1
          exec:
            command: [sh, -c, test ! -e /tasks/busy]
        volumeMounts:
        - name: work
          mountPath: /tasks
      volumes:
      # deleted along with the pod
      - name: work
        emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: worker
spec:
  clusterIP: None
  selector: { app: worker }
