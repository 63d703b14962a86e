apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: disk
provisioner: hostpath.csi.k8s.io
volumeBindingMode: WaitForFirstConsumer
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata:
  name: backup
driver: hostpath.csi.k8s.io
deletionPolicy: Delete
