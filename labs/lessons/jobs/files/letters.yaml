apiVersion: batch/v1
kind: Job
metadata:
  name: letters
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
      - name: writer
        image: busybox:1.36
        command: [sh, -c, sleep 1; echo "A letter is written."]
