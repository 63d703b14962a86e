level: beginner
order: 60
minutes: 20
steps:
- before: |
    kubectl apply -f web.yaml -f tools.yaml
    kubectl wait --for=condition=Ready pod/tools --timeout=30s
    kubectl rollout status deployment/web --timeout=30s
  checks:
  - name: answers
    run: kubectl exec tools -- sh -c 'wget -qO- http://$NODE:30080' | grep -c '<h1>Welcome to nginx'
    prints: 1
    quiet: true
  - name: service
    get: service/web
    holds: >-
      object.spec.type == "NodePort" && backend == "Deployment/web" &&
      object.spec.ports.exists(p, p.protocol == "TCP" && p.port == 80 && p.nodePort == 30080)
  solution: |
    kubectl patch service web -p '{"spec":{"type":"NodePort","ports":[{"port":80,"nodePort":30080}]}}'
  also:
  - |
    kubectl delete service web
    kubectl create service nodeport web --tcp=80 --node-port=30080
  wrong:
  - |
    kubectl patch service web -p '{"spec":{"type":"NodePort"}}'
  - |
    kubectl delete service web
    kubectl expose deployment web --type=NodePort --port=30080 --target-port=80
- checks:
  - name: type
    get: service/front
    holds: object.spec.type == "LoadBalancer"
  - name: address
    get: service/front
    holds: object.status.loadBalancer.ingress.exists(i, i.ip == "192.0.2.1")
  - name: answers
    run: kubectl exec tools -- wget -qO- http://192.0.2.1 | grep -c '<h1>Welcome to nginx'
    prints: 1
    quiet: true
  - name: answers
    get: service/front
    holds: backend == "Deployment/web" && routes.exists(r, r.protocol == "TCP" && r.port == 80 && r.targetPort == 80)
  solution: |
    kubectl delete service front --ignore-not-found
    kubectl expose deployment web --name=front --type=LoadBalancer --port=80
    kubectl patch service front --subresource=status --type=merge -p '{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}'
  partial:
  - kubectl expose deployment web --name=front --port=80
  wrong:
  - |
    kubectl create service loadbalancer front --tcp=80
    kubectl patch service front --subresource=status --type=merge -p '{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}'
  - |
    kubectl expose deployment web --name=front --external-ip=192.0.2.1 --port=80
- before: |
    kubectl apply -f cart.yaml
    kubectl rollout status deployment/cart --timeout=30s
  show: ingress/shop
  checks:
  - name: cart
    get: ingresses,services
    holds: >-
      object.items.exists(i, i.kind == "Ingress" && i.metadata.name == "shop" &&
      cel.bind(paths, i.spec.?rules.orValue([]).filter(r, !has(r.host) && has(r.http)).map(r, r.http.paths).flatten(),
      paths.exists(p, p.path in ["/cart", "/cart/"] && p.pathType != "Exact") &&
      paths.filter(p, p.?path.orValue("/").matches("^/cart(/|$)")).map(p, p.backend)
      .all(b, b.service.name == "cart" && object.items.exists(s,
      s.kind == "Service" && s.metadata.name == "cart" && s.spec.ports.exists(p, p.port == 80 &&
      (b.service.port.number == 80 || b.service.port.name == p.name))))))
  - name: web
    # the default backend gets the requests that no path matches
    get: ingresses,services
    holds: >-
      object.items.exists(i, i.kind == "Ingress" && i.metadata.name == "shop" &&
      cel.bind(paths, i.spec.?rules.orValue([]).filter(r, !has(r.host) && has(r.http)).map(r, r.http.paths).flatten(),
      (paths.filter(p, !p.?path.orValue("/").matches("^/cart(/|$)")).map(p, p.backend) +
      (paths.exists(p, p.?path.orValue("/") == "/" && p.pathType != "Exact") ? [] : [i.spec.defaultBackend]))
      .all(b, b.service.name == "web" && object.items.exists(s,
      s.kind == "Service" && s.metadata.name == "web" && s.spec.ports.exists(p, p.port == 80 &&
      (b.service.port.number == 80 || b.service.port.name == p.name))))))
  solution: |
    kubectl delete ingress shop --ignore-not-found
    kubectl create ingress shop --rule='/cart*=cart:80' --rule='/*=web:80'
  partial:
  - kubectl create ingress shop --rule='/*=web:80'
  also:
  - |
    kubectl create ingress shop --default-backend=web:80 --rule='/cart*=cart:80'
  wrong:
  - |
    kubectl create ingress shop --rule='/cart=cart:80' --rule='/=web:80'
  - |
    kubectl create ingress shop --rule='/cart*=cart:80' --rule='/web*=web:80'
  - kubectl create ingress shop --rule='/cart*=cart:80' --rule='/cart/pay=web:80' --rule='/*=web:80'
- checks:
  - name: headless
    get: service/each
    holds: object.spec.clusterIP == "None"
  - name: pods
    get: service/each
    holds: backend == "Deployment/web" && pods.size() == 2
  solution: |
    kubectl delete service each --ignore-not-found
    kubectl expose deployment web --name=each --cluster-ip=None --port=80
  partial:
  - kubectl expose deployment web --name=each --port=80
  also:
  - |
    kubectl create service clusterip each --clusterip=None
    kubectl set selector service each app=web
  wrong:
  - |
    kubectl create service clusterip each --clusterip=None
  - |
    kubectl expose deployment web --name=each --port=80
- before: |
    kubectl apply -f stock.yaml
    kubectl rollout status -n warehouse deployment/stock --timeout=30s
  checks:
  - name: type
    get: service/stock
    holds: object.spec.type == "ExternalName"
  - name: answers
    run: kubectl exec tools -- wget -qO- http://stock
    prints: 12 apples
  - name: answers
    get: service/stock
    holds: object.spec.externalName.matches("^stock[.]warehouse[.]svc[.]cluster[.]local[.]?$")
  solution: |
    kubectl delete service stock --ignore-not-found
    kubectl create service externalname stock --external-name=stock.warehouse.svc.cluster.local
  partial:
  - kubectl create service externalname stock --external-name=stock.warehouse
  also:
  - |
    kubectl create service externalname stock --external-name=example.com
    kubectl patch service stock -p '{"spec":{"externalName":"stock.warehouse.svc.cluster.local."}}'
  wrong:
  - |
    kubectl create service externalname stock --external-name=stock.warehouse
  - |
    kubectl create service clusterip stock --tcp=80
