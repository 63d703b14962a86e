level: advanced
minutes: 45
exam: {pass: 66}
steps:
- points: 2
  namespace: shop
  lesson: first-service
  solution: |
    kubectl delete deployment/web service/web -n shop --ignore-not-found
    kubectl create deployment web --image=nginx:1.27 --replicas=3 -n shop
    kubectl expose deployment web --port=80 -n shop
  partial:
  - kubectl create deployment web --image=nginx:1.27 -n shop
  also:
  - |
    kubectl create deployment web --image=nginx:1.27 --replicas=3 -n shop
    kubectl create service clusterip web --tcp=80:80 -n shop
  wrong:
  - |
    kubectl create deployment web --image=nginx:1.27 --replicas=3 -n shop
    kubectl create service clusterip web --tcp=80:8080 -n shop
  - |
    kubectl create deployment web --image=nginx:1.27 --replicas=3
    kubectl expose deployment web --port=80
  - |
    kubectl create deployment web --image=nginx:1.27 --replicas=3 -n shop
    kubectl expose deployment web --port=80 --protocol=UDP -n shop
  checks:
  - name: deployment
    get: deployment/web -n shop
    holds: >-
      rolledOut && object.spec.replicas == 3 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)"))
  - name: service
    get: service/web -n shop
    holds: backend == "Deployment/web" && routes.exists(r, r.protocol == "TCP" && r.targetPort == 80)
  - name: port
    get: service/web -n shop
    holds: routes.exists(r, r.protocol == "TCP" && r.port == 80 && r.targetPort == 80)
- points: 2
  namespace: paint
  lesson: settings
  before: |
    kubectl create configmap colors --from-literal=COLOR=blue -n paint
  solution: |
    kubectl delete pod painter -n paint --now --ignore-not-found
    kubectl apply -f - <<'POD'
    apiVersion: v1
    kind: Pod
    metadata: {name: painter, namespace: paint}
    spec:
      containers:
      - name: main
        image: busybox:1.36
        command: [sleep, infinity]
        envFrom:
        - configMapRef: {name: colors}
    POD
    kubectl wait --for=condition=Ready pod/painter -n paint --timeout=20s
  partial:
  - kubectl run painter --image=busybox:1.36 -n paint -- sleep infinity
  wrong:
  - |
    kubectl run painter --image=busybox:1.36 --env=COLOR=blue -n paint -- sleep infinity
    kubectl wait --for=condition=Ready pod/painter -n paint --timeout=20s
  checks:
  - name: color
    run: kubectl exec painter -n paint -- sh -c 'echo $COLOR'
    prints: blue
  - name: source
    # env takes precedence over envFrom
    get: pod/painter -n paint
    holds: >-
      object.spec.containers.exists(c, c.?env.orValue([]).exists(e, e.name == "COLOR")
      ? c.env.filter(e, e.name == "COLOR").all(e, e.valueFrom.configMapKeyRef.name == "colors")
      : c.envFrom.exists(e, e.configMapRef.name == "colors"))
  - name: sleeps
    get: pod/painter -n paint
    holds: >-
      object.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)busybox:1[.]36([.@-]|$)") &&
      (c.?command.orValue([]) + c.?args.orValue([])).join(" ").matches(
      "sleep +(inf|[0-9]{7}|[0-9]{3,}d)|(while|until) |tail +-[fF]"))
- points: 3
  namespace: reports
  lesson: rights
  solution: |
    kubectl delete role/report rolebinding/report -n reports --ignore-not-found
    kubectl create serviceaccount reporter -n reports
    kubectl create role report --verb=get,list,watch --resource=pods -n reports
    kubectl create rolebinding report --role=report --serviceaccount=reports:reporter -n reports
  partial:
  - kubectl create role report --verb=get --resource=pods -n reports
  also:
  - |
    kubectl create serviceaccount reporter -n reports
    kubectl create clusterrole report --verb=get,list,watch --resource=pods
    kubectl create rolebinding report --clusterrole=report --user=system:serviceaccount:reports:reporter -n reports
  - |
    kubectl create serviceaccount reporter -n reports
    kubectl create role report --verb=get,list,watch --resource=pods -n reports
    kubectl create rolebinding first-try --role=report --serviceaccount=default:reporter -n reports
    kubectl create rolebinding report --role=report --serviceaccount=reports:reporter -n reports
  wrong:
  - |
    kubectl create serviceaccount reporter -n reports
    kubectl create rolebinding report --clusterrole=view --serviceaccount=reports:reporter -n reports
  - |
    kubectl create serviceaccount reporter -n reports
    kubectl create clusterrole report --verb=get,list,watch --resource=pods
    kubectl create clusterrolebinding report --clusterrole=report --serviceaccount=reports:reporter
  - |
    kubectl create serviceaccount reporter -n reports
    kubectl create role report --verb=get,list,watch --resource=pods,secrets -n reports
    kubectl create rolebinding report --role=report --serviceaccount=reports:reporter -n reports
  - |
    kubectl create serviceaccount reporter -n reports
    kubectl create role report --verb=get,list,watch,patch --resource=pods -n reports
    kubectl create rolebinding report --role=report --serviceaccount=reports:reporter -n reports
  checks:
  - name: may
    get: serviceaccount/reporter -n reports
    holds: >-
      ["get pods", "list pods", "watch pods"].all(action, permissions.exists(p,
      p.subject == "system:serviceaccount:reports:reporter" && p.namespace in ["reports", "*"] && action in p.actions))
  - name: least
    # a first attempt may have used the right name with the wrong kind of subject or namespace
    get: namespace/reports
    holds: >-
      permissions.all(p, p.subject == "system:serviceaccount:reports:reporter" ||
      p.subject.matches("(^|:)reporter$") && p.namespace == "reports"
      ? p.namespace == "reports" && sets.contains(["get pods", "list pods", "watch pods"], p.actions)
      : !(p.namespace in ["reports", "*"] || p.subject.startsWith("group:system:")))
