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
        # a worker that is busy is not ready for more
        readinessProbe:
          periodSeconds: 1
          failureThreshold: 1
          exec:
            command: [sh, -c, test ! -e /tasks/busy]
        volumeMounts:
        - name: work
          mountPath: /tasks
      volumes:
      # lives as long as the pod
      - name: work
        emptyDir: {}
