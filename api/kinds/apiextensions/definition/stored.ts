/**
 * Converts a CRD to the format in which upstream stores it, because etcd's size limit applies to that format. Upstream
 * stores v1beta1 JSON, in which a field that all versions share appears only once. Sources: kubernetes
 * pkg/controlplane/apiserver/apiextensions.go, apiextensions-apiserver pkg/apis/apiextensions/v1beta1/types.go.
 */

import type { SpecAndStatus } from "../../object.js";
import type { CustomResourceDefinition } from "../../schema/api/apiextensions.v1.js";
import { normalizeSpec } from "./spec.js";

export function storedForm(object: CustomResourceDefinition): SpecAndStatus {
  const { shared, versions, conversion, ...spec } = normalizeSpec(object.spec);
  const { schema, ...rest } = shared;
  const { strategy, webhook } = conversion ?? {};
  return {
    ...object,
    apiVersion: "apiextensions.k8s.io/v1beta1",
    spec: {
      ...spec,
      version: versions[0]?.name,
      validation: schema,
      ...rest,
      versions,
      conversion: {
        strategy,
        webhookClientConfig: webhook?.clientConfig,
        conversionReviewVersions: webhook?.conversionReviewVersions,
      },
    },
  };
}