- points: 3
  namespace: api
  lesson: first-deployment
  before: |
    kubectl create deployment api --image=nginx:1.26 --replicas=4 -n api
    kubectl rollout status deployment/api -n api --timeout=30s
    kubectl set image deployment/api nginx=nginx:no-such-version -n api
  solution: |
    kubectl rollout undo deployment/api --to-revision=1 -n api
    kubectl rollout status deployment/api -n api --timeout=30s
  also:
  - |
    kubectl set image deployment/api nginx=nginx:1.26 -n api
    kubectl rollout status deployment/api -n api --timeout=30s
  wrong:
  - |
    kubectl set image deployment/api nginx=nginx:1.27 -n api
    kubectl rollout status deployment/api -n api --timeout=30s
  - |
    kubectl delete deployment api -n api
    kubectl create deployment api --image=nginx:1.26 --replicas=4 -n api
    kubectl rollout status deployment/api -n api --timeout=30s
  checks:
  - name: image
    get: deployment/api -n api
    holds: object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]26([.@]|$)"))
  - name: ready
    get: deployment/api -n api
    holds: rolledOut && object.spec.replicas == 4
  - name: kept
    get: deployment/api -n api
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
- points: 3
  namespace: store
  lesson: statefulset
  solution: |
    kubectl delete statefulset/store service/store -n store --ignore-not-found
    kubectl apply -n store -f - <<'SET'
    apiVersion: v1
    kind: Service
    metadata: {name: store}
    spec:
      clusterIP: None
      selector: {app: store}
      ports: [{port: 6379}]
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: store}
    spec:
      serviceName: store
      replicas: 2
      selector:
        matchLabels: {app: store}
      template:
        metadata:
          labels: {app: store}
        spec:
          containers:
          - name: redis
            image: redis:7
            volumeMounts:
            - {name: data, mountPath: /data}
      volumeClaimTemplates:
      - metadata: {name: data}
        spec:
          accessModes: [ReadWriteOnce]
          resources:
            requests: {storage: 1Gi}
    SET
    kubectl rollout status statefulset/store -n store --timeout=30s
  partial:
  - kubectl create service clusterip store --tcp=6379 -n store
  wrong:
  # the claims exist, but Redis writes to the container's filesystem
  - |
    kubectl apply -n store -f - <<'SET'
    apiVersion: v1
    kind: Service
    metadata: {name: store}
    spec: {clusterIP: None, selector: {app: store}}
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: store}
    spec:
      serviceName: store
      replicas: 2
      selector: {matchLabels: {app: store}}
      template:
        metadata: {labels: {app: store}}
        spec:
          containers:
          - {name: redis, image: "redis:7", volumeMounts: [{name: data, mountPath: /var/data}, {name: other, mountPath: /data}]}
          volumes: [{name: other, emptyDir: {}}]
      volumeClaimTemplates:
      - metadata: {name: data}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
    SET
    kubectl rollout status statefulset/store -n store --timeout=30s
  - |
    kubectl create service clusterip store --clusterip=None -n store
    kubectl create deployment store --image=redis:7 --replicas=2 -n store
    kubectl rollout status deployment/store -n store --timeout=30s
  checks:
  - name: ready
    get: statefulset/store -n store
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)redis:7([.@-]|$)")) &&
      object.spec.volumeClaimTemplates.exists(claim,
      quantity(claim.spec.resources.requests.storage) == quantity("1Gi") &&
      object.spec.template.spec.containers.exists(c,
      c.volumeMounts.exists(m, m.name == claim.metadata.name && m.mountPath.matches("^/data/?$") &&
      !m.?readOnly.orValue(false))))
  - name: named
    get: service/store -n store
    holds: object.spec.clusterIP == "None" && backend == "StatefulSet/store" && pods.all(p, p.spec.subdomain == "store")
