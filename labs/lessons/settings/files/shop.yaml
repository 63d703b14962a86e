apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      containers:
      - name: shop
        image: busybox:1.36
        command:
        - sh
        - -c
        - echo "The color of the shop is ${COLOR:-not set}."; sleep infinity
