apiVersion: apps/v1
kind: Deployment
metadata:
  name: printer
spec:
  selector:
    matchLabels:
      app: printer
  template:
    metadata:
      labels:
        app: printer
    spec:
      volumes:
      - name: memory
        emptyDir: {}
      containers:
      - name: printer
        image: nginx:1.27
        # this program has a mistake: in a new pod, only its second start goes well
        command:
        - sh
        - -c
        - |
          if [ -e /memory/started ]; then echo "I print." > /usr/share/nginx/html/status; fi
          touch /memory/started
          exec nginx -g "daemon off;"
        volumeMounts:
        - name: memory
          mountPath: /memory
