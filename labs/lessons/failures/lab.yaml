level: intermediate
minutes: 60
order: 55
steps:
- troubleshoot: true
  before: kubectl create deployment shop --image=ngnix:1.27
  solution: kubectl set image deployment/shop ngnix=nginx:1.27
  wrong:
  # a standalone pod, which nothing would replace
  - |
    kubectl delete deployment shop
    kubectl run shop --image=nginx:1.27 --labels=app=shop
  # the next pod would fail again
  - |
    kubectl set image $(kubectl get pods -l app=shop -o name) ngnix=nginx:1.27
    kubectl wait --for=condition=Ready pod -l app=shop --timeout=20s
  checks:
  - name: ready
    get: deployment/shop
    holds: >-
      rolledOut && object.spec.template.spec.containers.exists(c,
      c.image.matches("(^|^docker.io/|library/)nginx(:|@|$)"))
- troubleshoot: true
  before: kubectl create deployment db --image=mysql:8
  solution: kubectl set env deployment/db MYSQL_ROOT_PASSWORD=secret
  also:
  - kubectl set env deployment/db MYSQL_RANDOM_ROOT_PASSWORD=yes
  wrong:
  # runs, but is not a database
  - kubectl set image deployment/db mysql=nginx:1.27
  - kubectl patch deployment db -p '{"spec":{"template":{"spec":{"containers":[{"name":"mysql","command":["sleep","infinity"]}]}}}}'
  checks:
  - name: ready
    get: deployment/db
    holds: rolledOut
  - name: database
    get: deployment/db
    holds: >-
      object.spec.template.spec.containers.exists(c, c.image.contains("mysql") &&
      (!has(c.command) || c.command.exists(word, word.matches("mysqld|entrypoint"))) && (!has(c.args) || c.args[0].matches("^-|mysqld")))
  - name: ready
    # without a password, the container is ready for a moment before it exits
    run: kubectl exec deploy/db -- mysqladmin ping -h 127.0.0.1 > /dev/null 2>&1 && echo running
    prints: running
    quiet: true
- troubleshoot: true
  before: |
    kubectl apply -f - <<'BIG'
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: big
    spec:
      selector:
        matchLabels: {app: big}
      template:
        metadata:
          labels: {app: big}
        spec:
          containers:
          - name: nginx
            image: nginx:1.27
            resources:
              requests: {cpu: "500"}
    BIG
  solution: kubectl set resources deployment/big --requests=cpu=100m
  wrong:
  - kubectl set resources deployment/big --requests=cpu=400
  checks:
  - name: ready
    get: deployment/big
    holds: >-
      rolledOut && object.spec.template.spec.containers.exists(c,
      c.image.matches("(^|^docker.io/|library/)nginx(:|@|$)")) &&
      object.spec.template.spec.containers.all(c,
      quantity(c.?resources.requests.cpu.orValue("0")).isLessThan(quantity("500")))
- troubleshoot: true
  before: |
    kubectl apply -f - <<'WEB'
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
    spec:
      selector:
        matchLabels: {app: web}
      template:
        metadata:
          labels: {app: web}
        spec:
          containers:
          - name: nginx
            image: nginx:1.27
    ---
    apiVersion: v1
    kind: Service
    metadata:
      name: web
    spec:
      selector: {app: web}
      ports:
      - port: 80
        targetPort: 8080
    ---
    apiVersion: v1
    kind: Pod
    metadata:
      name: tools
    spec:
      containers:
      - name: tools
        image: busybox:1.36
        command: [sleep, infinity]
    WEB
    kubectl wait --for=condition=Ready pod/tools --timeout=20s
  solution: |
    kubectl patch service web --type=json -p '[{"op":"replace","path":"/spec/ports/0/targetPort","value":80}]'
  also:
  - |
    kubectl delete service web
    kubectl expose deployment web --port=80
  wrong:
  - |
    kubectl patch service web --type=json -p '[{"op":"replace","path":"/spec/ports/0/port","value":8080}]'
  checks:
  - name: answers
    run: kubectl exec tools -- wget -T 1 -qO- http://web | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: answers
    get: service/web
    holds: backend == "Deployment/web"
