level: intermediate
order: 30
minutes: 20
steps:
- before: kubectl apply -f album.yaml
  solution: kubectl apply -f viewer.yaml
  checks:
  - name: bound
    get: pvc/album
    holds: object.status.phase == "Bound" && object.spec.storageClassName == "standard"
  - name: bound
    get: pods
    holds: >-
      object.items.exists(p, p.status.phase == "Running" &&
      p.spec.volumes.exists(v, v.persistentVolumeClaim.claimName == "album"))
  wrong:
  # a pod, but not one that uses the claim
  - kubectl run viewer --image=busybox:1.36 -- sleep infinity
- solution: |
    kubectl delete pvc notes --ignore-not-found
    kubectl apply -f disk.yaml
    kubectl annotate storageclass disk storageclass.kubernetes.io/is-default-class=true
    kubectl annotate --overwrite storageclass standard storageclass.kubernetes.io/is-default-class=false
    kubectl apply -f notes.yaml
  partial:
  - kubectl apply -f notes.yaml
  checks:
  - name: default
    get: storageclasses
    holds: >-
      object.items.filter(c, c.metadata.?annotations.orValue({}).exists(key, value, value == "true" &&
      key.matches("^storageclass[.](beta[.])?kubernetes[.]io/is-default-class$"))).map(c, c.metadata.name) == ["disk"]
  - name: bound
    get: pvc/notes
    holds: object.spec.storageClassName == "disk" && object.status.phase == "Bound"
  - name: default
    get: storageclass/disk
    holds: object.provisioner == "rbd.csi.ceph.com"
  - name: defaulted
    # a field that the API server fills in has no manager
    get: pvc
    holds: >-
      !object.items.exists(c, c.metadata.name == "notes" && c.metadata.?managedFields.orValue([]).exists(m,
      m.manager.startsWith("kubectl") && m.fieldsV1[?"f:spec"][?"f:storageClassName"].hasValue()))
  - name: kept
    get: storageclasses
    holds: object.items.exists(c, c.metadata.name == "standard")
  also:
  # cleans up after the first step
  - |
    kubectl delete -f viewer.yaml -f album.yaml --now
    kubectl annotate storageclass standard storageclass.kubernetes.io/is-default-class-
    kubectl apply -f disk.yaml
    kubectl annotate storageclass disk storageclass.kubernetes.io/is-default-class=true
    kubectl apply -f notes.yaml
  wrong:
  # the claim got its class when it was created
  - |
    kubectl apply -f disk.yaml -f notes.yaml
    kubectl annotate storageclass disk storageclass.kubernetes.io/is-default-class=true
    kubectl annotate --overwrite storageclass standard storageclass.kubernetes.io/is-default-class=false
- before: |
    kubectl apply -f - <<'WRITER'
    apiVersion: v1
    kind: Pod
    metadata: {name: writer}
    spec:
      containers:
      - name: writer
        image: busybox:1.36
        command: [sleep, infinity]
        volumeMounts:
        - {name: notes, mountPath: /notes}
      volumes:
      - name: notes
        persistentVolumeClaim: {claimName: notes}
    WRITER
    kubectl wait --for=condition=Ready pod/writer --timeout=30s
    kubectl exec writer -- sh -c 'echo call Mina > /notes/today'
  solution: |
    kubectl patch storageclass disk -p '{"allowVolumeExpansion":true}'
    kubectl patch pvc notes -p '{"spec":{"resources":{"requests":{"storage":"5Gi"}}}}'
  checks:
  - name: grown
    get: pvc/notes
    holds: >-
      [object.spec.resources.requests, object.status.capacity].all(r, quantity(r.storage) == quantity("5Gi"))
  - name: kept
    run: kubectl exec writer -- cat /notes/today | grep -q 'call Mina' && echo found
    prints: found
    quiet: true
  - name: kept
    get: pvc/notes
    holds: object.metadata.uid in before && !has(object.metadata.deletionTimestamp)
  also:
  - |
    kubectl patch storageclass disk -p '{"allowVolumeExpansion":true}'
    kubectl patch pvc notes -p '{"spec":{"resources":{"requests":{"storage":"5368709120"}}}}'
    kubectl exec writer -- sh -c 'echo buy milk >> /notes/today'
  wrong:
  # a larger volume, but a new and empty one
  - |
    kubectl get pod writer -o yaml > writer.yaml
    kubectl delete pod writer --now
    kubectl delete pvc notes
    sed 's/1Gi/5Gi/' notes.yaml | kubectl apply -f - -f writer.yaml
