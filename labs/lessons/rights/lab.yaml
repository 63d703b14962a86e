level: intermediate
order: 60
minutes: 20
steps:
- before: |
    kubectl apply -f reporter.yaml
    kubectl rollout status deployment/reporter --timeout=20s
  solution: |
    kubectl create serviceaccount reporter
    kubectl set serviceaccount deployment reporter reporter
  also:
  - |
    kubectl create serviceaccount reporter
    kubectl patch deployment reporter -p '{"spec":{"template":{"spec":{"serviceAccountName":"reporter"}}}}'
    kubectl delete pods -l app=reporter --wait=false
  wrong:
  # the Deployment names an account that does not exist, so there is no pod
  - kubectl set serviceaccount deployment reporter reporter
  # a second workload uses the account, but the original is unchanged
  - |
    kubectl create serviceaccount reporter
    kubectl run reporter --image=nginx:1.27 --labels=app=reporter --overrides='{"spec":{"serviceAccountName":"reporter"}}'
  checks:
  - name: account
    get: serviceaccount/reporter
    holds: object.metadata.name == "reporter"
  - name: pod
    get: deployment/reporter
    holds: >-
      rolledOut && object.spec.template.spec.serviceAccountName == "reporter" &&
      pods.all(p, p.spec.volumes.exists(v, v.name.startsWith("kube-api-access-")))
  - name: stray
    # `kubectl exec deploy/reporter` picks any pod with this label
    get: pods -l app=reporter
    quiet: true
    holds: object.items.all(p, has(p.metadata.ownerReferences))
- solution: |
    kubectl delete role/pod-reader rolebinding/reporter-reads --ignore-not-found
    kubectl create role pod-reader --verb=get,list --resource=pods
    kubectl create rolebinding reporter-reads --role=pod-reader --serviceaccount=default:reporter
  partial:
  - kubectl create role pod-reader --verb=get --resource=pods
  also:
  # a ClusterRole bound in only one namespace
  - |
    kubectl create clusterrole lister --verb=list,get --resource=pods
    kubectl create rolebinding lister --clusterrole=lister --user=system:serviceaccount:default:reporter
  - |
    kubectl create role pod-reader --verb=get,list --resource=pods
    kubectl create rolebinding first-try --role=pod-reader --user=reporter
    kubectl create rolebinding reporter-reads --role=pod-reader --serviceaccount=default:reporter
  wrong:
  - kubectl create rolebinding reporter-reads --clusterrole=view --serviceaccount=default:reporter
  # grants the permission to every service account
  - |
    kubectl create role pod-reader --verb=get,list --resource=pods
    kubectl create rolebinding reporter-reads --role=pod-reader --group=system:serviceaccounts
  - |
    kubectl create role pod-reader --verb=get,list,watch --resource=pods
    kubectl create rolebinding reporter-reads --role=pod-reader --serviceaccount=default:reporter
  checks:
  - name: lists
    run: kubectl exec deploy/reporter -- sh /report/pods | grep -c PodList
    prints: 1
    quiet: true
  - name: least
    # a first attempt may have used the right name with the wrong kind of subject or namespace
    get: namespace/default
    holds: >-
      permissions.all(p, p.subject.matches("(^|:)reporter$") && p.namespace == "default" &&
      sets.contains(["get pods", "list pods"], p.actions))
  - name: lists
    get: serviceaccount/reporter
    holds: >-
      ["get pods", "list pods"].all(action, permissions.exists(p,
      p.subject == "system:serviceaccount:default:reporter" && p.namespace in ["default", "*"] && action in p.actions))
  - name: lists
    get: deployment/reporter
    holds: rolledOut && object.spec.template.spec.serviceAccountName == "reporter"
- before: kubectl create namespace test
  solution: kubectl create rolebinding jane-edits --clusterrole=edit --user=jane -n test
  also:
  - |
    kubectl create rolebinding first-try --clusterrole=edit --user=Jane -n test
    kubectl create rolebinding jane-edits --clusterrole=edit --user=jane -n test
  wrong:
  # user names are case-sensitive
  - kubectl create rolebinding jane-edits --clusterrole=edit --user=Jane -n test
  - kubectl create clusterrolebinding jane-edits --clusterrole=edit --user=jane
  - kubectl create rolebinding jane-edits --clusterrole=admin --user=jane -n test
  # every authenticated user
  - kubectl create rolebinding all-edit --clusterrole=edit --group=system:authenticated -n test
  - kubectl create rolebinding jane-edits --clusterrole=edit --user=jane --user=john -n test
  checks:
  - name: may
    get: namespace/test
    holds: >-
      permissions.exists(p, p.subject == "jane" && p.namespace in ["test", "*"] &&
      p.role in ["ClusterRole/edit", "ClusterRole/admin"])
  - name: least
    get: namespace/test
    holds: >-
      permissions.all(p, p.subject.matches("(^|:)reporter$")
      ? p.namespace == "default" && sets.contains(["get pods", "list pods"], p.actions)
      : p.subject.matches("(?i)(^|:)jane$") && p.namespace == "test" &&
      (p.role in ["ClusterRole/edit", "ClusterRole/view"] ||
      permissions.exists(edit, edit.role == "ClusterRole/edit" && sets.contains(edit.actions, p.actions))))
- solution: |
    kubectl delete clusterrole/node-reader clusterrolebinding/reporter-reads-nodes --ignore-not-found
    kubectl create clusterrole node-reader --verb=get,list --resource=nodes
    kubectl create clusterrolebinding reporter-reads-nodes --clusterrole=node-reader --serviceaccount=default:reporter
  partial:
  - kubectl create clusterrole node-reader --verb=get --resource=nodes
  wrong:
  - |
    kubectl create role node-reader --verb=get,list --resource=nodes
    kubectl create rolebinding reporter-reads-nodes --role=node-reader --serviceaccount=default:reporter
  - kubectl create clusterrolebinding reporter-reads-nodes --clusterrole=cluster-admin --serviceaccount=default:reporter
  - |
    kubectl create clusterrole node-reader --verb=get,list --resource=nodes,namespaces
    kubectl create clusterrolebinding reporter-reads-nodes --clusterrole=node-reader --serviceaccount=default:reporter
  show: deployment/reporter
  checks:
  - name: may
    get: serviceaccount/reporter
    holds: >-
      ["get nodes", "list nodes"].all(action, permissions.exists(p,
      p.subject == "system:serviceaccount:default:reporter" && p.namespace == "*" && action in p.actions))
  - name: least
    get: namespace/default
    holds: >-
      permissions.all(p, p.subject.matches("(^|:)reporter$")
      ? sets.contains(["get nodes", "list nodes"] + (p.namespace == "default" ? ["get pods", "list pods"] : []),
      p.actions)
      : p.subject.matches("(?i)(^|:)jane$") && p.namespace == "test" &&
      (p.role in ["ClusterRole/edit", "ClusterRole/view"] ||
      permissions.exists(edit, edit.role == "ClusterRole/edit" && sets.contains(edit.actions, p.actions))))
  - name: pods
    get: serviceaccount/reporter
    holds: >-
      ["get pods", "list pods"].all(action, permissions.exists(p,
      p.subject == "system:serviceaccount:default:reporter" && p.namespace in ["default", "*"] && action in p.actions))
