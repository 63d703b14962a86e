level: intermediate
order: 20
minutes: 20
steps:
- troubleshoot: true
  before: kubectl apply -f claim.yaml -f writer.yaml
  checks:
  - name: bound
    get: pvc/diary
    holds: object.status.phase == "Bound" && !has(object.metadata.deletionTimestamp)
  - name: running
    get: pod/writer
    holds: object.status.phase == "Running"
  - name: mounted
    get: pod/writer
    holds: >-
      object.spec.volumes.exists(v, v.persistentVolumeClaim.claimName == "diary" &&
      object.spec.containers.exists(c, c.volumeMounts.exists(m, m.name == v.name && m.mountPath.matches("^/diary/?$"))))
  wrong:
  # the pod runs, but the diary is lost with it
  - |
    kubectl delete pod writer --now
    kubectl run writer --image=busybox:1.36 -- sleep infinity
  solution: |
    cat > claim.yaml <<'CLAIM'
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: diary
    spec:
      accessModes: [ReadWriteOnce]
      storageClassName: standard
      resources:
        requests:
          storage: 1Gi
    CLAIM
    kubectl apply -f claim.yaml || kubectl replace --force -f claim.yaml
- solution: |
    kubectl exec writer -- sh -c 'echo hello > /diary/today'
    PV=$(kubectl get pvc diary -o jsonpath={.spec.volumeName})
    kubectl patch pv $PV -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
  checks:
  - name: written
    run: kubectl exec writer -- cat /diary/today | grep -q hello && echo found
    prints: found
    quiet: true
  - name: retained
    get: pv
    holds: object.items.exists(v, v.status.phase == "Bound" && v.spec.claimRef.name == "diary" && v.spec.persistentVolumeReclaimPolicy == "Retain")
  - name: mounted
    get: pod/writer
    holds: &mounted >-
      object.spec.volumes.exists(v, v.persistentVolumeClaim.claimName == "diary" &&
      object.spec.containers.exists(c, c.volumeMounts.exists(m, m.name == v.name && m.mountPath.matches("^/diary/?$"))))
  wrong:
  # retains an empty volume
  - kubectl patch pv $(kubectl get pvc diary -o jsonpath={.spec.volumeName}) -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
  # writes outside the volume
  - |
    kubectl exec writer -- sh -c 'echo hello > /today'
    kubectl patch pv $(kubectl get pvc diary -o jsonpath={.spec.volumeName}) -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
- solution: |
    kubectl delete pod writer --now
    kubectl delete pvc diary
  also:
  # the claim is deleted as soon as no pod uses it
  - |
    kubectl delete pvc diary --wait=false
    kubectl delete pod writer --now
  show: pvc/diary
  checks:
  - name: released
    get: pv
    holds: >-
      object.items.exists(v, v.status.phase == "Released" && v.spec.claimRef.name == "diary" &&
      v.spec.persistentVolumeReclaimPolicy == "Retain" && !has(v.metadata.deletionTimestamp))
  - name: deleted
    get: pods,pvc
    holds: object.items.all(o, !(o.metadata.name in ["writer", "diary"]))
  wrong:
  # a claim that a pod uses is only marked for deletion
  - kubectl delete pvc diary --wait=false
  # the data is deleted too
  - |
    kubectl delete pod writer --now
    kubectl delete pvc diary
    kubectl delete pv --all
- solution: |
    kubectl delete pod/writer pvc/diary --now --ignore-not-found
    PV=$(kubectl get pv -o jsonpath='{.items[?(@.spec.persistentVolumeReclaimPolicy=="Retain")].metadata.name}')
    kubectl patch pv $PV --type=json -p '[{"op":"remove","path":"/spec/claimRef"}]'
    kubectl apply -f writer.yaml -f - <<CLAIM
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: diary
    spec:
      accessModes: [ReadWriteOnce]
      storageClassName: $(kubectl get pv $PV -o jsonpath={.spec.storageClassName})
      volumeName: $PV
      resources:
        requests:
          storage: 1Gi
    CLAIM
  partial:
  - kubectl apply -f claim.yaml -f writer.yaml
  also:
  # a claim binds to a matching available volume before a new one is provisioned
  - |
    PV=$(kubectl get pv -o jsonpath='{.items[0].metadata.name}')
    kubectl patch pv $PV -p '{"spec":{"claimRef":null}}'
    kubectl apply -f claim.yaml -f writer.yaml
  # the volume can stay reserved for a claim with this name
  - |
    PV=$(kubectl get pv -o jsonpath='{.items[0].metadata.name}')
    kubectl patch pv $PV -p '{"spec":{"claimRef":{"uid":null,"resourceVersion":null}}}'
    kubectl apply -f claim.yaml -f writer.yaml
    kubectl wait --for=condition=Ready pod/writer --timeout=20s
    kubectl exec writer -- sh -c 'echo a second entry >> /diary/today'
  checks:
  - name: same
    # a new volume has the UID of its claim in its name
    get: pvc/diary
    holds: object.status.phase == "Bound" && object.spec.volumeName != "pvc-" + object.metadata.uid
  - name: rescued
    run: kubectl exec writer -- cat /diary/today | grep -q hello && echo found
    prints: found
    quiet: true
  - name: same
    get: pv
    holds: >-
      object.items.exists(v, v.metadata.uid in before && v.status.phase == "Bound" && v.spec.claimRef.name == "diary" &&
      !has(v.metadata.deletionTimestamp))
  - name: mounted
    get: pod/writer
    holds: *mounted
  wrong:
  # a new volume, with the entry retyped
  - |
    kubectl apply -f claim.yaml -f writer.yaml
    kubectl wait --for=condition=Ready pod/writer --timeout=20s
    kubectl exec writer -- sh -c 'echo hello > /diary/today'
