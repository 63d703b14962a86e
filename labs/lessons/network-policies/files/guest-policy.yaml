apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: guest
spec:
  podSelector:
    matchLabels:
      app: guest
  policyTypes: [Egress]
  # to whom these pods may connect
  egress:
  - to:
    - podSelector:
        matchLabels:
          app: shop
