apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: copy
spec:
  storageClassName: disk
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
