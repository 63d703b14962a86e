level: intermediate
minutes: 25
order: 25
steps:
- troubleshoot: true
  before: kubectl apply -f shop.yaml
  solution: kubectl create serviceaccount seller
  wrong:
  # two ready pods, but not the StatefulSet's
  - |
    kubectl delete statefulset shop
    kubectl create deployment shop --image=nginx:1.27 --replicas=2
  - |
    kubectl set serviceaccount statefulset shop default
    kubectl rollout status statefulset/shop --timeout=20s
  checks:
  - name: ready
    get: statefulset/shop
    holds: rolledOut && object.spec.replicas == 2
  - name: account
    get: statefulset/shop
    holds: object.spec.template.spec.serviceAccountName == "seller"
- troubleshoot: true
  before: kubectl apply -f queue.yaml
  solution: |
    sed 's/6380/6379/' queue.yaml | kubectl apply -f -
    kubectl delete pod queue-0 --wait=false
  also:
  # Redis can also listen on the probe's port
  - |
    kubectl patch statefulset queue -p '{"spec":{"template":{"spec":{"containers":[{"name":"redis","args":["--port","6380"]}]}}}}'
    kubectl delete pod queue-0 --wait=false
  wrong:
  - |
    kubectl patch statefulset queue --type=json -p '[{"op":"remove","path":"/spec/template/spec/containers/0/readinessProbe"}]'
    kubectl delete pod queue-0 --wait=false
  checks:
  - name: ready
    get: statefulset/queue
    holds: rolledOut && object.spec.replicas == 3
  - name: probe
    get: statefulset/queue
    holds: >-
      object.spec.template.spec.containers.exists(c, c.image.contains("redis") && (has(c.readinessProbe.tcpSocket) ||
      c.readinessProbe.exec.command.exists(word, word.matches("redis|6379"))))
- troubleshoot: true
  before: kubectl apply -f store.yaml
  solution: |
    kubectl delete -f store.yaml
    kubectl delete pvc data-store-0
    sed 's/ssd/standard/' store.yaml | kubectl apply -f -
  also:
  - |
    kubectl delete statefulset store
    sed 's/ssd/standard/' store.yaml | kubectl apply -f -
    kubectl delete pvc data-store-0 --wait=false
  # tests the corrected template with a second pod
  - |
    kubectl delete -f store.yaml
    kubectl delete pvc data-store-0
    sed 's/ssd/standard/; s/replicas: 1/replicas: 2/' store.yaml | kubectl apply -f -
  # a new class with the name that the claim requests
  - |
    kubectl get storageclass standard -o yaml | sed 's/name: standard/name: ssd/; s/default-class: "true"/default-class: "false"/; /uid:/d; /resourceVersion:/d' | kubectl create -f -
  wrong:
  - |
    kubectl delete -f store.yaml
    sed 's/ssd/standard/' store.yaml | kubectl apply -f -
  # ready, but without a volume for its data
  - |
    kubectl delete -f store.yaml
    sed '/volumeMounts/,$d' store.yaml | kubectl apply -f -
  checks:
  - name: ready
    get: statefulset/store
    holds: rolledOut
  - name: volume
    get: statefulset/store
    holds: >-
      object.spec.volumeClaimTemplates.exists(claim, object.spec.template.spec.containers.exists(c,
      c.volumeMounts.exists(m, m.name == claim.metadata.name && m.mountPath.matches("^/data/?$") &&
      !m.?readOnly.orValue(false))))
  - name: class
    get: statefulsets,storageclasses
    holds: >-
      object.items.filter(s, s.kind == "StatefulSet" && s.metadata.name == "store").all(s,
      s.spec.?volumeClaimTemplates.orValue([]).all(claim, !has(claim.spec.storageClassName) ||
      object.items.exists(c, c.kind == "StorageClass" && c.metadata.name == claim.spec.storageClassName)))
- troubleshoot: true
  before: |
    kubectl apply -f worker.yaml
    kubectl rollout status statefulset/worker --timeout=30s
    kubectl exec worker-0 -- sh -c 'echo 42 > /tasks/result; touch /tasks/busy'
    kubectl wait --for=condition=Ready=false pod/worker-0 --timeout=30s
    kubectl scale statefulset worker --replicas=1
  solution: kubectl exec worker-0 -- rm /tasks/busy
  wrong:
  - kubectl delete pod worker-0
  # a new pod, with the result retyped
  - |
    kubectl delete pod worker-0
    kubectl rollout status statefulset/worker --timeout=30s
    kubectl exec worker-0 -- sh -c 'echo 42 > /tasks/result'
  checks:
  - name: scaled
    get: statefulset/worker
    holds: rolledOut && object.spec.replicas == 1 && object.status.replicas == 1
  - name: kept
    run: kubectl exec worker-0 -- cat /tasks/result
    prints: 42
  - name: scaled
    get: pods
    holds: object.items.all(p, !(p.metadata.name in ["worker-1", "worker-2"]))
  - name: kept
    get: pod/worker-0
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
- troubleshoot: true
  before: |
    kubectl apply -f web.yaml
    kubectl wait --for=jsonpath='{.status.readyReplicas}'=2 statefulset/web --timeout=30s
    kubectl set image statefulset/web nginx=nginx:1.27
  solution: kubectl delete pods -l app=web --wait=false
  also:
  - kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"type":"RollingUpdate"}}}'
  wrong:
  - kubectl delete pod web-1
  - kubectl rollout restart statefulset/web
  # the pods still belong to the old revision
  - |
    kubectl set image pod/web-0 pod/web-1 nginx=nginx:1.27
    kubectl wait --for=condition=Ready pod/web-0 pod/web-1 --timeout=20s
  checks:
  - name: updated
    get: statefulset/web
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)"))
