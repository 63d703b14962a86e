level: beginner
order: 90
minutes: 15
steps:
- solution: |
    kubectl apply -f deployment.yaml
    kubectl rollout status deployment/db
    kubectl delete $(kubectl get pods -l app=db -o name | head -1)
  also:
  - |
    kubectl apply -f deployment.yaml
    kubectl rollout status deployment/db
    kubectl delete pods -l app=db
  checks:
  - name: ready
    get: deployment/db
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)redis(:|@|$)"))
  - name: deleted
    # the ReplicaSet created more than the first two pods, not counting those it deleted itself or that were
    # relabelled; the first two events expire after an hour
    get: events,pods
    holds: >-
      cel.bind(events, object.items.filter(e, e.kind == "Event" && e.involvedObject.kind == "ReplicaSet"),
      events.exists(set, set.involvedObject.name.startsWith("db-") && !(
      events.filter(e, e.involvedObject.uid == set.involvedObject.uid && e.reason == "SuccessfulCreate").size() -
      events.filter(e, e.involvedObject.uid == set.involvedObject.uid && e.reason == "SuccessfulDelete").size() -
      object.items.filter(p, p.kind == "Pod" && !has(p.metadata.ownerReferences) &&
      p.metadata.name.startsWith(set.involvedObject.name)).size() in [0, 2])))
  wrong:
  # the deleted pod is not replaced
  - |
    kubectl apply -f deployment.yaml
    kubectl scale deployment/db --replicas=3
    kubectl rollout status deployment/db
    kubectl scale deployment/db --replicas=2
- solution: |
    cat > statefulset.yaml <<'REDIS'
    apiVersion: v1
    kind: Service
    metadata:
      name: redis
    spec:
      clusterIP: None
      selector: { app: redis }
      ports:
      - port: 6379
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: redis
    spec:
      serviceName: redis
      replicas: 2
      selector:
        matchLabels: { app: redis }
      template:
        metadata:
          labels: { app: redis }
        spec:
          containers:
          - name: redis
            image: redis:7
            volumeMounts:
            - name: data
              mountPath: /data
      volumeClaimTemplates:
      - metadata:
          name: data
        spec:
          accessModes: [ReadWriteOnce]
          resources:
            requests:
              storage: 1Gi
    REDIS
    kubectl apply -f statefulset.yaml
  checks:
  - name: ready
    get: statefulset/redis
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)redis(:|@|$)"))
  - name: mounted
    get: statefulset/redis
    holds: >-
      object.spec.volumeClaimTemplates.exists(claim, object.spec.template.spec.containers.exists(c,
      c.volumeMounts.exists(m, m.name == claim.metadata.name && m.mountPath.matches("^/data/?$") &&
      !m.?readOnly.orValue(false))))
  - name: service
    get: service/redis
    holds: object.spec.clusterIP == "None" && backend == "StatefulSet/redis"
  wrong:
  # the API server drops the unknown field
  - kubectl apply -f statefulset.yaml --validate=false
# kubectl 1.32 waits forever if the pod is replaced between two of its requests, as on a busy machine
- solution: |
    kubectl exec redis-0 -- redis-cli set city Seoul
    kubectl exec redis-0 -- redis-cli save
    kubectl delete pod redis-0 --timeout=10s
    kubectl wait --for=create pod/redis-0 --timeout=10s
    kubectl wait --for=condition=Ready pod/redis-0 --timeout=10s
  also:
  - |
    kubectl exec redis-0 -- redis-cli set city Seoul
    kubectl rollout restart statefulset/redis
  checks:
  - name: deleted
    # Redis logs this when it starts with data on its volume
    run: kubectl logs redis-0 | grep -c 'keys loaded.* [1-9][0-9]*, keys expired'
    prints: 1
    quiet: true
  - name: kept
    run: kubectl exec redis-0 -- redis-cli get city
    prints: Seoul
  - name: deleted
    # a restarted container also loads the data
    get: pod/redis-0
    holds: >-
      !(object.metadata.uid in before)
  - name: kept
    get: statefulset/redis
    holds: rolledOut && object.spec.replicas >= 2
  wrong:
  - |
    kubectl exec redis-0 -- redis-cli set city Seoul
    kubectl delete pod redis-1
  # the pod was deleted before there was anything to keep
  - |
    kubectl delete pod redis-0
    kubectl wait --for=create pod/redis-0 --timeout=10s
    kubectl wait --for=condition=Ready pod/redis-0 --timeout=10s
    kubectl exec redis-0 -- redis-cli set city Seoul
