apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: disk
provisioner: hostpath.csi.k8s.io
allowVolumeExpansion: true
volumeBindingMode: WaitForFirstConsumer
