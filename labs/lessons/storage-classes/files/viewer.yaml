apiVersion: v1
kind: Pod
metadata:
  name: viewer
spec:
  containers:
  - name: viewer
    image: busybox:1.36
    command: [sleep, infinity]
    volumeMounts:
    - name: album
      mountPath: /album
  volumes:
  - name: album
    persistentVolumeClaim:
      claimName: album
