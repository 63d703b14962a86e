apiVersion: v1
kind: ConfigMap
metadata:
  name: coredns
  namespace: kube-system
data:
  Corefile: |
    cluster.local:53 in-addr.arpa:53 ip6.arpa:53 {
        errors
        kubernetes shop.local in-addr.arpa ip6.arpa {
            pods insecure
            ttl 5
        }
        loadbalance
    }
