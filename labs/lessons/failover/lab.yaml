level: intermediate
order: 42
minutes: 25
nodeMonitorGraceSeconds: 3
steps:
- before: |
    kubectl apply -f shop.yaml -f redis.yaml
    kubectl rollout status statefulset/redis --timeout=30s
    kubectl wait pod/shop --for=condition=Ready --timeout=30s
    kubectl exec shop -- sell A1 Alice
  show: statefulset/redis
  solution: |
    kubectl annotate node node-0 simulate.mockube.dev/powered-off=true
    kubectl wait node/node-0 --for=condition=Ready=Unknown --timeout=90s
  wrong:
  - kubectl cordon node-0
  # the next step needs redis-0 on the lost node
  - |
    kubectl annotate node node-0 simulate.mockube.dev/powered-off=true
    kubectl wait node/node-0 --for=condition=Ready=Unknown --timeout=90s
    kubectl delete pod redis-0 --force --grace-period=0
  checks:
  - &powered-off
    name: power
    get: node/node-0
    quiet: true
    holds: object.metadata.annotations["simulate.mockube.dev/powered-off"] == "true"
  - name: noticed
    get: node/node-0
    quiet: true
    holds: object.status.conditions.exists(c, c.type == "Ready" && c.status == "Unknown")
  - name: stranded
    get: pod/redis-0
    quiet: true
    holds: object.spec.nodeName == "node-0"
- solution: |
    kubectl delete pod redis-0 --wait=false
    kubectl scale statefulset redis --replicas=3
  wrong:
  - |
    kubectl delete pod redis-0 --force --grace-period=0
    kubectl scale statefulset redis --replicas=3
  checks:
  - name: terminating
    get: pod/redis-0
    quiet: true
    holds: object.spec.nodeName == "node-0" && has(object.metadata.deletionTimestamp)
  - name: scaled
    get: statefulset/redis
    quiet: true
    holds: object.spec.replicas >= 3
# A reset or a resume starts no container on a stopped node. So each step that needs the old primary alive begins with
# a healthy cluster, and the learner stops the kubelet.
- before: &reinstall |
    kubectl delete statefulset redis --ignore-not-found
    kubectl annotate nodes --all simulate.mockube.dev/stopped- simulate.mockube.dev/powered-off-
    kubectl wait nodes --all --for=condition=Ready --timeout=30s
    kubectl patch nodes node-0 node-1 node-2 -p '{"spec":{"taints":null,"unschedulable":null}}'
    kubectl delete pods -l app=redis --now
    kubectl apply -f shop.yaml -f redis.yaml
    kubectl rollout status statefulset/redis --timeout=30s
    kubectl wait pod/shop --for=condition=Ready --timeout=30s
    kubectl exec shop -- sh -ec '
      rm -f receipts
      getent hosts redis-0.redis | cut -d" " -f1 > cached-address
      sell A1 Alice
      until redis-cli -h redis-1.redis get A1 | grep -q Alice; do sleep 0.2; done'
  show: statefulset/redis
  solution: |
    kubectl annotate node node-0 simulate.mockube.dev/stopped=true
    kubectl wait node/node-0 --for=condition=Ready=Unknown --timeout=90s
    kubectl delete pod redis-0 --force --grace-period=0
    kubectl rollout status statefulset/redis --timeout=30s
    kubectl exec shop -- sell A2 Bob
    kubectl exec shop -- sell --cached A2 Carol
  wrong:
  # with the machine off, there is only one primary
  - |
    kubectl annotate node node-0 simulate.mockube.dev/stopped=true simulate.mockube.dev/powered-off=true
    kubectl wait node/node-0 --for=condition=Ready=Unknown --timeout=90s
    kubectl delete pod redis-0 --force --grace-period=0
    kubectl rollout status statefulset/redis --timeout=30s
    kubectl exec shop -- sell A2 Bob
    kubectl exec shop -- sell --cached A2 Carol
  checks:
  - name: stopped
    get: node/node-0
    quiet: true
    holds: object.metadata.annotations["simulate.mockube.dev/stopped"] == "true"
  - &replaced
    name: replaced
    get: pod/redis-0
    quiet: true
    holds: object.spec.nodeName != "node-0" && object.status.phase == "Running"
  - name: twice
    # the receipts survive a resume, but the old primary does not
    run: kubectl exec shop -- sh -c 'grep -q "^A2 .* via redis-write" receipts && grep -q "^A2 .* via [0-9]" receipts && echo twice; true'
    prints: twice
    quiet: true
