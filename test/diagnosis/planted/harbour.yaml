# A harbour's tide bulletin: MongoDB holds the readings, and httpd serves a page that an init container renders from them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: gauge-tuning
data:
  gauges.yaml: |
    net:
      port: 27117
      bindIpAll: true
---
apiVersion: v1
kind: Service
metadata:
  name: soundings
spec:
  clusterIP: None
  selector:
    harbour: logbook
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gauge-mongo
spec:
  serviceName: soundings
  selector:
    matchLabels:
      harbour: logbook
  template:
    metadata:
      labels:
        harbour: logbook
    spec:
      containers:
        - name: docstore
          image: mongo:7.0
          args: [--config, /etc/harbour/mongod.conf]
          startupProbe:
            tcpSocket:
              port: 27117
          volumeMounts:
            - name: overrides
              mountPath: /etc/harbour/mongod.conf
              subPath: gauges.yaml
      volumes:
        - name: overrides
          configMap:
            name: gauge-tuning
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bulletin-outbound
spec:
  podSelector:
    matchLabels:
      harbour: noticeboard
  policyTypes: [Egress]
  egress:
    - to:
        - podSelector:
            matchLabels:
              harbour: logbook
      ports:
        - port: 27117
    - ports:
        - port: 53
          protocol: UDP
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tide-bulletin
spec:
  replicas: 2
  selector:
    matchLabels:
      harbour: noticeboard
  template:
    metadata:
      labels:
        harbour: noticeboard
    spec:
      initContainers:
        - name: typesetter
          image: mongo:7.0
          command: [sh, -ec, 'mongosh --quiet "$READINGS_URI" --eval "db.levels.countDocuments({})" > /draft/tides.html']
          env:
            - name: READINGS_URI
              value: mongodb://gauge-mongo-0.soundings:27117/estuary
          volumeMounts:
            - name: rendered
              mountPath: /draft
      containers:
        - name: publisher
          image: httpd:2.4
          readinessProbe:
            httpGet:
              path: /tides.html
              port: 80
          resources:
            limits:
              memory: 96Mi
          volumeMounts:
            - name: rendered
              mountPath: /usr/local/apache2/htdocs
      volumes:
        - name: rendered
          emptyDir: {}
