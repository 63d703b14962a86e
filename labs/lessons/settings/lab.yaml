level: beginner
order: 50
minutes: 15
steps:
- before: |
    kubectl apply -f shop.yaml
    kubectl rollout status deployment/shop --timeout=30s
  checks:
  - name: configmap
    get: configmap/settings
    holds: object.data.COLOR == "green"
  - name: reference
    get: deployment/shop
    holds: &reference >-
      object.spec.template.spec.containers.exists(c,
      c.?env.orValue([]).exists(e, e.name == "COLOR" && e.?valueFrom.?configMapKeyRef.?name.orValue("") == "settings") ||
      c.?envFrom.orValue([]).exists(e, e.?configMapRef.?name.orValue("") == "settings"))
  - name: green
    run: kubectl exec deployment/shop -- printenv COLOR
    prints: green
  solution: |
    kubectl create configmap settings --from-literal=COLOR=green
    kubectl set env deployment/shop --from=configmap/settings
  also:
  - |
    kubectl create configmap settings --from-literal=COLOR=green --from-literal=SIZE=small
    kubectl patch deployment shop -p '{"spec":{"template":{"spec":{"containers":[{"name":"shop","envFrom":[{"configMapRef":{"name":"settings"}}]}]}}}}'
  wrong:
  - |
    kubectl create configmap settings --from-literal=COLOR=green
    kubectl set env deployment/shop COLOR=green
- checks:
  - name: configmap
    get: configmap/settings
    holds: object.data.COLOR == "blue"
  - name: reference
    get: deployment/shop
    holds: *reference
  - name: blue
    run: kubectl exec deployment/shop -- printenv COLOR
    prints: blue
  solution: |
    kubectl patch configmap settings -p '{"data":{"COLOR":"blue"}}'
    kubectl rollout restart deployment/shop
  also:
  - |
    kubectl patch configmap settings -p '{"data":{"COLOR":"blue"}}'
    kubectl delete pods -l app=shop
  wrong:
  - |
    kubectl patch configmap settings -p '{"data":{"COLOR":"blue"}}'
  - |
    kubectl patch configmap settings -p '{"data":{"COLOR":"blue"}}'
    kubectl set env deployment/shop COLOR=blue
- before: |
    kubectl apply -f page.yaml
    kubectl rollout status deployment/page --timeout=30s
  checks:
  - name: page
    run: kubectl exec deployment/page -- curl -s http://localhost
    prints: Open from 9 to 6.
  solution: |
    kubectl patch configmap page -p '{"data":{"index.html":"Open from 9 to 6.\n"}}'
  also:
  - |
    echo 'Open from 9 to 6.' > index.html
    kubectl delete configmap page
    kubectl create configmap page --from-file=index.html
  wrong:
  - |
    kubectl patch configmap page -p '{"data":{"page":"Open from 9 to 6."}}'
  - |
    kubectl exec deployment/page -- sh -c 'echo "Open from 9 to 6." > /usr/share/nginx/html/index.html'
- before: kubectl apply -f db.yaml
  checks:
  - name: ready
    get: deployment/db
    holds: object.status.readyReplicas == 1
  - name: secret
    get: secret/login
    holds: size(object.data.password) > 0
  solution: |
    kubectl create secret generic login --from-literal=password=sunflower
  wrong:
  - |
    kubectl create configmap login --from-literal=password=sunflower
  - |
    kubectl create secret generic login --from-literal=login=sunflower
- before: kubectl create secret generic archive --from-literal=password=moonlight
  checks:
  - name: password
    run: cat password.txt
    prints: moonlight
  solution: |
    kubectl get secret archive -o jsonpath='{.data.password}' | base64 --decode > password.txt
  wrong:
  - |
    kubectl get secret archive -o jsonpath='{.data.password}' > password.txt
