apiVersion: v1
kind: Pod
metadata:
  name: tools
spec:
  containers:
  - name: tools
    image: busybox:1.36
    command: [sleep, infinity]
    env:
    # the address of the node on which this pod runs
    - name: NODE
      valueFrom:
        fieldRef:
          fieldPath: status.hostIP
