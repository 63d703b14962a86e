import { isDefaultIngressClass } from "../../../api/kinds/networking/ingressclass/index.js";
import { newestClass } from "./default-storageclass.js";
import { INGRESS_CLASSES, lookupObjects } from "./lookup.js";
import type { AdmissionPlugin } from "./types.js";

/** Source: plugin/pkg/admission/network/defaultingressclass. */
export const defaultIngressClass: AdmissionPlugin = {
  name: "DefaultIngressClass",
  operations: ["CREATE"],
  admit({ kind, subresource, object }, _ctx, services) {
    if (!object || kind.group !== "networking.k8s.io" || kind.resource !== "ingresses" || subresource !== "") return;
    if ((object.spec?.ingressClassName ?? undefined) !== undefined) return;
    if (object.metadata.annotations?.["kubernetes.io/ingress.class"] !== undefined) return;
    const found = newestClass(lookupObjects(services, INGRESS_CLASSES).filter(isDefaultIngressClass));
    if (!found) return;
    object.spec ??= {};
    object.spec.ingressClassName = found.metadata.name;
  },
};
