level: beginner
order: 10
minutes: 15
steps:
- solution: kubectl run web --image=nginx
  also:
  - |
    kubectl apply -f - <<END
    apiVersion: v1
    kind: Pod
    metadata: {name: web, labels: {app: shop}}
    spec:
      containers:
      - {name: first, image: "docker.io/library/nginx:1.27"}
    END
  wrong:
  - kubectl run nginx --image=nginx
  - kubectl run web --image=httpd
  - kubectl create deployment web --image=nginx
  checks:
  - name: running
    get: pod/web
    holds: >-
      object.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx(:|@|$)")) &&
      object.status.conditions.exists(c, c.type == "Ready" && c.status == "True")
- troubleshoot: true
  before: |
    kubectl apply -f - <<END
    apiVersion: v1
    kind: Pod
    metadata: {name: shop}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
      - name: shop
        image: busybox:1.36
        command:
        - sh
        - -c
        - |
          mkdir /www
          echo "Welcome to the shop" > /www/draft.html
          echo "The page /www/index.html is missing. There is only /www/draft.html"
          exec httpd -f -h /www
    END
    kubectl wait --for=condition=Ready pod/shop --timeout=20s
  solution: |
    kubectl logs shop
    kubectl exec shop -- cp /www/draft.html /www/index.html
  also:
  - kubectl exec shop -- sh -c 'cd /www && mv draft.html index.html'
  - kubectl exec shop -- sh -c 'echo "<h1>$(cat /www/draft.html)</h1>" > /www/index.html'
  wrong:
  - kubectl exec shop -- touch /www/index.html
  - kubectl exec shop -- cp /www/draft.html /index.html
  - |
    kubectl delete pod shop --now
    kubectl run shop --image=nginx
    kubectl wait --for=condition=Ready pod/shop --timeout=20s
  checks:
  - name: page
    run: kubectl exec shop -- wget -qO- http://localhost | grep -q "Welcome to the shop" && echo found
    prints: found
    quiet: true
  - name: same
    get: pod/shop
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
- before: |
    # nginx must have written its PID file before it can be stopped
    kubectl exec web -- sh -c 'for i in $(seq 50); do [ -e /run/nginx.pid ] || sleep 0.1; done' || true
  solution: kubectl exec web -- nginx -s stop
  also:
  - kubectl exec web -- nginx -s quit
  wrong:
  - |
    kubectl delete pod web --now
    kubectl run web --image=nginx
  - kubectl exec web -- nginx -s reload
  checks:
  - name: restarted
    get: pod/web
    holds: object.status.containerStatuses.exists(c, c.restartCount > 0 && has(c.state.running))
  - name: same
    get: pod/web
    holds: >-
      object.metadata.uid in before && !has(object.metadata.deletionTimestamp) &&
      object.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx(:|@|$)"))
- solution: kubectl delete pod web
  wrong:
  - kubectl delete pod shop
  - kubectl delete pods --all
  - kubectl exec web -- nginx -s stop
  show: pod/web
  checks:
  - name: deleted
    get: pods
    holds: object.items.all(p, p.metadata.name != "web")
  - name: kept
    get: pod/shop
    holds: object.status.phase == "Running"
  - name: kept
    get: pod/shop
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