- show: statefulset/redis
  solution: |
    kubectl annotate node node-0 simulate.mockube.dev/stopped-
    kubectl wait node/node-0 --for=condition=Ready --timeout=30s
  checks:
  - name: returned
    get: node/node-0
    quiet: true
    holds: object.status.conditions.exists(c, c.type == "Ready" && c.status == "True")
  - name: follows
    run: kubectl exec redis-0 -- redis-cli info replication | grep -c state=online
    prints: 1
    quiet: true
- before: *reinstall
  show: statefulset/redis
  solution: |
    kubectl annotate node node-0 simulate.mockube.dev/powered-off=true
    kubectl patch configmap redis -p '{"data":{"PRIMARY":"redis-1"}}'
    kubectl exec redis-1 -- redis-cli replicaof no one
    kubectl set selector service redis-write statefulset.kubernetes.io/pod-name=redis-1
  partial:
  - kubectl annotate node node-0 simulate.mockube.dev/stopped=true
  wrong:
  # the old primary still accepts writes
  - |
    kubectl annotate node node-0 simulate.mockube.dev/stopped=true
    kubectl patch configmap redis -p '{"data":{"PRIMARY":"redis-1"}}'
    kubectl exec redis-1 -- redis-cli replicaof no one
    kubectl set selector service redis-write statefulset.kubernetes.io/pod-name=redis-1
  # the next redis-0 would start as a second primary
  - |
    kubectl annotate node node-0 simulate.mockube.dev/powered-off=true
    kubectl exec redis-1 -- redis-cli replicaof no one
    kubectl set selector service redis-write statefulset.kubernetes.io/pod-name=redis-1
  # fenced too late
  - |
    kubectl patch configmap redis -p '{"data":{"PRIMARY":"redis-1"}}'
    kubectl exec redis-1 -- redis-cli replicaof no one
    kubectl set selector service redis-write statefulset.kubernetes.io/pod-name=redis-1
    kubectl exec shop -- sell --cached A2 Carol
    kubectl exec shop -- sell A2 Bob
    kubectl annotate node node-0 simulate.mockube.dev/powered-off=true
  checks:
  - name: once
    run: kubectl exec shop -- sh -c 'cut -d" " -f1 receipts | sort | uniq -d | wc -l'
    prints: 0
    quiet: true
  - *powered-off
  - name: recorded
    get: configmap/redis
    holds: object.data.PRIMARY == "redis-1"
  - name: promoted
    run: kubectl exec redis-1 -- redis-cli role | head -1
    prints: master
  - name: routed
    get: service/redis-write
    quiet: true
    holds: pods.map(p, p.metadata.name) == ["redis-1"]
  - &kept
    name: kept
    run: kubectl exec redis-1 -- redis-cli get A1
    prints: Alice
- show: statefulset/redis
  solution: |
    kubectl wait node/node-0 --for=condition=Ready=Unknown --timeout=90s
    kubectl taint node node-0 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute --overwrite
    kubectl rollout status statefulset/redis --timeout=60s
  also:
  - |
    kubectl wait node/node-0 --for=condition=Ready=Unknown --timeout=90s
    kubectl delete pod redis-0 --force --grace-period=0
  wrong:
  - kubectl delete pod redis-0 --wait=false
  checks:
  - *replaced
  - name: follows
    run: kubectl exec redis-1 -- redis-cli info replication | grep -q state=online
    quiet: true
  - *kept
