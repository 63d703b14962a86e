apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: db
spec:
  # the pods that this policy protects
  podSelector:
    matchLabels:
      app: database
  policyTypes: [Ingress]
  # which pods may connect to them: none yet
  ingress: []
