level: intermediate
order: 32
minutes: 35
# The checks read the orders as `auditor`, and by their dates. A new database lacks that role, and rows that are typed
# in again lack the dates. The ConfigMap `rescue` records which disk has the orders when a step begins.
steps:
- before: |
    kubectl apply -f class.yaml -f db.yaml
    kubectl rollout status statefulset/db --timeout=30s
    kubectl exec -i db-0 -- psql -v ON_ERROR_STOP=1 <<'SQL'
    CREATE TABLE orders (id SERIAL PRIMARY KEY, item TEXT, placed TIMESTAMP DEFAULT now());
    INSERT INTO orders (item, placed) VALUES
      ('shoes', '2025-03-03 09:14:27'), ('hat', '2025-03-03 11:40:05'), ('scarf', '2025-03-04 16:02:51');
    CREATE USER auditor;
    GRANT SELECT ON orders TO auditor;
    SQL
    kubectl exec db-0 -- sh -c 'cat /dev/zero > /data/debug.log 2> /dev/null || true'
    kubectl delete pod db-0
    kubectl create configmap rescue -n kube-system --from-literal=disk=$(kubectl get pv -o jsonpath={..volumeHandle})
  show: pvc/data-db-0
  solution: |
    kubectl patch pvc data-db-0 -p '{"spec":{"resources":{"requests":{"storage":"64Mi"}}}}'
    kubectl wait --for=jsonpath={.status.capacity.storage}=64Mi pvc/data-db-0 --timeout=30s
    kubectl delete pod db-0
  also:
  # the log is not part of the database, and another pod can reach it
  - |
    kubectl apply -f - <<'POD'
    apiVersion: v1
    kind: Pod
    metadata: {name: cleaner}
    spec:
      restartPolicy: Never
      containers:
      - {name: cleaner, image: busybox, command: [rm, /data/debug.log], volumeMounts: [{name: data, mountPath: /data}]}
      volumes:
      - {name: data, persistentVolumeClaim: {claimName: data-db-0}}
    POD
    kubectl wait --for=jsonpath={.status.phase}=Succeeded pod/cleaner --timeout=30s
    kubectl delete pod cleaner db-0
  wrong:
  # the new volume has room, but no orders
  - kubectl delete pvc/data-db-0 pod/db-0
  # makes room by deleting the orders, and types them in again
  - |
    kubectl patch pvc data-db-0 -p '{"spec":{"resources":{"requests":{"storage":"64Mi"}}}}'
    kubectl wait --for=condition=Ready pod/db-0 --timeout=60s
    kubectl exec db-0 -- psql -c "DELETE FROM orders" -c "INSERT INTO orders (item) VALUES ('shoes'), ('hat'), ('scarf')"
  checks: &rescued
  - name: claim
    get: pvc/data-db-0
    holds: object.status.phase == "Bound" && !has(object.metadata.deletionTimestamp)
  - name: volume
    get: pv
    holds: object.items.all(v, v.status.phase != "Bound" || !has(v.metadata.deletionTimestamp))
  - name: running
    get: statefulset/db
    holds: >-
      rolledOut && object.spec.replicas == 1 && pods.all(p,
      p.spec.volumes.exists(v, v.persistentVolumeClaim.claimName == "data-db-0" &&
      p.spec.containers.exists(c, c.volumeMounts.exists(m, m.name == v.name && m.mountPath.matches("^/data/?$")))))
  - name: erased
    run: |
      DISK=$(kubectl get configmap rescue -n kube-system -o jsonpath={.data.disk})
      kubectl get pv -o jsonpath={..volumeHandle} | grep -qF "$DISK" ||
        kubectl exec db-0 -- psql -U auditor -d postgres -c "SELECT 1 FROM orders" > /dev/null 2>&1
    quiet: true
  - name: deleted
    # fails only if the database answers from the original disk
    run: |
      kubectl exec db-0 -- psql -U auditor -d postgres -tAc "SELECT count(*) FROM orders WHERE placed < '2025-04-01'" 2>&1 |
        grep -qE '^[012]$|does not exist' || exit 0
      DISK=$(kubectl get configmap rescue -n kube-system -o jsonpath={.data.disk})
      ! kubectl get pv -o jsonpath='{.items[?(@.status.phase=="Bound")].spec.csi.volumeHandle}' | grep -qF "$DISK"
    quiet: true
  - name: orders
    run: >-
      kubectl exec db-0 -- psql -U auditor -d postgres -tAc "SELECT item FROM orders WHERE placed < '2025-04-01' ORDER BY id"
      2> /dev/null | tr '\n' ' '
    prints: shoes hat scarf
    quiet: true
