apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: disk
# disks of a Ceph cluster; a real one also wants to know its address, in parameters
provisioner: rbd.csi.ceph.com
