/** CSIDriver of storage.k8s.io/v1. Sources: pkg/registry/storage/csidriver, pkg/apis/storage. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { CSIDriver, TokenRequest } from "../../schema/api/storage.v1.js";
import { semanticEqual } from "../../validation/equality.js";
import { validateCSIDriver, validateCSIDriverUpdate } from "./validate.js";

const COLUMNS = [
  column(
    "AttachRequired",
    "boolean",
    "attachRequired indicates this CSI volume driver requires an attach operation (because it implements the CSI ControllerPublishVolume() method), and that the Kubernetes attach detach controller should call the attach volume interface which checks the volumeattachment status and waits until the volume is attached before proceeding to mounting. The CSI external-attacher coordinates with CSI volume driver and updates the volumeattachment status when the attach operation is complete. If the value is specified to false, the attach operation will be skipped. Otherwise the attach operation will be called.\n\nThis field is immutable.",
  ),
  column(
    "PodInfoOnMount",
    "boolean",
    'podInfoOnMount indicates this CSI volume driver requires additional pod information (like podName, podUID, etc.) during mount operations, if set to true. If set to false, pod information will not be passed on mount. Default is false.\n\nThe CSI driver specifies podInfoOnMount as part of driver deployment. If true, Kubelet will pass pod information as VolumeContext in the CSI NodePublishVolume() calls. The CSI driver is responsible for parsing and validating the information passed in as VolumeContext.\n\nThe following VolumeContext will be passed if podInfoOnMount is set to true. This list might grow, but the prefix will be used. "csi.storage.k8s.io/pod.name": pod.Name "csi.storage.k8s.io/pod.namespace": pod.Namespace "csi.storage.k8s.io/pod.uid": string(pod.UID) "csi.storage.k8s.io/ephemeral": "true" if the volume is an ephemeral inline volume\n                                defined by a CSIVolumeSource, otherwise "false"\n\n"csi.storage.k8s.io/ephemeral" is a new feature in Kubernetes 1.16. It is only required for drivers which support both the "Persistent" and "Ephemeral" VolumeLifecycleMode. Other drivers can leave pod info disabled and/or ignore this field. As Kubernetes 1.15 doesn\'t support this field, drivers can only support one mode when deployed on such a cluster and the deployment determines which mode that is, for example via a command line parameter of the driver.\n\nThis field was immutable in Kubernetes < 1.29 and now is mutable.',
  ),
  column(
    "StorageCapacity",
    "boolean",
    "storageCapacity indicates that the CSI volume driver wants pod scheduling to consider the storage capacity that the driver deployment will report by creating CSIStorageCapacity objects with capacity information, if set to true.\n\nThe check can be enabled immediately when deploying a driver. In that case, provisioning new volumes with late binding will pause until the driver deployment has published some suitable CSIStorageCapacity object.\n\nAlternatively, the driver can be deployed with the field unset or false and it can be flipped later when storage capacity information has been published.\n\nThis field was immutable in Kubernetes <= 1.22 and now is mutable.",
  ),
  column(
    "TokenRequests",
    "string",
    'tokenRequests indicates the CSI driver needs pods\' service account tokens it is mounting volume for to do necessary authentication. Kubelet will pass the tokens in VolumeContext in the CSI NodePublishVolume calls. The CSI driver should parse and validate the following VolumeContext: "csi.storage.k8s.io/serviceAccount.tokens": {\n  "<audience>": {\n    "token": <token>,\n    "expirationTimestamp": <expiration timestamp in RFC3339>,\n  },\n  ...\n}\n\nNote: Audience in each TokenRequest should be different and at most one token is empty string. To receive a new token after expiry, RequiresRepublish can be used to trigger NodePublishVolume periodically.',
  ),
  column(
    "RequiresRepublish",
    "boolean",
    "requiresRepublish indicates the CSI driver wants `NodePublishVolume` being periodically called to reflect any possible change in the mounted volume. This field defaults to false.\n\nNote: After a successful initial NodePublishVolume call, subsequent calls to NodePublishVolume should only update the contents of the volume. New mount points will not be seen by a running container.",
  ),
  column(
    "Modes",
    "string",
    'volumeLifecycleModes defines what kind of volumes this CSI volume driver supports. The default if the list is empty is "Persistent", which is the usage defined by the CSI specification and implemented in Kubernetes via the usual PV/PVC mechanism.\n\nThe other mode is "Ephemeral". In this mode, volumes are defined inline inside the pod spec with CSIVolumeSource and their lifecycle is tied to the lifecycle of that pod. A driver has to be aware of this because it is only going to get a NodePublishVolume call for such a volume.\n\nFor more information about implementing this mode, see https://kubernetes-csi.github.io/docs/ephemeral-local-volumes.html A driver can support one or more of these modes and more modes may be added in the future.\n\nThis field is beta. This field is immutable.',
  ),
  AGE_COLUMN,
];

const TOKEN_IN_SECRETS_WARNING =
  "spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes";

const requestsOf = (object: CSIDriver): TokenRequest[] =>
  (object.spec?.tokenRequests ?? []).map((request: TokenRequest) => ({ ...request, audience: request.audience ?? "" }));
const normalizedSpec = (object: CSIDriver): object => ({ ...object.spec, tokenRequests: requestsOf(object) });

function formatAudiences(driver: CSIDriver): string {
  if (!driver.spec?.tokenRequests) return "<unset>";
  return requestsOf(driver)
    .map((request) => request.audience)
    .join(",");
}

export const csiDriver: Kind<CSIDriver> = {
  ...builtInKind("storage.k8s.io/v1", "CSIDriver"),
  namespaced: false,
  defaults(object, { features }) {
    object.spec ??= {};
    const { spec } = object;
    spec.attachRequired ??= true;
    spec.podInfoOnMount ??= false;
    spec.storageCapacity ??= false;
    spec.fsGroupPolicy ??= "ReadWriteOnceWithFSType";
    if (!spec.volumeLifecycleModes?.length) spec.volumeLifecycleModes = ["Persistent"];
    spec.requiresRepublish ??= false;
    spec.seLinuxMount ??= false;
    if (features.VolumeLimitScaling) spec.preventPodSchedulingIfMissing ??= false;
  },
  prepareForUpdate(object, old) {
    // A new CSIDriver has no generation, so the first spec change sets it to 1.
    if (!semanticEqual(normalizedSpec(object), normalizedSpec(old)))
      object.metadata.generation = (old.metadata.generation ?? 0) + 1;
  },
  validate: validateCSIDriver,
  validateUpdate: validateCSIDriverUpdate,
  warnings(object, old) {
    const requests = requestsOf(object);
    const isTokenInSecretsSet = typeof object.spec?.serviceAccountTokenInSecrets === "boolean";
    if (requests.length === 0 || isTokenInSecretsSet) return [];
    const areRequestsUnchanged = old && semanticEqual(requests, requestsOf(old));
    return areRequestsUnchanged ? [] : [TOKEN_IN_SECRETS_WARNING];
  },
  allowUnconditionalUpdate: false,
  returnDeletedObject: true,
  printer: objectPrinter(COLUMNS, (driver) => [
    driver.spec?.attachRequired ?? true,
    driver.spec?.podInfoOnMount ?? false,
    driver.spec?.storageCapacity ?? false,
    formatAudiences(driver),
    driver.spec?.requiresRepublish ?? false,
    (driver.spec?.volumeLifecycleModes ?? []).join(",") || "<none>",
  ]),
};