- before: |
    PV=$(kubectl get pvc data-db-0 -o jsonpath={.spec.volumeName})
    kubectl delete pv --field-selector metadata.name!=$PV --wait=false
    DISK=$(kubectl patch pv $PV -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' -o jsonpath={..volumeHandle})
    kubectl create configmap rescue -n kube-system --from-literal=disk=$DISK --dry-run=client -o yaml | kubectl apply -f -
    kubectl scale statefulset db --replicas=0
    kubectl delete pvc data-db-0
    kubectl scale statefulset db --replicas=1
    kubectl rollout status statefulset/db --timeout=30s
  solution: |
    PV=$(kubectl get pv --sort-by=.metadata.creationTimestamp -o jsonpath='{.items[0].metadata.name}')
    kubectl scale statefulset db --replicas=0
    kubectl delete pvc data-db-0 --ignore-not-found
    kubectl patch pv $PV -p '{"spec":{"claimRef":{"uid":null}}}'
    kubectl scale statefulset db --replicas=1
  partial:
  # protects the new volume too
  - kubectl patch $(kubectl get pv -o name) -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
  also:
  # the volume is reserved first, so the StatefulSet's next claim gets it
  - |
    PV=$(kubectl get pv -o jsonpath='{.items[?(@.spec.persistentVolumeReclaimPolicy=="Retain")].metadata.name}')
    kubectl patch pv $PV -p '{"spec":{"claimRef":{"uid":null}}}'
    kubectl delete pvc/data-db-0 pod/db-0
  wrong:
  - >-
    kubectl exec db-0 -- psql -c "CREATE TABLE orders (id SERIAL PRIMARY KEY, item TEXT, placed TIMESTAMP)"
    -c "INSERT INTO orders (item, placed) VALUES ('shoes', '2025-03-03 09:14:27'), ('hat', '2025-03-03 11:40:05'), ('scarf', '2025-03-04 16:02:51')"
  # the new claim keeps its empty volume
  - |
    PV=$(kubectl get pv -o jsonpath='{.items[?(@.spec.persistentVolumeReclaimPolicy=="Retain")].metadata.name}')
    kubectl patch pv $PV -p '{"spec":{"claimRef":{"uid":null}}}'
    kubectl delete pod db-0
  checks: *rescued
- before: |
    PV=$(kubectl get pvc data-db-0 -o jsonpath={.spec.volumeName})
    kubectl delete pv --field-selector metadata.name!=$PV --wait=false
    DISK=$(kubectl patch pv $PV -p '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}' -o jsonpath={..volumeHandle})
    kubectl create configmap rescue -n kube-system --from-literal=disk=$DISK --dry-run=client -o yaml | kubectl apply -f -
    kubectl delete pvc data-db-0 --wait=false
  solution: |
    kubectl patch $(kubectl get pv -o name) -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
    kubectl scale statefulset db --replicas=0
    kubectl delete pvc data-db-0 --ignore-not-found
    kubectl patch $(kubectl get pv -o name) -p '{"spec":{"claimRef":{"uid":null}}}'
    kubectl scale statefulset db --replicas=1
  also:
  # a copy of the files has the original rows too
  - |
    kubectl exec db-0 -- tar cf - -C /data postgres > postgres.tar
    kubectl delete pod db-0
    kubectl rollout status statefulset/db --timeout=30s
    kubectl exec -i db-0 -- sh -c 'mkdir /data/copy && tar xf - -C /data/copy' < postgres.tar
    kubectl set env statefulset/db PGDATA=/data/copy/postgres
  wrong:
  # the deletion ends, and erases the disk
  - kubectl delete pod db-0
  # the disk is protected, but the next restart still leaves the database empty
  - kubectl patch $(kubectl get pv -o name) -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
  checks: *rescued
- before: |
    PV=$(kubectl get pvc data-db-0 -o jsonpath={.spec.volumeName})
    kubectl delete pv --field-selector metadata.name!=$PV --wait=false
    DISK=$(kubectl patch pv $PV -p '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}' -o jsonpath={..volumeHandle})
    kubectl create configmap rescue -n kube-system --from-literal=disk=$DISK --dry-run=client -o yaml | kubectl apply -f -
    kubectl delete pv $PV --wait=false
  solution: |
    PV=$(kubectl get pv -o name)
    kubectl patch $PV -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' && kubectl get $PV -o yaml > volume.yaml
    kubectl scale statefulset db --replicas=0
    kubectl delete pvc/data-db-0 $PV --ignore-not-found
    kubectl create -f volume.yaml
    kubectl patch -f volume.yaml -p '{"spec":{"claimRef":{"uid":null}}}'
    kubectl scale statefulset db --replicas=1
  also:
  # without its finalizers, the object goes at once, and the claim is Lost until it is back
  - |
    PV=$(kubectl get pv -o name)
    kubectl patch $PV -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}' -o yaml > volume.yaml
    kubectl patch $PV -p '{"metadata":{"finalizers":null}}'
    kubectl create -f volume.yaml
  wrong:
  # the claim was all that protected the disk
  - kubectl delete pvc/data-db-0 pod/db-0
  # the database still runs, but cannot start again
  - |
    PV=$(kubectl get pv -o name)
    kubectl patch $PV -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'
    kubectl patch $PV -p '{"metadata":{"finalizers":null}}'
  checks: *rescued
