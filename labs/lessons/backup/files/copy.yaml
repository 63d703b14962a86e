apiVersion: v1
kind: Pod
metadata:
  name: copy
spec:
  containers:
  - name: redis
    image: redis:7
    args: [--appendonly, "yes"]
    volumeMounts:
    - name: data
      mountPath: /data
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: copy
