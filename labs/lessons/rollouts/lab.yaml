level: intermediate
minutes: 15
order: 35
steps:
- before: |
    kubectl apply -f web.yaml
    kubectl rollout status statefulset/web --timeout=30s
  solution: |
    kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":2}}}}'
    kubectl set image statefulset/web nginx=nginx:1.27
    kubectl rollout status statefulset/web --timeout=30s
  wrong:
  - |
    kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":1}}}}'
    kubectl set image statefulset/web nginx=nginx:1.27
  # lasts only until the pod is recreated
  - kubectl set image pod/web-2 nginx=nginx:1.27
  # web-0 and web-1 would be updated whenever they are recreated
  - |
    kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
    kubectl set image statefulset/web nginx=nginx:1.27
    kubectl delete pod web-2
  checks:
  # without a partition, web-2 is the only updated pod for just a moment
  - name: partition
    get: statefulset/web
    holds: object.spec.updateStrategy.rollingUpdate.partition == 2
  - name: template
    get: statefulset/web
    holds: object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)"))
  - name: canary
    get: statefulset/web
    holds: >-
      pods.exists(p, p.metadata.name == "web-2" && p.status.containerStatuses.all(c, c.ready) &&
      p.metadata.labels["controller-revision-hash"] == object.status.updateRevision &&
      p.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)")))
  - name: others
    get: statefulset/web
    holds: >-
      object.spec.replicas == 3 && ["web-0", "web-1"].all(name, pods.exists(p, p.metadata.name == name &&
      p.metadata.labels["controller-revision-hash"] == object.status.currentRevision &&
      p.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]26([.@]|$)"))))
  - name: others
    # pods that were updated and then edited by hand would come back with the new image
    get: statefulset/web
    holds: >-
      !object.spec.template.spec.containers.exists(c,
      c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)")) ||
      object.status.currentRevision != object.status.updateRevision
- solution: |
    kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":0}}}}'
    kubectl rollout status statefulset/web --timeout=30s
  also:
  - |
    kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
    kubectl delete pod web-0 web-1 --wait=false
  wrong:
  - kubectl delete pod web-0 web-1
  # lasts only until the pods are recreated
  - |
    kubectl set image pod/web-0 pod/web-1 nginx=nginx:1.27
    kubectl wait --for=condition=Ready pod/web-0 pod/web-1 --timeout=20s
  checks:
  - name: all
    get: statefulset/web
    holds: >-
      rolledOut && object.spec.replicas == 3 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)"))
  - name: kept
    get: statefulset/web
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
- troubleshoot: true
  before: |
    kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":0}},"template":{"spec":{"containers":[{"name":"nginx","image":"nginx:1.27-does-not-exist"}]}}}}'
    kubectl wait --for=jsonpath='{.status.updatedReplicas}'=1 statefulset/web --timeout=20s
  solution: |
    kubectl set image statefulset/web nginx=nginx:1.27
    kubectl delete pod web-2 --wait=false
    kubectl rollout status statefulset/web --timeout=30s
  partial:
  - kubectl rollout undo statefulset/web
  also:
  - |
    kubectl set image statefulset/web nginx=nginx:1.27
    kubectl delete pod web-2 --wait=false
  wrong:
  # three ready pods, but the next update breaks them
  - |
    kubectl patch statefulset web -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":3}}}}'
    kubectl delete pod web-2
  checks:
  - name: template
    get: statefulset/web
    holds: object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)"))
  - name: ready
    get: statefulset/web
    holds: rolledOut && object.spec.replicas == 3
