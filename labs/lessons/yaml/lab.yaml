level: beginner
order: 40
minutes: 20
steps:
- solution: kubectl apply -f web.yaml
  also:
  - kubectl create --save-config -f web.yaml
  wrong:
  - kubectl apply -f web.yaml --dry-run=client
  - kubectl create deployment web --image=nginx:1.28
  checks:
  - name: ready
    get: deployment/web
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]28([.@]|$)"))
  - name: applied
    # kubectl create deployment adds a label that the file does not have
    get: deployment/web
    holds: &file >-
      "kubectl.kubernetes.io/last-applied-configuration" in object.metadata.annotations ||
      object.metadata.managedFields.exists(m, m.operation == "Apply") || !has(object.metadata.labels)
- solution: |
    sed -i.old 's/replicas: 2/replicas: 3/' web.yaml
    kubectl apply -f web.yaml
  also:
  - |
    sed 's/replicas:.*/replicas:   3   # for the weekend/' web.yaml | kubectl apply --server-side --force-conflicts -f -
  - |
    kubectl delete deployment web
    sed 's/replicas:.*/replicas: 3/' web.yaml | kubectl apply --server-side -f -
  wrong:
  - kubectl scale deployment web --replicas=3
  checks:
  - name: ready
    get: deployment/web
    holds: &web >-
      rolledOut && object.spec.replicas == 3 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)nginx:1[.]28([.@]|$)"))
  - name: applied
    # kubectl apply records the first, and kubectl apply --server-side or kubectl replace the second
    get: deployment/web
    holds: >-
      object.metadata.?annotations[?"kubectl.kubernetes.io/last-applied-configuration"].orValue("")
      .matches("\"replicas\":3[,}]") ||
      object.metadata.managedFields.exists(m, (m.operation == "Apply" || m.manager == "kubectl-replace") &&
      m.fieldsV1[?"f:spec"][?"f:replicas"].hasValue())
- solution: |
    cat > shop.yaml <<END
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: shop
    spec:
      replicas: 2
      selector:
        matchLabels:
          app: shop
      template:
        metadata:
          labels:
            app: shop
        spec:
          containers:
          - name: httpd
            image: httpd:2.4
    END
    kubectl apply -f shop.yaml
  also:
  - |
    sed -e 's/^ replicas/  replicas/' -e 's/image:h/image:   h/' shop.yaml | kubectl apply -f -
  wrong:
  - |
    sed -e '/replicas/d' -e 's/image:h/image: h/' shop.yaml | kubectl apply -f -
  # the file is still broken
  - |
    kubectl create deployment shop --image=httpd:2.4 --replicas=2
    kubectl rollout status deployment/shop --timeout=20s
  checks:
  - name: ready
    get: deployment/shop
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)httpd:2[.]4([.@-]|$)"))
  - name: applied
    get: deployment/shop
    holds: *file
- solution: |
    cat > cart.yaml <<END
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: cart
    spec:
      replicas: 2
      selector:
        matchLabels:
          app: cart
      template:
        metadata:
          labels:
            app: cart
        spec:
          containers:
          - name: httpd
            image: httpd:2.4
            env:
            - name: LIMIT
              value: "10"
    END
    kubectl apply -f cart.yaml
  also:
  - |
    sed -e '/replicas/d' -e "s/value: 10/value: '10'/" cart.yaml | kubectl apply -f -
    kubectl scale deployment cart --replicas=2
  wrong:
  - |
    sed -e '/replicas/d' -e 's/value: 10/value: "10"/' cart.yaml | kubectl apply -f -
  - |
    sed -e '/replicas/d' -e 's/value: 10/value: ten/' cart.yaml | kubectl apply -f -
    kubectl scale deployment cart --replicas=2
  - kubectl create deployment cart --image=httpd:2.4 --replicas=2
  checks:
  - name: ready
    get: deployment/cart
    holds: >-
      rolledOut && object.spec.replicas == 2 &&
      object.spec.template.spec.containers.exists(c, c.image.matches("(^|^docker.io/|library/)httpd:2[.]4([.@-]|$)"))
  - name: limit
    get: deployment/cart
    holds: object.spec.template.spec.containers.exists(c, c.?env.orValue([]).exists(v, v.name == "LIMIT" && v.?value.orValue("") == "10"))
  - name: applied
    get: deployment/cart
    holds: *file
- solution: |
    cat > web.yaml <<END
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: web
    spec:
      replicas: 3
      minReadySeconds: 2
      selector:
        matchLabels:
          app: web
      template:
        metadata:
          labels:
            app: web
        spec:
          containers:
          - name: nginx
            image: nginx:1.28
    END
    kubectl apply -f web.yaml
  wrong:
  - kubectl annotate deployment web minReadySeconds=2
  - |
    kubectl patch deployment web -p '{"spec":{"template":{"spec":{"terminationGracePeriodSeconds":2}}}}'
  - |
    kubectl patch deployment shop -p '{"spec":{"minReadySeconds":2}}'
  # the file does not record the setting
  - |
    kubectl patch deployment web -p '{"spec":{"minReadySeconds":2}}'
  checks:
  - name: waits
    get: deployment/web
    holds: object.spec.minReadySeconds == 2
  - name: applied
    get: deployment/web
    holds: >-
      object.metadata.?annotations[?"kubectl.kubernetes.io/last-applied-configuration"].orValue("")
      .matches("\"minReadySeconds\":2[,}]") ||
      object.metadata.managedFields.exists(m, (m.operation == "Apply" ||
      m.manager in ["kubectl-replace", "kubectl-create"]) &&
      m.fieldsV1[?"f:spec"][?"f:minReadySeconds"].hasValue())
  - name: ready
    get: deployment/web
    holds: *web
