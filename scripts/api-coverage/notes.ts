/** API groups that many clusters have, but that kube-apiserver itself does not serve. */
export const LEFT_OUT: Readonly<Record<string, string>> = {
  "snapshot.storage.k8s.io":
    "The CRDs are installed in `gke` and `aks`. Elsewhere, [apply them first](volumes.md#snapshot-support).",
  "groupsnapshot.storage.k8s.io": "You can apply the CRDs, but mockube takes no group snapshots.",
};
