level: intermediate
minutes: 20
order: 65
steps:
- solution: |
    kubectl apply -f definition.yaml
    kubectl wait --for=condition=Established crd/websites.lab.example --timeout=20s
    sed 's/replicas: two/replicas: 2/' website.yaml | kubectl apply -f -
  wrong:
  # a schema that accepts any string
  - |
    sed 's/type: integer, minimum: 1/type: string/' definition.yaml | kubectl apply -f -
    kubectl wait --for=condition=Established crd/websites.lab.example --timeout=20s
    sed 's/replicas: two/replicas: "2"/' website.yaml | kubectl apply -f -
  checks:
  - name: stored
    get: website/shop
    holds: &stored >-
      object.spec.replicas == 2 && object.spec.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)")
  - name: schema
    get: crd/websites.lab.example
    holds: >-
      object.spec.versions.all(v, cel.bind(replicas, v.schema.openAPIV3Schema.properties.spec.properties.replicas,
      replicas.type == "integer" && replicas.minimum == 1))
- solution: |
    sed 's/minimum: 1.*}/minimum: 1, maximum: 5 }/' definition.yaml | kubectl apply -f -
  partial:
  - |
    sed -i.old 's/minimum: 1/&, maximum: 6/' definition.yaml
  also:
  - |
    sed "s/minimum: 1/&, x-kubernetes-validations: [{rule: 'self <= 5'}]/" definition.yaml | kubectl apply -f -
  wrong:
  - |
    sed 's/minimum: 1/&, maximum: 50/' definition.yaml | kubectl apply -f -
  - |
    sed 's/minimum: 1/&, maximum: 4/' definition.yaml | kubectl apply -f -
  # loses the minimum
  - |
    sed 's/minimum: 1/maximum: 5/' definition.yaml | kubectl apply -f -
  checks:
  - name: limited
    run: |
      for n in 0 6 7 100; do
        echo '{"apiVersion":"lab.example/v1","kind":"Website","metadata":{"generateName":"test-"},"spec":{"image":"nginx","replicas":'$n'}}'
      done | kubectl create --dry-run=server -o name -f - 2> /dev/null | wc -l
    prints: 0
    quiet: true
  - name: allowed
    run: |
      for n in 1 2 3 4 5; do
        echo '{"apiVersion":"lab.example/v1","kind":"Website","metadata":{"generateName":"test-"},"spec":{"image":"nginx","replicas":'$n'}}'
      done | kubectl create --dry-run=server -o name -f - 2> /dev/null | wc -l
    prints: 5
    quiet: true
  - name: stored
    get: website/shop
    holds: object.metadata.name == "shop"
- solution: |
    kubectl delete deployment shop --ignore-not-found
    kubectl create deployment shop --image=nginx:1.27 --replicas=2
    UID_OF_SHOP=$(kubectl get website shop -o jsonpath='{.metadata.uid}')
    kubectl patch deployment shop -p '{"metadata":{"ownerReferences":[{"apiVersion":"lab.example/v1","kind":"Website","name":"shop","uid":"'$UID_OF_SHOP'"}]}}'
    kubectl rollout status deployment/shop --timeout=30s
    kubectl patch website shop --subresource=status --type=merge -p '{"status":{"ready":2}}'
  partial:
  - kubectl create deployment shop --image=nginx:1.27
  wrong:
  # the API server ignores a status that is not written through the subresource
  - |
    kubectl create deployment shop --image=nginx:1.27 --replicas=2
    UID_OF_SHOP=$(kubectl get website shop -o jsonpath='{.metadata.uid}')
    kubectl patch deployment shop -p '{"metadata":{"ownerReferences":[{"apiVersion":"lab.example/v1","kind":"Website","name":"shop","uid":"'$UID_OF_SHOP'"}]}}'
    kubectl patch website shop --type=merge -p '{"status":{"ready":2}}'
  # the garbage collector finds no owner with this UID
  - |
    kubectl create deployment shop --image=nginx:1.27 --replicas=2
    kubectl patch deployment shop -p '{"metadata":{"ownerReferences":[{"apiVersion":"lab.example/v1","kind":"Website","name":"shop","uid":"shop"}]}}'
    kubectl wait --for=delete deployment/shop --timeout=20s
    kubectl patch website shop --subresource=status --type=merge -p '{"status":{"ready":2}}'
  checks:
  - name: running
    get: deployment/shop
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]27([.@]|$)"))
  - name: owned
    get: websites,deployments
    holds: >-
      object.items.exists(w, w.kind == "Website" && w.metadata.name == "shop" && object.items.exists(d,
      d.kind == "Deployment" && d.metadata.name == "shop" && d.metadata.ownerReferences.exists(o,
      o.apiVersion == w.apiVersion && o.kind == w.kind && o.name == "shop" && o.uid == w.metadata.uid)))
  - name: told
    get: website/shop
    holds: object.status.ready == 2
  - name: stored
    get: website/shop
    holds: *stored
- solution: kubectl delete website shop
  also:
  - |
    kubectl run shop-test --image=nginx:1.27
    kubectl create deployment shop-copy --image=nginx:1.27
    kubectl delete website shop
  wrong:
  - kubectl delete deployment shop
  - kubectl delete website shop --cascade=orphan
  show: deployment/shop
  checks:
  - name: gone
    get: deployments,replicasets,pods
    holds: >-
      !object.items.exists(o, cel.bind(set, "shop-" + o.metadata.?labels[?"pod-template-hash"].orValue(""),
      o.kind == "Deployment" ? o.metadata.name == "shop" : o.kind == "ReplicaSet" ? o.metadata.name == set :
      o.metadata.name.startsWith(set + "-") && !has(o.metadata.deletionTimestamp)))
  - name: deleted
    get: websites
    holds: object.items.all(w, w.metadata.name != "shop")
