level: intermediate
order: 40
minutes: 20
steps:
- before: |
    kubectl apply -f redis.yaml
    kubectl rollout status statefulset/redis --timeout=30s
  solution: |
    sed -i.old '/\*)/s/redis-server.*/redis-server --replicaof redis-0.redis 6379 ;;/' redis.yaml
    kubectl apply -f redis.yaml
    kubectl rollout status statefulset/redis --timeout=30s
  also:
  - sed 's/\*) .*exec redis-server/& --replicaof redis-0.redis.default.svc.cluster.local 6379/' redis.yaml | kubectl apply -f -
  checks:
  - name: template
    get: statefulset/redis
    holds: >-
      object.spec.template.spec.containers.exists(c,
      (c.?command.orValue([]) + c.?args.orValue([])).exists(word, word.matches("(?i)replicaof|slaveof")))
  - name: ready
    get: statefulset/redis
    holds: rolledOut && object.spec.replicas >= 2
  - name: replica
    # the primary's name can be longer than redis-0.redis
    run: &role kubectl exec redis-1 -- redis-cli role | head -4 | cut -d. -f1
    prints: &replica |
      slave
      redis-0
      6379
      connected
  wrong:
  # replicates only until the pod is replaced
  - kubectl exec redis-1 -- redis-cli replicaof redis-0.redis 6379
  # this name resolves to both pods
  - sed 's/\*) .*exec redis-server/& --replicaof redis 6379/' redis.yaml | kubectl apply -f -
- solution: kubectl exec redis-0 -- redis-cli set city Seoul
  show: statefulset/redis
  checks:
  - name: copied
    run: for pod in redis-0 redis-1; do kubectl exec $pod -- redis-cli get city; done
    prints: |
      Seoul
      Seoul
  - name: replica
    run: *role
    prints: *replica
  wrong:
  # the primary does not copy from its replica
  - |
    kubectl exec redis-1 -- redis-cli config set replica-read-only no
    kubectl exec redis-1 -- redis-cli set city Seoul
  # two separate databases
  - |
    kubectl exec redis-1 -- redis-cli replicaof no one
    for pod in redis-0 redis-1; do kubectl exec $pod -- redis-cli set city Seoul; done
- solution: kubectl scale statefulset redis --replicas=3
  checks:
  - name: ready
    get: statefulset/redis
    holds: rolledOut && object.spec.replicas == 3
  - name: follows
    run: kubectl exec redis-0 -- redis-cli info replication | grep -c state=online
    prints: 2
  wrong:
  # a replica that no controller replaces
  - kubectl run reader --image=redis:7 -- redis-server --replicaof redis-0.redis 6379
- solution: |
    kubectl delete service redis-read redis-write --ignore-not-found
    kubectl expose service redis --name=redis-read
    kubectl expose pod redis-0 --name=redis-write --port=6379 --selector=statefulset.kubernetes.io/pod-name=redis-0
  partial:
  - kubectl expose service redis --name=redis-write
  also:
  - |
    kubectl create service clusterip redis-read --tcp=6379
    kubectl set selector service redis-read app=redis
    kubectl create service clusterip redis-write --tcp=6379
    kubectl set selector service redis-write app=redis,apps.kubernetes.io/pod-index=0
  checks:
  - name: read
    get: service/redis-read
    holds: >-
      backend == "StatefulSet/redis" && pods.size() == 3 && routes.exists(r, r.protocol == "TCP" && r.port == 6379 &&
      r.targetPort == 6379)
  - name: write
    get: service/redis-write
    holds: >-
      pods.map(p, p.metadata.name) == ["redis-0"] && routes.exists(r, r.protocol == "TCP" && r.port == 6379 &&
      r.targetPort == 6379)
  - name: lasting
    get: services
    holds: >-
      object.items.filter(s, s.metadata.name == "redis-write").all(s, s.spec.?selector.orValue({}).all(key,
      key in ["app", "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"]))
  wrong:
  - |
    kubectl expose service redis --name=redis-read
    kubectl expose service redis --name=redis-write
  # selects all the pod's labels, including the current revision hash
  - |
    kubectl expose service redis --name=redis-read
    kubectl expose pod redis-0 --name=redis-write --port=6379
  # a replacement would not have this label
  - |
    kubectl expose service redis --name=redis-read
    kubectl label pod redis-0 role=primary
    kubectl expose pod redis-0 --name=redis-write --port=6379 --selector=role=primary
- solution: |
    kubectl delete statefulset redis
    kubectl apply -f - <<'REDIS'
    apiVersion: apps/v1
    kind: StatefulSet
    metadata:
      name: redis
    spec:
      serviceName: redis
      replicas: 3
      selector:
        matchLabels: { app: redis }
      template:
        metadata:
          labels: { app: redis }
        spec:
          containers:
          - name: redis
            image: redis:7
            command:
            - sh
            - -c
            - |
              case $HOSTNAME in
              redis-0) exec redis-server ;;
              *)       exec redis-server --replicaof redis-0.redis 6379 ;;
              esac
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
    kubectl rollout status statefulset/redis --timeout=30s
    kubectl exec redis-0 -- redis-cli set city Busan
    kubectl delete pod redis-0
  checks:
  - name: volumes
    get: statefulset/redis
    holds: >-
      rolledOut && object.spec.replicas == 3 &&
      object.spec.volumeClaimTemplates.exists(claim, object.spec.template.spec.containers.exists(c,
      c.volumeMounts.exists(m, m.name == claim.metadata.name && m.mountPath.matches("^/data/?$") &&
      !m.?readOnly.orValue(false))))
  - name: deleted
    # Redis logs this when it starts with data on its volume
    run: kubectl logs redis-0 | grep -c 'keys loaded.* [1-9][0-9]*, keys expired'
    prints: 1
    quiet: true
  - name: kept
    run: for pod in redis-0 redis-1 redis-2; do kubectl exec $pod -- redis-cli get city; done | grep -cx Busan
    prints: 3
    quiet: true
  - name: kept
    run: kubectl exec redis-0 -- redis-cli info replication | grep -c state=online
    prints: 2
  - name: deleted
    # a restarted container also loads the data
    get: pod/redis-0
    holds: object.status.containerStatuses.all(c, c.restartCount == 0)
  wrong:
  # a volume that is deleted with its pod
  - |
    kubectl patch statefulset redis -p '{"spec":{"template":{"spec":{"volumes":[{"name":"data","emptyDir":{}}],"containers":[{"name":"redis","volumeMounts":[{"name":"data","mountPath":"/data"}]}]}}}}'
    kubectl rollout status statefulset/redis --timeout=30s
    kubectl exec redis-0 -- redis-cli set city Busan
    kubectl delete pod redis-0
