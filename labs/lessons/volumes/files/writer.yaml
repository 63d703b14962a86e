apiVersion: v1
kind: Pod
metadata:
  name: writer
spec:
  containers:
  - name: writer
    image: busybox:1.36
    command: [sleep, infinity]
    volumeMounts:
    - name: diary
      mountPath: /diary
  volumes:
  - name: diary
    persistentVolumeClaim:
      claimName: diary
