apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: album
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
