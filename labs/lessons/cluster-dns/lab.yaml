level: intermediate
order: 90
minutes: 20
steps:
- troubleshoot: true
  before: |
    kubectl apply -f shop.yaml -f client.yaml
    kubectl wait --for=condition=Available deployment --all --timeout=20s
    kubectl wait --for=condition=Ready pod/tools --timeout=20s
  solution: |
    kubectl patch deployment client -p '{"spec":{"template":{"spec":{"dnsPolicy":"ClusterFirst"}}}}'
    kubectl rollout status deployment/client --timeout=20s
  also:
  - |
    kubectl patch deployment client -p '{"spec":{"template":{"spec":{"dnsPolicy":"None","dnsConfig":{
      "nameservers":["10.96.0.10"],"searches":["default.svc.cluster.local"]}}}}}'
    kubectl rollout status deployment/client --timeout=20s
  wrong:
  # resolves only this name, and breaks when the Service's address changes
  - |
    IP=$(kubectl get service shop -o jsonpath={.spec.clusterIP})
    kubectl patch deployment client -p '{"spec":{"template":{"spec":{"hostAliases":[{"ip":"'$IP'","hostnames":["shop"]}]}}}}'
    kubectl rollout status deployment/client --timeout=20s
  checks:
  - name: server
    run: kubectl exec deploy/client -- grep -c 'nameserver 10.96.0.10' /etc/resolv.conf
    prints: 1
    quiet: true
  - name: found
    run: kubectl exec deploy/client -- wget -T 1 -qO- http://shop | grep -c '<h1>Welcome'
    prints: 1
    quiet: true
  - name: server
    get: deployment/client
    holds: >-
      rolledOut && (object.spec.template.spec.dnsPolicy.startsWith("ClusterFirst") ||
      "10.96.0.10" in object.spec.template.spec.dnsConfig.nameservers)
- troubleshoot: true
  before: kubectl apply -f coredns.yaml
  solution: |
    kubectl apply -f - <<'COREDNS'
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: coredns, namespace: kube-system}
    data:
      Corefile: |
        cluster.local:53 in-addr.arpa:53 ip6.arpa:53 {
            errors
            kubernetes cluster.local in-addr.arpa ip6.arpa {
                pods insecure
                ttl 5
            }
            loadbalance
        }
    COREDNS
  also:
  # one block for all names
  - |
    kubectl patch configmap coredns -n kube-system -p '{"data":{"Corefile":".:53 {\n errors\n kubernetes cluster.local in-addr.arpa ip6.arpa\n cache 30\n}\n"}}'
  wrong:
  # the two lines agree, but pods look up a different domain
  - |
    kubectl get configmap coredns -n kube-system -o yaml | sed 's/cluster.local:53/shop.local:53/' | kubectl apply -f -
  # hard-codes one name
  - |
    IP=$(kubectl get service shop -o jsonpath={.spec.clusterIP})
    kubectl patch configmap coredns -n kube-system -p '{"data":{"Corefile":"cluster.local:53 {\n hosts {\n '$IP' shop.default.svc.cluster.local\n }\n}\n"}}'
  show: pod/tools
  checks:
  - name: found
    run: &services |
      kubectl exec tools -- sh -ec 'for name in shop.default kubernetes.default kube-dns.kube-system; do
        nslookup $name.svc.cluster.local; done' > /dev/null && echo found
    prints: found
    quiet: true
- solution: |
    kubectl apply -f - <<'COREDNS'
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: coredns, namespace: kube-system}
    data:
      Corefile: |
        cluster.local:53 in-addr.arpa:53 ip6.arpa:53 {
            errors
            kubernetes cluster.local in-addr.arpa ip6.arpa {
                pods insecure
                ttl 5
            }
            loadbalance
        }
        office.example:53 {
            errors
            hosts {
                192.0.2.7 db.office.example
            }
        }
    COREDNS
  wrong:
  # this block only receives queries for cluster.local
  - |
    kubectl patch configmap coredns -n kube-system -p '{"data":{"Corefile":"cluster.local:53 {\n hosts {\n 192.0.2.7 db.office.example\n fallthrough\n }\n kubernetes cluster.local\n}\n"}}'
  # cluster names no longer resolve
  - |
    kubectl patch configmap coredns -n kube-system -p '{"data":{"Corefile":"office.example:53 {\n hosts {\n 192.0.2.7 db.office.example\n }\n}\n"}}'
  show: pod/tools
  checks:
  - name: office
    run: kubectl exec tools -- nslookup db.office.example | awk '/^Address/ && !/:53$/ { print $2 }' | sort -u
    prints: 192.0.2.7
  - name: cluster
    run: *services
    prints: found
    quiet: true
- solution: |
    kubectl delete service db --ignore-not-found
    kubectl create service externalname db --external-name=db.office.example
  partial:
  - kubectl create service externalname db --external-name=office.example
  wrong:
  - kubectl create service externalname db --external-name=192.0.2.7
  - kubectl create service clusterip db --tcp=80
  checks:
  - name: service
    get: service/db
    holds: object.spec.type == "ExternalName"
  - name: found
    run: kubectl exec tools -- nslookup db.default.svc.cluster.local | awk '/^Address/ && !/:53$/ { print $2 }' | sort -u
    prints: 192.0.2.7
  - name: found
    get: service/db
    holds: object.spec.externalName in ["db.office.example", "db.office.example."]
