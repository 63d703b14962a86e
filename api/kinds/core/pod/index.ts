/** Pod. Sources: pkg/registry/core/pod, api/discovery/api__v1.json. */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import type { Pod } from "../../schema/api/core.v1.js";
import { defaultPod, defaultPodWithoutSpec } from "./defaults.js";
import { podPrinter } from "./printer.js";
import { podStatusView } from "./status.js";
import { podDeletion, podSpecChanged, preparePodForCreate, preparePodForUpdate } from "./strategy.js";
import { validatePod, validatePodUpdate } from "./validate.js";
import { ephemeralContainersView, resizeView } from "./views.js";
import { podWarnings } from "./warnings.js";

export const pod: Kind<Pod> = {
  ...builtInKind("v1", "Pod"),
  shortNames: ["po"],
  categories: ["all"],
  namespaced: true,
  defaults: defaultPod,
  defaultsWithoutSpec: defaultPodWithoutSpec,
  prepareForCreate: preparePodForCreate,
  prepareForUpdate: preparePodForUpdate,
  validate: validatePod,
  validateUpdate: validatePodUpdate,
  warnings: podWarnings,
  generation: podSpecChanged,
  gracefulDeletion: podDeletion,
  returnDeletedObject: true,
  selectable: {
    "spec.nodeName": (pod) => pod.spec?.nodeName ?? "",
    "spec.restartPolicy": (pod) => pod.spec?.restartPolicy ?? "",
    "spec.schedulerName": (pod) => pod.spec?.schedulerName ?? "",
    "spec.serviceAccountName": (pod) => pod.spec?.serviceAccountName ?? "",
    "spec.hostNetwork": (pod) => String(pod.spec?.hostNetwork === true),
    "status.phase": (pod) => pod.status?.phase ?? "",
    "status.podIP": (pod) => pod.status?.podIPs?.[0]?.ip ?? "",
    // Upstream accepts this selector but gives it no value (pod.ToSelectableFields), so it is always empty.
    "status.podIPs": () => "",
    // `spec.host` is the name that old clients use for `spec.nodeName`.
    "spec.host": (pod) => pod.spec?.nodeName ?? "",
    "status.nominatedNodeName": (pod) => pod.status?.nominatedNodeName ?? "",
  },
  status: podStatusView,
  views: [ephemeralContainersView, resizeView],
  connect: [
    { name: "attach", kind: "PodAttachOptions", verbs: ["create", "get"] },
    { name: "binding", kind: "Binding", verbs: ["create"] },
    {
      name: "eviction",
      kind: "Eviction",
      group: "policy",
      version: "v1",
      verbs: ["create"],
      accepts: ["policy/v1beta1"],
    },
    { name: "exec", kind: "PodExecOptions", verbs: ["create", "get"] },
    { name: "log", kind: "Pod", verbs: ["get"] },
    { name: "portforward", kind: "PodPortForwardOptions", verbs: ["create", "get"] },
    { name: "proxy", kind: "PodProxyOptions", verbs: ["create", "delete", "get", "patch", "update"] },
  ],
  printer: podPrinter,
};