- points: 2
  namespace: night
  lesson: jobs
  solution: |
    kubectl delete cronjob clean -n night --ignore-not-found
    kubectl create cronjob clean --image=busybox:1.36 --schedule='30 3 * * *' -n night -- echo clean
  partial:
  - kubectl create cronjob clean --image=busybox:1.36 --schedule='0 3 * * *' -n night
  wrong:
  - kubectl create cronjob clean --image=busybox:1.36 --schedule='3 30 * * *' -n night -- echo clean
  - kubectl create cronjob clean --image=busybox:1.36 --schedule='30 15 * * *' -n night -- echo clean
  - kubectl create cronjob clean --image=busybox:1.36 --schedule='30 3 * * *' -n night -- date
  - kubectl create cronjob clean --image=busybox:1.36 --schedule='30 3 * * *' -n night -- clean
  also:
  - kubectl create cronjob clean --image=busybox:1.36 --schedule='30 03 * * 0-6' -n night -- sh -c 'echo clean'
  - kubectl create cronjob clean --image=busybox:1.36 --schedule='30 3 * * ?' -n night -- echo clean
  checks:
  - name: schedule
    get: cronjob/clean -n night
    quiet: true
    holds: dailyAt == "03:30" && !object.spec.suspend
  - name: command
    get: cronjob/clean -n night
    quiet: true
    holds: >-
      object.spec.jobTemplate.spec.template.spec.containers.exists(c,
      c.image.matches("(^|^docker.io/|library/)busybox:1[.]36([.@-]|$)") &&
      (c.?command.orValue([]) + c.?args.orValue([])).join("|").matches(
      r"^(/bin/)?(busybox[|])?(echo[|]clean|a?sh[|]-[a-z]*c[|]\s*(exec )?(/bin/)?echo +[\x22']?clean[\x22']?[;\s]*)$"))
- points: 3
  namespace: bank
  lesson: network-policies
  before: |
    kubectl run intruder --image=busybox:1.36 -n bank -- sleep infinity
    kubectl run visitor --image=busybox:1.36 --labels=role=visitor -n bank -- sleep infinity
    kubectl run vault --image=nginx:1.27 --expose --port=80 -n bank
    kubectl wait --for=condition=Ready pod/intruder pod/visitor pod/vault -n bank --timeout=30s
  solution: |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: vault, namespace: bank}
    spec:
      podSelector:
        matchLabels: {run: vault}
      ingress:
      - from:
        - podSelector:
            matchLabels: {role: visitor}
    POLICY
  wrong:
  - |
    kubectl delete pod intruder -n bank --now
  # blocks only this intruder
  - |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: vault, namespace: bank}
    spec:
      podSelector: {matchLabels: {run: vault}}
      ingress: [{from: [{podSelector: {matchExpressions: [{key: run, operator: NotIn, values: [intruder]}]}}]}]
    POLICY
  checks:
  - name: closed
    run: kubectl exec intruder -n bank -- true && (kubectl exec intruder -n bank -- wget -T 1 -qO- http://vault > /dev/null 2>&1 && echo open || echo closed)
    prints: closed
    quiet: true
  - name: open
    run: kubectl exec visitor -n bank -- wget -T 2 -qO- http://vault > /dev/null 2>&1 && echo open || echo closed
    prints: open
    quiet: true
  - name: only
    get: pod/vault -n bank
    quiet: true
    holds: >-
      ingress.all(from, from.labels.role == "visitor") &&
      ingress.exists(from, from.namespace == "bank" && from.labels.size() == 1 && from.port == 80)
- points: 2
  namespace: fast
  lesson: nodes
  before: |
    kubectl label node $(kubectl get nodes -o jsonpath='{.items[0].metadata.name}') disk=fast --overwrite
  solution: |
    kubectl delete pod quick -n fast --ignore-not-found
    kubectl run quick --image=nginx:1.27 -n fast --overrides='{"spec":{"nodeSelector":{"disk":"fast"}}}'
    kubectl wait --for=condition=Ready pod/quick -n fast --timeout=20s
  partial:
  - kubectl run quick --image=nginx:1.27 -n fast
  wrong:
  - |
    kubectl run quick --image=nginx:1.27 -n fast --overrides='{"spec":{"nodeName":"'$(kubectl get nodes -l disk=fast -o jsonpath='{.items[0].metadata.name}')'"}}'
    kubectl wait --for=condition=Ready pod/quick -n fast --timeout=20s
  checks:
  - name: placed
    get: pod/quick -n fast
    holds: >-
      object.status.phase == "Running" &&
      object.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)"))
  - name: asked
    get: pod/quick -n fast
    holds: >-
      object.spec.?nodeSelector.disk.orValue("") == "fast" ||
      object.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution
      .nodeSelectorTerms.all(t, t.matchExpressions.exists(e, e.key == "disk" && e.operator == "In" &&
      e.values == ["fast"]))
  - name: labels
    get: nodes -l disk=fast
    holds: object.items.map(n, n.metadata.uid) == before
