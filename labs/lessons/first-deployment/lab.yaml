level: beginner
order: 20
minutes: 20
steps:
- solution: |
    kubectl delete deployment web --ignore-not-found
    kubectl create deployment web --image=nginx:1.27 --replicas=2
  partial:
  - kubectl create deployment web --image=nginx:1.27
  also:
  - |
    kubectl apply -f - <<END
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 2
      selector: {matchLabels: {tier: front}}
      template:
        metadata: {labels: {tier: front, app: web}}
        spec:
          containers:
          - {name: first, image: "docker.io/library/nginx:1.27"}
    END
  wrong:
  - kubectl create deployment web --image=nginx:1.27
  - |
    kubectl run web --image=nginx:1.27 --labels=app=web
    kubectl run web-2 --image=nginx:1.27 --labels=app=web
  checks:
  - name: ready
    get: deployment/web
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@-]|$)"))
# Only the Deployment's pods have pod-template-hash. The learner may have made others with app=web.
- solution: kubectl delete $(kubectl get pods -l app=web,pod-template-hash -o name | head -1)
  also:
  - kubectl delete pods --all
  # after a long break
  - |
    kubectl delete events --all
    kubectl delete $(kubectl get pods -l app=web -o name | head -1)
  wrong:
  - |
    kubectl scale deployment web --replicas=3
    kubectl rollout status deployment web --timeout=20s
    kubectl scale deployment web --replicas=2
  - |
    kubectl delete deployment web
    kubectl create deployment web --image=nginx:1.27 --replicas=2
  - |
    kubectl label $(kubectl get pods -l app=web -o name | head -1) app-
    kubectl rollout status deployment web --timeout=20s
  checks:
  - name: deleted
    # unless a pod was lost, a ReplicaSet has created 0 or 2 more pods than it deleted; events expire after an hour
    get: events --field-selector involvedObject.kind=ReplicaSet
    holds: >-
      object.items.exists(e, e.involvedObject.name.startsWith("web-") && !(
        object.items.filter(o, o.involvedObject.uid == e.involvedObject.uid && o.reason == "SuccessfulCreate").size() -
        object.items.filter(o, o.involvedObject.uid == e.involvedObject.uid && o.reason == "SuccessfulDelete").size() in [0, 2]))
  - name: ready
    get: deployment/web
    holds: rolledOut && object.spec.replicas == 2
  - name: deleted
    # a relabelled pod is replaced too
    get: pods
    holds: before.exists(uid, object.items.all(p, p.metadata.uid != uid || has(p.metadata.deletionTimestamp)))
- solution: kubectl label $(kubectl get pods -l app=web,pod-template-hash -o name | head -1) app=test --overwrite
  also:
  - kubectl label $(kubectl get pods -l app=web -o name | tail -1) app-
  wrong:
  - kubectl run test --image=nginx:1.27 --labels=app=test
  - kubectl label $(kubectl get pods -l app=web -o name | head -1) test=yes
  - kubectl label deployment web app=test --overwrite
  checks:
  - name: free
    get: pods
    # a Deployment's pods have generated names
    holds: >-
      object.items.exists(p, p.?metadata.generateName.orValue("").startsWith("web-") && !has(p.metadata.ownerReferences) &&
        p.?metadata.labels.app.orValue("") != "web" && p.status.phase == "Running")
  - name: ready
    get: deployment/web
    holds: rolledOut && object.spec.replicas == 2
- solution: kubectl scale deployment web --replicas=4
  also:
  - |
    kubectl patch deployment web -p '{"spec":{"replicas":4}}'
  wrong:
  - kubectl scale deployment web --replicas=3
  - |
    kubectl run web-3 --image=nginx:1.27 --labels=app=web
    kubectl run web-4 --image=nginx:1.27 --labels=app=web
  checks:
  - name: ready
    get: deployment/web
    holds: rolledOut && object.spec.replicas == 4
  - name: kept
    get: deployment/web
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
- solution: kubectl set image deployment/web nginx=nginx:1.28
  also:
  - |
    kubectl patch deployment web --type=json -p '[{"op":"replace","path":"/spec/template/spec/containers/0/image","value":"nginx:1.28-alpine"}]'
  wrong:
  - kubectl set image $(kubectl get pods -l app=web -o name | head -1) nginx=nginx:1.28
  - |
    kubectl set image deployment/web nginx=nginx:1.28
    kubectl scale deployment/web --replicas=1
  # no pod is ready in between
  - |
    kubectl delete deployment web
    kubectl create deployment web --image=nginx:1.28 --replicas=4
    kubectl rollout status deployment web --timeout=20s
  checks:
  - name: updated
    get: deployment/web
    holds: >-
      rolledOut && object.spec.replicas == 4 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]28([.@-]|$)"))
  - name: kept
    get: deployment/web
    holds: >-
      object.metadata.uid in before && !has(object.metadata.deletionTimestamp) &&
      object.spec.strategy.type == "RollingUpdate"
