apiVersion: v1
kind: Namespace
metadata:
  name: office
---
apiVersion: v1
kind: Pod
metadata:
  name: monitor
  namespace: office
  labels: { app: monitor }
spec:
  containers:
  - name: monitor
    image: nginx:1.27-alpine
---
apiVersion: v1
kind: Service
metadata:
  name: monitor
  namespace: office
spec:
  selector: { app: monitor }
  ports:
  - port: 80
---
apiVersion: v1
kind: Pod
metadata:
  name: visitor
  namespace: office
  labels: { app: visitor }
spec:
  containers:
  - name: visitor
    image: busybox:1.36
    command: [sleep, infinity]