- troubleshoot: true
  before: |
    kubectl apply -f - <<'SETTINGS'
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: settings
    spec:
      selector:
        matchLabels: {app: settings}
      template:
        metadata:
          labels: {app: settings}
        spec:
          containers:
          - name: nginx
            image: nginx:1.27
            envFrom:
            - configMapRef: {name: colors}
    SETTINGS
  solution: |
    kubectl delete configmap colors --ignore-not-found
    kubectl create configmap colors --from-literal=COLOR=blue
  partial:
  - kubectl create configmap colors
  wrong:
  # starts, but without its settings
  - |
    kubectl patch deployment settings --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/envFrom"}]'
  checks:
  - name: settings
    get: configmaps
    holds: object.items.exists(c, c.metadata.name == "colors")
  - name: ready
    get: deployment/settings
    holds: rolledOut
  - name: used
    get: deployment/settings
    holds: >-
      object.spec.template.spec.containers.exists(c, c.envFrom.exists(e, e.configMapRef.name == "colors") ||
      c.env.exists(e, e.valueFrom.configMapKeyRef.name == "colors"))
- troubleshoot: true
  before: |
    kubectl apply -f - <<'CAREFUL'
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: careful
    spec:
      selector:
        matchLabels: {app: careful}
      template:
        metadata:
          labels: {app: careful}
        spec:
          containers:
          - name: nginx
            image: nginx:1.27
            readinessProbe:
              httpGet: {path: /healthy, port: 80}
              periodSeconds: 2
    CAREFUL
  solution: |
    kubectl patch deployment careful -p '{"spec":{"template":{"spec":{"containers":[{"name":"nginx","readinessProbe":{"httpGet":{"path":"/"}}}]}}}}'
  also:
  - |
    kubectl patch deployment careful -p '{"spec":{"template":{"spec":{"containers":[{"name":"nginx","readinessProbe":{"httpGet":null,"tcpSocket":{"port":80}}}]}}}}'
  wrong:
  - |
    kubectl patch deployment careful --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/readinessProbe"}]'
  # the next pod would not have the page
  - |
    kubectl exec deploy/careful -- touch /usr/share/nginx/html/healthy
    kubectl rollout status deployment/careful --timeout=20s
  checks:
  - name: ready
    get: deployment/careful
    holds: rolledOut
  - name: probe
    # /healthy is fine if the template creates that page
    get: deployment/careful
    holds: >-
      object.spec.template.spec.containers.exists(c, has(c.readinessProbe.tcpSocket) ||
      c.readinessProbe.exec.command.exists(word, word.matches(r"\b(curl|wget|nc|nginx)\b")) ||
      has(c.readinessProbe.httpGet) && (c.readinessProbe.httpGet.path != "/healthy" ||
      has(c.command) || has(c.args) || has(c.lifecycle) || has(c.volumeMounts)))
- troubleshoot: true
  before: |
    kubectl create quota few --hard=pods=4
    kubectl create deployment many --image=nginx:1.27 --replicas=6
  solution: |
    kubectl patch quota few -p '{"spec":{"hard":{"pods":"30"}}}'
  also:
  - kubectl delete quota few
  wrong:
  - |
    kubectl patch quota few -p '{"spec":{"hard":{"pods":"30"}}}'
    kubectl scale deployment many --replicas=4
  checks:
  - name: ready
    get: deployment/many
    holds: rolledOut && object.spec.replicas == 6
- troubleshoot: true
  before: |
    kubectl delete quota few --ignore-not-found
    kubectl cordon -l kubernetes.io/os=linux
    kubectl create deployment late --image=nginx:1.27
  solution: kubectl uncordon -l kubernetes.io/os=linux
  wrong:
  # this pod runs, but the next one would be pending again
  - |
    kubectl patch deployment late -p '{"spec":{"template":{"spec":{"tolerations":[{"key":"node.kubernetes.io/unschedulable","operator":"Exists"}]}}}}'
  checks:
  - name: open
    get: nodes
    holds: object.items.exists(n, !has(n.spec.unschedulable) || !n.spec.unschedulable)
  - name: ready
    get: deployment/late
    holds: rolledOut
- troubleshoot: true
  before: |
    kubectl uncordon -l kubernetes.io/os=linux
    kubectl apply -f - <<'STUCK'
    apiVersion: v1
    kind: ConfigMap
    metadata:
      name: stuck
      finalizers: [example.com/cleanup]
    STUCK
    kubectl delete configmap stuck --wait=false
  solution: |
    kubectl patch configmap stuck --type=json -p '[{"op":"remove","path":"/metadata/finalizers"}]'
  wrong:
  - kubectl delete configmap stuck --grace-period=0 --force --wait=false
  checks:
  - name: gone
    get: configmaps
    holds: object.items.all(c, c.metadata.name != "stuck")
