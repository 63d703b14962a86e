# A bicycle workshop's repair tickets: MariaDB on a plain claim, with a schema script and a Job that files the first ticket.
apiVersion: v1
kind: Secret
metadata:
  name: workshop-logins
stringData:
  MARIADB_ROOT_PASSWORD: example-sprocket
  MARIADB_PASSWORD: example-derailleur
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: workshop-schema
data:
  tickets.sql: |
    CREATE TABLE tickets (id INT AUTO_INCREMENT PRIMARY KEY, fault VARCHAR(80) NOT NULL);
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: ticket-storage
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 4Gi
---
apiVersion: v1
kind: Service
metadata:
  name: repairs-sql
spec:
  selector:
    component: ticketbase
  ports:
    - port: 3306
      targetPort: sqlwire
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: workshop-mariadb
spec:
  strategy:
    type: Recreate
  selector:
    matchLabels:
      component: ticketbase
  template:
    metadata:
      labels:
        component: ticketbase
    spec:
      containers:
        - name: sql-engine
          image: mariadb:11.4
          envFrom:
            - secretRef:
                name: workshop-logins
          env:
            - name: MARIADB_DATABASE
              value: bikeshed
            - name: MARIADB_USER
              value: mechanic
          ports:
            - name: sqlwire
              containerPort: 3306
          readinessProbe:
            exec:
              command: [mariadb-admin, ping, --host=127.0.0.1]
          volumeMounts:
            - name: tablespace
              mountPath: /var/lib/mysql
              subPath: datafiles
            - name: first-run
              mountPath: /docker-entrypoint-initdb.d
      volumes:
        - name: tablespace
          persistentVolumeClaim:
            claimName: ticket-storage
        - name: first-run
          configMap:
            name: workshop-schema
---
apiVersion: batch/v1
kind: Job
metadata:
  name: file-first-ticket
spec:
  backoffLimit: 8
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: ticket-writer
          image: mariadb:11.4
          command: [mariadb]
          args:
            - --host=repairs-sql
            - --user=mechanic
            - --password=$(MECHANIC_PASSWORD)
            - --database=bikeshed
            - --execute=INSERT INTO tickets (fault) VALUES ('flat tyre')
          env:
            - name: MECHANIC_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: workshop-logins
                  key: MARIADB_PASSWORD
