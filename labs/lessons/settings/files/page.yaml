apiVersion: v1
kind: ConfigMap
metadata:
  name: page
data:
  index.html: |
    Open from 9 to 5.
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: page
spec:
  selector:
    matchLabels:
      app: page
  template:
    metadata:
      labels:
        app: page
    spec:
      containers:
      - name: page
        image: nginx:1.27
        volumeMounts:
        - name: texts
          mountPath: /usr/share/nginx/html
      volumes:
      - name: texts
        configMap:
          name: page
