apiVersion: apps/v1
kind: Deployment
metadata:
  name: client
spec:
  strategy: { type: Recreate }
  selector:
    matchLabels: { app: client }
  template:
    metadata:
      labels: { app: client }
    spec:
      dnsPolicy: Default
      containers:
      - name: client
        image: busybox:1.36
        command: [sleep, infinity]
