apiVersion: lab.example/v1
kind: Website
metadata:
  name: shop
spec:
  image: nginx:1.27
  replicas: two
