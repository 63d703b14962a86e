level: intermediate
order: 70
minutes: 20
steps:
- before: |
    kubectl apply -f programs.yaml
    kubectl rollout status deployment/db --timeout=20s
    kubectl wait --for=condition=Ready pod/shop pod/guest --timeout=20s
  solution: |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: db}
    spec:
      podSelector:
        matchLabels: {app: db}
      policyTypes: [Ingress]
    POLICY
  wrong:
  # isolates every pod in the namespace
  - |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: db}
    spec: {podSelector: {}}
    POLICY
  # without the Service, the name does not resolve, but the pod is still reachable
  - kubectl delete service db
  checks:
  - name: closed
    run: kubectl exec guest -- wget -T 1 -qO- http://db 2>&1 | grep -c 'timed out'
    prints: 1
    quiet: true
  - name: others
    run: kubectl exec guest -- wget -T 1 -qO- http://shop | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: isolated
    get: deployment/db
    holds: rolledOut && ingress.size() == 0
  - name: others
    get: pod/shop
    holds: ingress.exists(from, from.namespace == "other" && from.port == 80)
- solution: |
    kubectl patch networkpolicy db -p '{"spec":{"ingress":[{"from":[{"podSelector":{"matchLabels":{"app":"shop"}}}]}]}}'
  also:
  # a second policy: policies are additive
  - |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: shop-to-db}
    spec:
      podSelector: {matchLabels: {app: db}}
      ingress:
      - from:
        - podSelector: {matchExpressions: [{key: app, operator: In, values: [shop]}]}
        ports: [{port: 80}]
    POLICY
  wrong:
  - kubectl patch networkpolicy db -p '{"spec":{"ingress":[{}]}}'
  - kubectl patch networkpolicy db -p '{"spec":{"ingress":[{"from":[{"podSelector":{}}]}]}}'
  # keeps the entry from the example
  - |
    kubectl patch networkpolicy db -p '{"spec":{"ingress":[{"from":[
      {"podSelector":{"matchLabels":{"app":"friend"}}},{"podSelector":{"matchLabels":{"app":"shop"}}}]}]}}'
  # a shop in any namespace
  - kubectl patch networkpolicy db -p '{"spec":{"ingress":[{"from":[{"namespaceSelector":{},"podSelector":{"matchLabels":{"app":"shop"}}}]}]}}'
  checks:
  - name: shop
    run: kubectl exec shop -- wget -T 1 -qO- http://db | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: closed
    run: kubectl exec guest -- wget -T 1 -qO- http://db 2>&1 | grep -c 'timed out'
    prints: 1
    quiet: true
  - name: only
    get: deployment/db
    quiet: true
    holds: ingress.all(from, from.namespace == "default" && from.labels.app == "shop")
- before: |
    kubectl apply -f office.yaml
    kubectl wait --for=condition=Ready pod --all -n office --timeout=20s
  solution: |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: db}
    spec:
      podSelector:
        matchLabels: {app: db}
      policyTypes: [Ingress]
      ingress:
      - from:
        - podSelector:
            matchLabels: {app: shop}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: office}
          podSelector:
            matchLabels: {app: monitor}
    POLICY
  wrong:
  # two entries instead of one: every pod in office, and any local monitor
  - |
    kubectl patch networkpolicy db --type=json -p '[{"op":"add","path":"/spec/ingress/-","value":{"from":[
      {"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"office"}}},{"podSelector":{"matchLabels":{"app":"monitor"}}}]}}]'
  # allows the monitor, but blocks the shop
  - |
    kubectl patch networkpolicy db -p '{"spec":{"ingress":[{"from":[
      {"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"office"}},"podSelector":{"matchLabels":{"app":"monitor"}}}]}]}}'
  checks:
  - name: monitor
    run: kubectl exec -n office monitor -- wget -T 1 -qO- http://db.default | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: closed
    run: kubectl exec -n office visitor -- wget -T 1 -qO- http://db.default 2>&1 | grep -c 'timed out'
    prints: 1
    quiet: true
  - name: shop
    run: kubectl exec shop -- wget -T 1 -qO- http://db | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: only
    get: deployment/db
    quiet: true
    holds: &clients >-
      ingress.all(from, from.namespace == "default" && from.labels.app == "shop" ||
      from.namespace == "office" && from.labels.app == "monitor")
- before: kubectl apply -f guest-policy.yaml
  solution: |
    kubectl apply -f - <<'POLICY'
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata: {name: guest}
    spec:
      podSelector:
        matchLabels: {app: guest}
      policyTypes: [Egress]
      egress:
      - to:
        - podSelector:
            matchLabels: {app: shop}
      - to:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: kube-system}
          podSelector:
            matchLabels: {k8s-app: kube-dns}
        ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    POLICY
  also:
  - |
    kubectl patch networkpolicy guest --type=json -p '[{"op":"add","path":"/spec/egress/-","value":{"ports":[{"port":53,"protocol":"UDP"}]}}]'
  wrong:
  - kubectl delete networkpolicy guest
  # the protocol defaults to TCP
  - |
    kubectl patch networkpolicy guest --type=json -p '[{"op":"add","path":"/spec/egress/-","value":{"ports":[{"port":53}]}}]'
  # every UDP port, anywhere
  - kubectl patch networkpolicy guest --type=json -p '[{"op":"add","path":"/spec/egress/-","value":{"ports":[{"protocol":"UDP"}]}}]'
  checks:
  - name: shop
    run: kubectl exec guest -- wget -T 1 -qO- http://shop | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: closed
    run: kubectl exec guest -- wget -T 1 -qO- http://monitor.office 2>&1 | grep -c 'timed out'
    prints: 1
    quiet: true
  - name: only
    get: pod/guest
    quiet: true
    holds: >-
      egress.all(to, to.namespace == "default" && to.labels.app == "shop" || to.port == 53 ||
      to.address == "10.96.0.10" ||
      to.namespace == "kube-system" && to.labels["k8s-app"] == "kube-dns")
  - name: shop
    # the name must come from DNS, not from /etc/hosts
    get: pod/guest
    holds: egress.exists(to, to.namespace != "default" && to.port == 53 && to.protocol == "UDP")
  - name: database
    get: deployment/db
    holds: *clients
