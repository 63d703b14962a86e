apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
    spec:
      containers:
      - name: db
        image: mysql:8
        env:
        - name: MYSQL_ROOT_PASSWORD_FILE
          value: /login/password
        volumeMounts:
        - name: login
          mountPath: /login
      volumes:
      - name: login
        secret:
          secretName: login
