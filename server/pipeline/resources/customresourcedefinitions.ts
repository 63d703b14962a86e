import { markedForDeletion } from "../../../api/kinds/apiextensions/definition/deletion.js";
import type { CustomResourceDefinition } from "../../../api/kinds/schema/api/apiextensions.v1.js";
import { checkPreconditions } from "./preconditions.js";
import type { ResourceHook } from "./types.js";

/**
 * The first DELETE marks a definition; it is removed after its objects. Source: apiextensions-apiserver
 * pkg/registry/customresourcedefinition/etcd.go.
 */
export const customResourceDefinitions: ResourceHook<CustomResourceDefinition> = {
  beginDelete(current, options, _ctx, services) {
    checkPreconditions({ group: "apiextensions.k8s.io", resource: "customresourcedefinitions" }, current, options);
    const put = markedForDeletion(current, services.now());
    return put && { put };
  },
};
