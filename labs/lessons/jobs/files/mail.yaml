apiVersion: batch/v1
kind: Job
metadata:
  name: mail
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: OnFailure
      containers:
      - name: mail
        image: busybox:1.36
        # the first attempt fails
        command:
        - sh
        - -c
        - |
          if [ ! -e /memory/tried ]; then
            touch /memory/tried
            echo "The mail server is busy."
            exit 1
          fi
          sleep 2
          echo "The mail is sent."
        volumeMounts:
        - name: memory
          mountPath: /memory
      volumes:
      - name: memory
        emptyDir: {}
