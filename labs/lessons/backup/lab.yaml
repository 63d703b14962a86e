level: intermediate
order: 100
minutes: 20
steps:
- before: |
    kubectl apply -f cluster/definitions.yaml
    kubectl wait --for=condition=Established crd --all --timeout=20s
    kubectl apply -f cluster/classes.yaml -f db.yaml
    kubectl rollout status statefulset/db --timeout=30s
    kubectl exec db-0 -- redis-cli set order shoes
  solution: |
    kubectl delete volumesnapshot monday --ignore-not-found
    kubectl apply -f - <<'SNAPSHOT'
    apiVersion: snapshot.storage.k8s.io/v1
    kind: VolumeSnapshot
    metadata: {name: monday}
    spec:
      volumeSnapshotClassName: backup
      source: {persistentVolumeClaimName: data-db-0}
    SNAPSHOT
  partial:
  - kubectl apply -f snapshot.yaml
  wrong:
  # the pod's name instead of the claim's
  - sed 's/CLAIM/db-0/' snapshot.yaml | kubectl apply -f -
  checks:
  - name: snapshot
    get: volumesnapshot/monday
    holds: >-
      object.spec.source.persistentVolumeClaimName == "data-db-0" && object.status.readyToUse &&
      has(object.status.boundVolumeSnapshotContentName)
  - name: database
    run: kubectl exec db-0 -- redis-cli get order
    prints: shoes
  - name: database
    get: statefulset/db
    holds: rolledOut
- solution: |
    kubectl delete pod/copy pvc/copy --ignore-not-found
    kubectl apply -f copy.yaml -f - <<'CLAIM'
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: copy}
    spec:
      storageClassName: disk
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 1Gi}
      dataSource:
        apiGroup: snapshot.storage.k8s.io
        kind: VolumeSnapshot
        name: monday
    CLAIM
    kubectl wait --for=condition=Ready pod/copy --timeout=20s
  partial:
  - kubectl apply -f claim.yaml -f copy.yaml
  also:
  # a later change to the database does not reach the snapshot
  - |
    kubectl exec db-0 -- redis-cli set order boots
    echo '  dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: monday}' |
      cat claim.yaml - | kubectl apply -f - -f copy.yaml
  wrong:
  # an empty volume, with the order written by hand
  - |
    kubectl apply -f claim.yaml -f copy.yaml
    kubectl wait --for=condition=Ready pod/copy --timeout=20s
    kubectl exec copy -- redis-cli set order shoes
  checks:
  - name: claim
    get: pvc/copy
    holds: object.spec.dataSource.kind == "VolumeSnapshot" && object.spec.dataSource.name == "monday"
  - name: order
    run: kubectl exec copy -- redis-cli get order
    prints: shoes
  - name: mounted
    get: pod/copy
    holds: >-
      object.spec.volumes.exists(v, v.persistentVolumeClaim.claimName == "copy" &&
      object.spec.containers.exists(c, c.volumeMounts.exists(m, m.name == v.name && m.mountPath.matches("^/data/?$"))))
  - name: database
    get: statefulset/db
    holds: rolledOut
- before: kubectl exec db-0 -- redis-cli flushall
  solution: |
    kubectl scale statefulset db --replicas=0
    kubectl delete pvc data-db-0
    kubectl apply -f - <<'CLAIM'
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: data-db-0}
    spec:
      storageClassName: disk
      accessModes: [ReadWriteOnce]
      resources:
        requests: {storage: 1Gi}
      dataSource:
        apiGroup: snapshot.storage.k8s.io
        kind: VolumeSnapshot
        name: monday
    CLAIM
    kubectl scale statefulset db --replicas=1
  also:
  # recreates the whole StatefulSet
  - |
    kubectl delete statefulset db
    kubectl delete pvc data-db-0
    sed 's/name: copy/name: data-db-0/' claim.yaml > restored.yaml
    echo '  dataSourceRef: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: monday}' >> restored.yaml
    kubectl apply -f restored.yaml -f db.yaml
  wrong:
  # the StatefulSet creates a new, empty claim
  - |
    kubectl scale statefulset db --replicas=0
    kubectl delete pvc data-db-0
    kubectl scale statefulset db --replicas=1
  - kubectl exec db-0 -- redis-cli set order shoes
  checks:
  - name: claim
    get: pvc/data-db-0
    holds: object.spec.dataSource.kind == "VolumeSnapshot" && object.spec.dataSource.name == "monday"
  - name: order
    run: kubectl exec db-0 -- redis-cli get order
    prints: shoes
  - name: running
    get: statefulset/db
    holds: >-
      rolledOut && object.spec.replicas == 1 && pods.all(p,
      p.spec.volumes.exists(v, v.persistentVolumeClaim.claimName == "data-db-0" &&
      p.spec.containers.exists(c, c.volumeMounts.exists(m, m.name == v.name &&
      m.mountPath.matches("^/data/?$")))))
- solution: |
    CONTENT=$(kubectl get volumesnapshot monday -o jsonpath={.status.boundVolumeSnapshotContentName})
    kubectl patch volumesnapshotcontent $CONTENT --type=merge -p '{"spec":{"deletionPolicy":"Retain"}}'
    kubectl delete volumesnapshot monday
  wrong:
  # the class applies only to new snapshots
  - |
    kubectl patch volumesnapshotclass backup --type=merge -p '{"deletionPolicy":"Retain"}'
    kubectl delete volumesnapshot monday
  checks:
  - name: kept
    get: volumesnapshotcontents
    holds: >-
      object.items.exists(c, c.spec.volumeSnapshotRef.name == "monday" && c.spec.deletionPolicy == "Retain" &&
      c.status.readyToUse && !has(c.metadata.deletionTimestamp))
  - name: deleted
    get: volumesnapshots
    holds: object.items.all(s, s.metadata.name != "monday")