- solution: |
    kubectl apply -f - <<'ARCHIVE'
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata:
      name: archive
    provisioner: rbd.csi.ceph.com
    reclaimPolicy: Retain
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: photos
    spec:
      storageClassName: archive
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 1Gi
    ARCHIVE
    kubectl wait --for=jsonpath='{.status.phase}'=Bound pvc/photos --timeout=30s
    kubectl delete pvc photos
  show: pvc/photos
  checks:
  - name: class
    get: storageclass/archive
    holds: object.reclaimPolicy == "Retain" && object.provisioner == "rbd.csi.ceph.com"
  - name: released
    get: pv
    holds: >-
      object.items.exists(v, v.spec.storageClassName == "archive" && v.status.phase == "Released" &&
      v.spec.claimRef.name == "photos" && v.spec.persistentVolumeReclaimPolicy == "Retain")
  wrong:
  # without a policy, the volume is deleted with its claim
  - |
    sed 's/name: disk/name: archive/' disk.yaml | kubectl apply -f -
    kubectl apply -f - <<'PHOTOS'
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: photos}
    spec:
      storageClassName: archive
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 1Gi}}
    PHOTOS
    kubectl wait --for=jsonpath='{.status.phase}'=Bound pvc/photos --timeout=30s
    kubectl delete pvc photos
- before: kubectl apply -f gallery.yaml
  solution: |
    kubectl delete -f gallery.yaml
    sed 's/name: disk/name: files/; s/rbd/cephfs/' disk.yaml | kubectl apply -f -
    sed 's/ReadWriteOnce/ReadWriteMany/; s/Name: disk/Name: files/' gallery.yaml | kubectl apply -f -
  checks:
  - name: shared
    get: deployments,pvc
    holds: >-
      object.items.exists(d, d.kind == "Deployment" && d.metadata.name == "gallery" &&
      d.spec.template.spec.volumes.exists(v,
      d.spec.template.spec.containers.exists(c, c.volumeMounts.exists(m, m.name == v.name)) &&
      object.items.exists(c, c.kind == "PersistentVolumeClaim" &&
      c.metadata.name == v.persistentVolumeClaim.claimName &&
      c.spec.storageClassName == "files" && c.status.phase == "Bound" && "ReadWriteMany" in c.status.accessModes)))
  - name: ready
    get: deployment/gallery
    holds: >-
      rolledOut && object.spec.replicas == 2 && pods[0].spec.nodeName != pods[1].spec.nodeName &&
      (has(object.spec.template.spec.affinity.podAntiAffinity) ||
      has(object.spec.template.spec.topologySpreadConstraints))
  - name: class
    get: storageclass/files
    holds: object.provisioner == "cephfs.csi.ceph.com"
  also:
  # a new claim in addition to the old one
  - |
    kubectl apply -f - <<'CLAIM'
    apiVersion: storage.k8s.io/v1
    kind: StorageClass
    metadata: {name: files}
    provisioner: cephfs.csi.ceph.com
    ---
    apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: pictures}
    spec:
      accessModes: [ReadWriteMany]
      storageClassName: files
      resources: {requests: {storage: 1Gi}}
    CLAIM
    kubectl patch deployment gallery -p '{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null},
      "template":{"spec":{"volumes":[{"name":"pictures","persistentVolumeClaim":{"claimName":"pictures"}}]}}}}'
  wrong:
  # both pods on one node
  - |
    kubectl patch deployment gallery --type=json -p '[{"op":"remove","path":"/spec/template/spec/affinity"}]'
