level: beginner
order: 70
minutes: 20
steps:
- before: |
    kubectl apply -f shop.yaml
    kubectl rollout status deployment/shop --timeout=30s
  checks:
  - name: probe
    get: deployment/shop
    holds: >-
      object.spec.template.spec.containers.exists(c,
      c.readinessProbe.exec.command.exists(word, word.contains("/goods")) ||
      c.readinessProbe.httpGet.path.matches("^/?goods([?]|$)") && (c.readinessProbe.httpGet.port == 80 ||
      c.ports.exists(p, p.name == c.readinessProbe.httpGet.port && p.containerPort == 80)))
  - name: ready
    get: deployment/shop
    holds: rolledOut
  solution: |
    kubectl patch deployment shop -p '
    spec:
      template:
        spec:
          containers:
          - name: shop
            readinessProbe:
              httpGet:
                path: /goods
                port: 80
              periodSeconds: 1
    '
    kubectl rollout status deployment/shop --timeout=30s
  also:
  - |
    kubectl patch deployment shop -p '
    spec: {template: {spec: {containers: [{name: shop, readinessProbe: {exec: {command: [cat, /usr/share/nginx/html/goods]}}}]}}}'
  wrong:
  - |
    kubectl patch deployment shop -p '
    spec: {template: {spec: {containers: [{name: shop, readinessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1}}]}}}'
  - |
    kubectl patch deployment shop -p '
    spec: {template: {spec: {containers: [{name: shop, readinessProbe: {httpGet: {path: /goods, port: 8080}, periodSeconds: 1}}]}}}'
- before: |
    kubectl apply -f printer.yaml
    kubectl rollout status deployment/printer --timeout=30s
  checks:
  - name: probe
    get: deployment/printer
    holds: >-
      object.spec.template.spec.containers.exists(c, c.livenessProbe.periodSeconds == 1 && (
      c.livenessProbe.exec.command.exists(word, word.contains("/status")) ||
      c.livenessProbe.httpGet.path.matches("^/?status([?]|$)") && (c.livenessProbe.httpGet.port == 80 ||
      c.ports.exists(p, p.name == c.livenessProbe.httpGet.port && p.containerPort == 80))))
  - name: healed
    run: kubectl exec deployment/printer -- curl -s http://localhost/status
    prints: I print.
  - name: healed
    get: deployment/printer
    holds: rolledOut && pods.all(p, p.status.containerStatuses.exists(c, c.restartCount > 0))
  solution: |
    kubectl patch deployment printer -p '
    spec:
      template:
        spec:
          containers:
          - name: printer
            livenessProbe:
              httpGet:
                path: /status
                port: 80
              periodSeconds: 1
    '
  wrong:
  - |
    kubectl patch deployment printer -p '
    spec: {template: {spec: {containers: [{name: printer, readinessProbe: {httpGet: {path: /status, port: 80}, periodSeconds: 1}}]}}}'
  - |
    kubectl patch deployment printer -p '
    spec: {template: {spec: {containers: [{name: printer, livenessProbe: {httpGet: {path: /, port: 80}, periodSeconds: 1}}]}}}'
- before: kubectl apply -f catalog.yaml
  checks:
  - name: probe
    get: deployment/catalog
    holds: >-
      object.spec.template.spec.containers.exists(c,
      c.livenessProbe.periodSeconds == 1 && c.livenessProbe.failureThreshold == 1 && (
      c.livenessProbe.exec.command.exists(word, word.contains("/books")) ||
      c.livenessProbe.httpGet.path.matches("^/?books([?]|$)") && (c.livenessProbe.httpGet.port == 80 ||
      c.ports.exists(p, p.name == c.livenessProbe.httpGet.port && p.containerPort == 80))))
  - name: books
    run: kubectl exec deployment/catalog -- curl -s http://localhost/books
    prints: 300 books
  - name: startup
    get: deployment/catalog
    holds: rolledOut && object.spec.template.spec.containers.exists(c, has(c.startupProbe))
  solution: |
    kubectl patch deployment catalog -p '
    spec:
      template:
        spec:
          containers:
          - name: catalog
            startupProbe:
              httpGet:
                path: /books
                port: 80
              periodSeconds: 1
              failureThreshold: 30
    '
  wrong:
  - |
    kubectl patch deployment catalog -p '
    spec: {template: {spec: {containers: [{name: catalog, livenessProbe: null}]}}}'
  - |
    kubectl patch deployment catalog -p '
    spec: {template: {spec: {containers: [{name: catalog, startupProbe: {httpGet: {path: /books, port: 80}, periodSeconds: 1, failureThreshold: 1}}]}}}'
  # a fixed delay, not a startup probe
  - |
    kubectl patch deployment catalog -p '
    spec: {template: {spec: {containers: [{name: catalog, livenessProbe: {initialDelaySeconds: 10}}]}}}'
- troubleshoot: true
  before: kubectl apply -f report.yaml
  checks:
  - name: request
    # the request defaults to the limit
    get: deployment/report
    holds: >-
      object.spec.template.spec.containers.exists(c,
      quantity(c.resources.?requests.memory.or(c.resources.?limits.memory).value()) == quantity("512Mi"))
  - name: ready
    get: deployment/report
    holds: rolledOut
  solution: |
    kubectl set resources deployment/report --requests=memory=512Mi
  also:
  - |
    kubectl set resources deployment/report --requests=memory=0.5Gi --limits=memory=1Gi
  - kubectl set resources deployment/report --requests=memory=536870912
  wrong:
  - |
    kubectl set resources deployment/report --requests=memory=0
- # album pods are killed if their limit is below 200Mi, as if they used that much
  before: |
    kubectl apply -f - <<END
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingAdmissionPolicy
    metadata:
      name: album
    spec:
      matchConstraints:
        resourceRules:
        - apiGroups: [""]
          apiVersions: [v1]
          operations: [CREATE]
          resources: [pods]
      matchConditions:
      - name: album
        expression: object.metadata.?labels[?"app"].orValue("") == "album"
      - name: limit
        expression: >-
          object.spec.containers.exists(c, quantity(c.?resources.?limits[?"memory"].orValue("1Ti")).isLessThan(quantity("200Mi")))
      reinvocationPolicy: Never
      mutations:
      - patchType: ApplyConfiguration
        applyConfiguration:
          expression: 'Object{metadata: Object.metadata{annotations: {"simulate.mockube.dev/oom": "1s"}}}'
    ---
    apiVersion: admissionregistration.k8s.io/v1
    kind: MutatingAdmissionPolicyBinding
    metadata:
      name: album
    spec:
      policyName: album
    END
    kubectl apply -f album.yaml
  checks:
  - name: limit
    get: deployment/album
    holds: >-
      object.spec.template.spec.containers.exists(c, !quantity(c.resources.limits.memory).isLessThan(quantity("200Mi")))
  - name: available
    get: deployment/album
    holds: rolledOut && object.status.availableReplicas == object.spec.replicas
  solution: |
    kubectl set resources deployment/album --limits=memory=250Mi
  wrong:
  - |
    kubectl set resources deployment/album --requests=memory=100Mi
  - |
    kubectl patch deployment album -p '
    spec: {template: {spec: {containers: [{name: album, resources: {limits: null}}]}}}'
  - |
    kubectl set resources deployment/album --limits=memory=150Mi
