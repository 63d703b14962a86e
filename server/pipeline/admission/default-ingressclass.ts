import { isDefaultIngressClass } from "../../../api/kinds/networking/ingressclass/index.js";
import { INGRESS_CLASSES, INGRESSES } from "../../../api/kinds/resources.js";
import { newestClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import { lookupObjects } from "./lookup.js";
import { isWriteOf } from "./request.js";

/**
 * Assigns the newest default IngressClass to an Ingress that names no class. Source:
 * plugin/pkg/admission/network/defaultingressclass.
 */
export const defaultIngressClass: AdmissionPlugin = {
  name: "DefaultIngressClass",
  operations: ["CREATE"],
  admit(attributes, _ctx, services) {
    if (!isWriteOf(attributes, INGRESSES)) return;
    const { object } = attributes;
    const className = object.spec?.ingressClassName;
    if (className !== undefined && className !== null) return;
    if (object.metadata.annotations?.["kubernetes.io/ingress.class"] !== undefined) return;
    const found = newestClass(lookupObjects(services, INGRESS_CLASSES).filter(isDefaultIngressClass));
    if (!found) return;
    object.spec ??= {};
    object.spec.ingressClassName = found.metadata.name;
  },
};
