/** Resources that many clusters have, but that kube-apiserver itself does not serve. */
export const LEFT_OUT: Readonly<Record<string, string>> = {
  "volumesnapshots, volumesnapshotcontents, volumesnapshotclasses, snapshot.storage.k8s.io":
    "custom resources: installed in `gke` and `aks` clusters; elsewhere, apply their CRDs first. mockube then does the work of the [snapshot controller](reference/volumes.md#snapshot-support)",
  "volumegroupsnapshots, volumegroupsnapshotcontents, volumegroupsnapshotclasses, groupsnapshot.storage.k8s.io":
    "custom resources: you can apply their CRDs, but mockube does not take group snapshots",
};
