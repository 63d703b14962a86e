import { markedForDeletion } from "../../../api/kinds/apiextensions/definition/deletion.js";
import type { CustomResourceDefinition } from "../../../api/kinds/schema/api/apiextensions.v1.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import { checkPreconditions } from "./preconditions.js";

/**
 * Deleting a CRD only marks it as terminating. It is removed once its custom objects are gone. Source:
 * apiextensions-apiserver pkg/registry/customresourcedefinition/etcd.go.
 */
export const customResourceDefinitions: ResourceHook<CustomResourceDefinition> = {
  beginDelete(current, options, _ctx, services) {
    const messagePrefix = services.kinds.release.features.CorrectedValidationErrors ? "precondition failed" : undefined;
    checkPreconditions(
      { group: "apiextensions.k8s.io", resource: "customresourcedefinitions" },
      current,
      options,
      messagePrefix,
    );
    const objectToStore = markedForDeletion(current, services.now());
    return objectToStore && { objectToStore };
  },
};
