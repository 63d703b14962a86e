level: intermediate
order: 10
minutes: 20
steps:
- troubleshoot: true
  before: |
    kubectl apply -f web.yaml
    kubectl wait --for=condition=Ready pod/tools pod/web-0 pod/web-1 --timeout=20s
  checks:
  - name: headless
    get: service/nginx
    holds: object.spec.clusterIP == "None"
  - name: found
    get: service/nginx
    holds: backend == "StatefulSet/web" && pods.size() == 2 && pods.all(p, p.spec.subdomain == "nginx")
  solution: |
    sed -i.old 's/app: web/app: nginx/' headless.yaml
    kubectl apply -f headless.yaml
  wrong:
  # only one pod has a name
  - |
    kubectl apply -f headless.yaml
    kubectl set selector service nginx statefulset.kubernetes.io/pod-name=web-1
  # a Service with a cluster IP does not give its pods names
  - |
    kubectl create service clusterip nginx --tcp=80
    kubectl set selector service nginx app=nginx
  # the StatefulSet loses its pods
  - |
    kubectl apply -f headless.yaml
    kubectl label pod web-0 web-1 app=web --overwrite
- checks:
  - name: address
    get: service/web
    holds: object.spec.clusterIP != "None" && object.spec.ports.exists(p, p.port == 80)
  - name: pods
    get: service/web
    holds: >-
      backend == "StatefulSet/web" && pods.size() == 2 && routes.exists(r, r.protocol == "TCP" && r.port == 80 &&
      r.targetPort == 80)
  - name: names
    get: service/nginx
    holds: object.spec.clusterIP == "None" && backend == "StatefulSet/web"
  solution: |
    kubectl delete service web --ignore-not-found
    kubectl create service clusterip web --tcp=80
    kubectl set selector service web app=nginx
  partial:
  - kubectl create service clusterip web --tcp=8080
  also:
  - kubectl expose service nginx --name=web --type=NodePort
  wrong:
  # selects all the pod's labels, including its name
  - kubectl expose pod web-0 --name=web --port=80
  # has no cluster IP
  - kubectl expose service nginx --name=web --cluster-ip=None
- troubleshoot: true
  before: |
    kubectl create namespace shop
    kubectl apply -f client.yaml
  checks:
  - name: ready
    get: deployment/client -n shop
    holds: rolledOut
  - name: name
    run: kubectl exec -n shop deploy/client -- printenv URL | grep -Eic '^(http://)?web-0[.]nginx([.:/]|$)'
    prints: 1
    quiet: true
  - name: probe
    get: deployment/client -n shop
    holds: >-
      object.spec.template.spec.containers.exists(c, c.readinessProbe.exec.command.exists(w, w.matches("wget .*URL")))
  - name: name
    get: deployment/client -n shop
    holds: >-
      !has(object.spec.template.spec.hostAliases)
  solution: kubectl set env -n shop deployment/client URL=http://web-0.nginx.default
  also:
  # adding a search suffix also works
  - |
    kubectl patch deployment client -n shop -p '{"spec":{"template":{"spec":{"dnsConfig":{"searches":["default.svc.cluster.local"]}}}}}'
  wrong:
  # works until the pod is replaced
  - kubectl set env -n shop deployment/client URL=http://$(kubectl get pod web-0 -o jsonpath={.status.podIP})
  # any pod could respond
  - kubectl set env -n shop deployment/client URL=http://web.default
  # ready, but still cannot fetch the page
  - |
    kubectl patch deployment client -n shop --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/readinessProbe"}]'
- checks:
  - name: found
    get: service/nginx
    holds: >-
      object.spec.clusterIP == "None" && backend == "StatefulSet/web" && pods.size() == 2 &&
      routes.exists(r, r.name == "http" && r.protocol == "TCP" && r.port == 80 && r.targetPort == 80)
  solution: |
    kubectl patch service nginx -p '{"spec":{"ports":[{"port":80,"name":"http"}]}}'
  wrong:
  # names the container's port instead of the Service's
  - |
    kubectl patch statefulset web -p '{"spec":{"template":{"spec":{"containers":[{"name":"nginx","ports":[{"containerPort":80,"name":"http"}]}]}}}}'
    kubectl rollout status statefulset/web --timeout=30s
  # the record would be _http._udp
  - kubectl patch service nginx --type=merge -p '{"spec":{"ports":[{"port":80,"name":"http","protocol":"UDP"}]}}'
- before: kubectl apply -f db.yaml
  checks:
  - name: early
    get: service/db
    holds: object.spec.publishNotReadyAddresses
  - name: ready
    get: statefulset/db
    holds: rolledOut && object.spec.replicas == 2
  - name: ready
    get: service/db
    holds: object.spec.clusterIP == "None" && backend == "StatefulSet/db"
  - name: probe
    get: statefulset/db
    holds: >-
      object.spec.template.spec.containers.exists(c, c.readinessProbe.exec.command.exists(w, w.contains("nslookup")))
  solution: |
    kubectl patch service db -p '{"spec":{"publishNotReadyAddresses":true}}'
  wrong:
  # now they are ready before they have found each other
  - |
    kubectl patch statefulset db --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/readinessProbe"}]'