- troubleshoot: true
  before: kubectl create serviceaccount robot
  solution: |
    kubectl delete role/pod-reader rolebinding/robot-reads --ignore-not-found
    kubectl create role pod-reader --verb=get,list --resource=pods
    kubectl create rolebinding robot-reads --role=pod-reader --serviceaccount=default:robot
  partial:
  - kubectl create role pod-reader --verb=get --resource=pods
  also:
  - |
    kubectl create role pod-reader --verb=list --resource=pods
    kubectl create rolebinding first-try --role=pod-reader --user=robot
    kubectl create rolebinding robot-reads --role=pod-reader --serviceaccount=default:robot
  wrong:
  # a user, not the service account
  - |
    kubectl create role pod-reader --verb=list --resource=pods
    kubectl create rolebinding robot-reads --role=pod-reader --user=robot
  - kubectl create rolebinding robot-reads --clusterrole=view --serviceaccount=default:robot
  # in all namespaces
  - |
    kubectl create clusterrole pod-reader --verb=get,list --resource=pods
    kubectl create clusterrolebinding robot-reads --clusterrole=pod-reader --serviceaccount=default:robot
  checks:
  - name: may
    run: kubectl auth can-i list pods --as=system:serviceaccount:default:robot
    prints: "yes"
  - name: least
    # a first attempt may have used the right name with the wrong kind of subject or namespace
    get: serviceaccount/robot
    holds: >-
      permissions.all(p, p.subject.matches("(^|:)robot$") && p.namespace == "default" &&
      sets.contains(["get pods", "list pods"], p.actions))
- troubleshoot: true
  before: kubectl create job report --image=busybox:1.36 -- sh -c 'test -n "$DAY" && echo report for $DAY'
  solution: |
    kubectl delete job report
    kubectl create job report --image=busybox:1.36 -- sh -c 'DAY=monday; echo report for $DAY'
  wrong:
  # completes without a report
  - |
    kubectl delete job report
    kubectl create job report --image=busybox:1.36 -- true
  checks:
  - name: complete
    get: job/report
    holds: object.status.conditions.exists(c, c.type == "Complete" && c.status == "True")
  - name: reported
    run: kubectl logs job/report | grep -q 'report for [^ $]' && echo reported
    prints: reported
    quiet: true
- troubleshoot: true
  before: |
    kubectl apply -f - <<'GUARDED'
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: guarded
    spec:
      selector:
        matchLabels: {app: guarded}
      template:
        metadata:
          labels: {app: guarded}
        spec:
          containers:
          - name: nginx
            image: nginx:1.27
    ---
    apiVersion: v1
    kind: Service
    metadata:
      name: guarded
    spec:
      selector: {app: guarded}
      ports:
      - port: 80
    ---
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      name: guard
    spec:
      podSelector:
        matchLabels: {app: guarded}
      ingress:
      - from:
        - podSelector:
            matchLabels: {role: friend}
    GUARDED
  solution: kubectl label pod tools role=friend
  wrong:
  - kubectl delete networkpolicy guard
  # a second policy that lets all pods in
  - |
    kubectl get networkpolicy guard -o json | sed 's/"name": "guard"/"name": "open"/; s/"role": "friend"//; /resourceVersion/d; /"uid"/d' | kubectl create -f -
  checks:
  - name: answers
    run: kubectl exec tools -- wget -T 1 -qO- http://guarded | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: guarded
    get: networkpolicies
    holds: |
      object.items.size() == 1 && object.items[0].spec.podSelector == {"matchLabels": {"app": "guarded"}} &&
      object.items[0].spec.policyTypes == ["Ingress"] &&
      object.items[0].spec.ingress == [{"from": [{"podSelector": {"matchLabels": {"role": "friend"}}}]}]
  - name: answers
    get: service/guarded
    holds: backend == "Deployment/guarded"
  - name: answers
    get: pod/tools
    holds: object.metadata.labels.role == "friend"
- troubleshoot: true
  before: |
    kubectl apply -f - <<'TYPO'
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: typo
    spec:
      selector:
        matchLabels: {app: typo}
      template:
        metadata:
          labels: {app: typo}
        spec:
          containers:
          - name: nginx
            image: nginx:1.27
            command: [no-such-server]
    TYPO
  solution: |
    kubectl patch deployment typo --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/command"}]'
  also:
  - |
    kubectl patch deployment typo -p '{"spec":{"template":{"spec":{"containers":[{"name":"nginx","command":["nginx","-g","daemon off;"]}]}}}}'
  wrong:
  # runs, but serves nothing
  - |
    kubectl patch deployment typo -p '{"spec":{"template":{"spec":{"containers":[{"name":"nginx","command":["sleep","infinity"]}]}}}}'
  checks:
  - name: ready
    get: deployment/typo
    holds: rolledOut
  - name: server
    get: deployment/typo
    holds: object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx(:|@|$)"))
  - name: server
    run: kubectl exec deploy/typo -- curl -s http://localhost | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
