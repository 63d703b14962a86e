apiVersion: apps/v1
kind: Deployment
metadata:
  name: cart
  replicas: 2
spec:
  selector:
    matchLabels:
      app: cart
  template:
    metadata:
      labels:
        app: cart
    spec:
      containers:
      - name: httpd
        image: httpd:2.4
        env:
        - name: LIMIT
          value: 10
