/**
 * A definition as upstream stores it: JSON of v1beta1, which has fields that are equal in all versions only once. The
 * size limit of etcd applies to this form. Sources: kubernetes pkg/controlplane/apiserver/apiextensions.go,
 * apiextensions-apiserver pkg/apis/apiextensions/v1beta1/types.go.
 */
import type { KubeObject } from "../../object.js";
import { specOf } from "./spec.js";

export function storedForm(object: KubeObject): KubeObject {
  const { shared, versions, conversion, ...spec } = specOf(object.spec);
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
