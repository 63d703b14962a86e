const RETIRED = new Set(
  (
    "apps/v1beta1 apps/v1beta2 extensions/v1beta1 batch/v1beta1 policy/v1beta1 autoscaling/v2beta1 autoscaling/v2beta2 discovery.k8s.io/v1beta1 events.k8s.io/v1beta1 " +
    "authentication.k8s.io/v1beta1 authentication.k8s.io/v1alpha1 authorization.k8s.io/v1beta1 certificates.k8s.io/v1beta1 certificates.k8s.io/v1alpha1 coordination.k8s.io/v1beta1 " +
    "coordination.k8s.io/v1alpha2 flowcontrol.apiserver.k8s.io/v1beta1 flowcontrol.apiserver.k8s.io/v1beta2 flowcontrol.apiserver.k8s.io/v1beta3 networking.k8s.io/v1beta1 " +
    "node.k8s.io/v1beta1 node.k8s.io/v1alpha1 rbac.authorization.k8s.io/v1beta1 rbac.authorization.k8s.io/v1alpha1 scheduling.k8s.io/v1beta1 scheduling.k8s.io/v1alpha2 " +
    "storage.k8s.io/v1beta1 storage.k8s.io/v1alpha1 admissionregistration.k8s.io/v1beta1 admissionregistration.k8s.io/v1alpha1 apiextensions.k8s.io/v1beta1 " +
    "apiregistration.k8s.io/v1beta1 resource.k8s.io/v1beta1 resource.k8s.io/v1beta2 resource.k8s.io/v1alpha3"
  ).split(" "),
);

/**
 * Whether a group version is not served, but still has Go types upstream. A request body in such a version is decoded
 * first, and only then rejected for its version.
 */
export const isRetiredVersion = (apiVersion: string): boolean => RETIRED.has(apiVersion);

/** Returns the Go package of a group's internal types. */
export const internalPackage = (group: string): string =>
  group === "" || group === "events.k8s.io" ? "core" : group.split(".")[0];

/** Whether upstream still has a type for a kind in this version, although it is not served. */
export function isRetiredKindVersion(
  { group, kind }: { readonly group: string; readonly kind: string },
  apiVersion: string,
): boolean {
  if (!RETIRED.has(apiVersion)) return false;
  const retiredPackage = internalPackage(apiVersion.split("/")[0]);
  // The former `extensions` group held kinds that now belong to several other groups.
  return kind !== "" && (retiredPackage === internalPackage(group) || retiredPackage === "extensions");
}
