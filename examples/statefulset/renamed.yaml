# web.yaml with a new name for the StatefulSet. Its pods get new, empty claims, which `mockube check` reports.
# The other names and values match the StatefulSet pages on kubernetes.io (CC BY 4.0, see NOTICE).
apiVersion: v1
kind: Service
metadata:
  name: nginx
  labels: { app: nginx }
spec:
  selector: { app: nginx }
  # Headless: DNS answers with the addresses of the pods.
  clusterIP: None
  ports:
    - { name: web, port: 80 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: website
spec:
  replicas: 3
  # Gives the pod website-0 the DNS name website-0.nginx.
  serviceName: nginx
  # Gives it the claim data-website-0, which outlives the pod.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        storageClassName: gp2
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 30Gi }
  selector:
    matchLabels: { app: nginx }
  template:
    metadata:
      labels: { app: nginx }
    spec:
      terminationGracePeriodSeconds: 10
      containers:
        - name: nginx
          image: k8s.gcr.io/nginx-slim:0.8
          ports:
            - { name: web, containerPort: 80 }
          volumeMounts:
            - { name: data, mountPath: /usr/share/nginx/html }