- troubleshoot: true
  before: |
    kubectl apply -f - <<'POD'
    apiVersion: v1
    kind: Pod
    metadata:
      name: patient
    spec:
      initContainers:
      - name: wait
        image: busybox:1.36
        command: [sh, -c, "until nslookup friend.default.svc.cluster.local; do sleep 2; done"]
      containers:
      - name: main
        image: nginx:1.27
    POD
  solution: kubectl create service clusterip friend --tcp=80
  wrong:
  # a pod that does not wait
  - |
    kubectl delete pod patient --now
    kubectl run patient --image=nginx:1.27
  checks:
  - name: ready
    get: pod/patient
    holds: >-
      object.status.phase == "Running" &&
      object.spec.initContainers.exists(c, c.command.exists(w, w.contains("friend")))
  - name: created
    get: services
    holds: object.items.exists(s, s.metadata.name == "friend")
- troubleshoot: true
  before: |
    kubectl apply -f - <<'LONELY'
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: lonely
    spec:
      selector:
        matchLabels: {app: lonely}
      template:
        metadata:
          labels: {app: lonely}
        spec:
          containers:
          - name: nginx
            image: nginx:1.27
    ---
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata:
      name: lonely
    spec:
      minAvailable: 1
      selector:
        matchLabels: {app: lonely}
    LONELY
    kubectl rollout status deployment/lonely --timeout=20s
    kubectl label node $(kubectl get pods -l app=lonely -o jsonpath='{.items[0].spec.nodeName}') leave=yes
  solution: |
    kubectl scale deployment lonely --replicas=2
    kubectl rollout status deployment/lonely --timeout=20s
    kubectl drain -l leave=yes --force --delete-emptydir-data --timeout=60s
  also:
  # a rolling update starts the new pod first
  - |
    kubectl cordon -l leave=yes
    kubectl rollout restart deployment/lonely
    kubectl rollout status deployment/lonely --timeout=20s
    kubectl drain -l leave=yes --force --delete-emptydir-data --timeout=60s
  wrong:
  # lonely briefly has no pod
  - |
    kubectl delete poddisruptionbudget lonely
    kubectl drain -l leave=yes --force --delete-emptydir-data --timeout=60s
  # bypasses the budget
  - |
    kubectl drain -l leave=yes --force --delete-emptydir-data --disable-eviction --timeout=60s
    kubectl rollout status deployment/lonely --timeout=20s
  checks:
  - name: empty
    get: nodes,pods -A
    holds: >-
      object.items.exists(n, n.kind == "Node" && n.metadata.labels.leave == "yes" && n.spec.unschedulable &&
      !object.items.exists(p, p.kind == "Pod" && p.spec.?nodeName.orValue("") == n.metadata.name))
  - name: served
    get: deployment/lonely
    holds: rolledOut
  - name: budget
    get: poddisruptionbudgets
    holds: object.items.exists(b, b.metadata.name == "lonely" && b.spec.minAvailable == 1)
  - name: empty
    get: nodes -l leave=yes
    holds: object.items.map(n, n.metadata.uid) == before
  - name: budget
    get: poddisruptionbudget/lonely
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp) && object.metadata.generation == 1
  - name: available
    # at every stop, fewer pods have stopped than were there or have started
    get: events,pods
    holds: >-
      cel.bind(events, object.items.filter(e, e.kind == "Event" && e.involvedObject.kind == "Pod" &&
      e.involvedObject.name.startsWith("lonely-") && !(e.metadata.uid in before) && (e.reason == "Started" ||
      !object.items.exists(p, p.metadata.uid == e.involvedObject.uid && !has(p.metadata.deletionTimestamp)))),
      events.filter(e, e.reason == "Killing").all(stop,
      cel.bind(earlier, events.filter(e, int(e.metadata.resourceVersion) <= int(stop.metadata.resourceVersion)),
      earlier.filter(e, e.reason == "Killing").size() <
      1 + earlier.filter(e, e.reason == "Started" && !(e.involvedObject.uid in before)).size())))
