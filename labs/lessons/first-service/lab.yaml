level: beginner
order: 30
minutes: 20
steps:
- before: |
    kubectl apply -f - <<END
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 2
      selector: {matchLabels: {app: web}}
      template:
        metadata: {labels: {app: web}}
        spec:
          containers:
          - {name: nginx, image: "nginx:1.28"}
    ---
    apiVersion: v1
    kind: Pod
    metadata: {name: visitor}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - {name: visitor, image: "busybox:1.36", command: [sleep, infinity]}
    END
    kubectl wait --for=condition=Ready pods --all --timeout=20s
  solution: |
    kubectl delete service web --ignore-not-found
    kubectl expose deployment web --port=80
  partial:
  - kubectl expose deployment web --port=8080
  also:
  - kubectl create service nodeport web --tcp=80
  wrong:
  - kubectl expose deployment web --port=8080
  - kubectl expose pod visitor --name=web --port=80
  - kubectl expose deployment web --port=80 --cluster-ip=None
  - kubectl expose deployment web --port=80 --protocol=UDP
  checks:
  - name: address
    get: service/web
    holds: object.spec.?clusterIP.orValue("None") != "None" && object.spec.ports.exists(p, p.port == 80)
  - name: pods
    get: service/web
    holds: >-
      backend == "Deployment/web" && pods.size() > 1 && routes.exists(r, r.protocol == "TCP" && r.port == 80 &&
      r.targetPort == 80)
- before: |
    kubectl apply -f - <<END
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: reader}
    spec:
      selector: {matchLabels: {app: reader}}
      template:
        metadata: {labels: {app: reader}}
        spec:
          terminationGracePeriodSeconds: 1
          containers:
          - name: reader
            image: busybox:1.36
            env:
            - {name: URL, value: "http://10.244.0.99"}
            command:
            - sh
            - -c
            - |
              if wget -T 2 -qO /page \$URL; then echo "I have read the page \$URL"; else echo "I cannot read the page \$URL"; fi
              exec sleep infinity
    END
    kubectl rollout status deployment/reader --timeout=20s
  solution: kubectl set env deployment/reader URL=http://web
  also:
  - kubectl set env deployment/reader URL=http://web.default.svc.cluster.local:80/index.html
  wrong:
  - kubectl set env deployment/reader URL=http://$(kubectl get service web -o jsonpath={.spec.clusterIP})
  - kubectl set env deployment/reader URL=http://$(kubectl get pods -l app=web -o jsonpath={.items[0].metadata.name})
  - kubectl set env deployment/web URL=http://web
  - kubectl exec deployment/reader -- sh -c 'export URL=http://web'
  # the right name, but no such page
  - |
    kubectl set env deployment/reader URL=http://web/home
    kubectl rollout status deployment/reader --timeout=20s
  checks:
  - name: read
    get: deployment/reader
    holds: rolledOut
  - name: read
    run: |
      kubectl exec deployment/reader -- sh -c 'wget -T 1 -qO /dev/null $URL && echo $URL' |
        grep -Eic '^(http://)?web([.]default([.]svc([.]cluster[.]local[.]?)?)?)?(:80)?(/.*)?$'
    prints: 1
    quiet: true
- troubleshoot: true
  before: |
    kubectl apply -f - <<END
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: cart}
    spec:
      replicas: 2
      selector: {matchLabels: {app: cart}}
      template:
        metadata: {labels: {app: cart}}
        spec:
          containers:
          - {name: httpd, image: "httpd:2.4"}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: cart}
    spec:
      selector: {app: card}
      ports: [{port: 80}]
    END
    kubectl rollout status deployment/cart --timeout=20s
  solution: kubectl set selector service cart app=cart
  also:
  - |
    kubectl delete service cart
    kubectl expose deployment cart --port=80
  wrong:
  - kubectl set selector service cart app=web
  - kubectl label service cart app=cart
  - kubectl label pods -l app=cart app=card --overwrite
  checks:
  - name: found
    get: service/cart
    holds: >-
      backend == "Deployment/cart" && pods.size() > 1 && routes.exists(r, r.protocol == "TCP" && r.port == 80 &&
      r.targetPort == 80)
