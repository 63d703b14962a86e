/**
 * CustomResourceDefinition. Sources: apiextensions-apiserver pkg/registry/customresourcedefinition,
 * pkg/apis/apiextensions/v1/defaults.go.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { emptyStruct } from "../../object.js";
import { DEFAULT_PRINTER } from "../../printing.js";
import type { CustomResourceDefinition } from "../../schema/api/apiextensions.v1.js";
import { builtInSchema } from "../../schema/schema.js";
import { statusView } from "../../status.js";
import { storedForm } from "../definition/stored.js";
import { definitionPrinter } from "./printer.js";
import {
  nonScalarSetWarnings,
  storedVersions,
  unknownFormatWarnings,
  validateDefinition,
  validateDefinitionName,
  validateDefinitionStatus,
  validateDefinitionUpdate,
} from "./rules.js";

function defaultStoredVersions(object: CustomResourceDefinition): void {
  if (object.status && !object.status.storedVersions?.length) object.status.storedVersions = storedVersions(object, []);
}

function defaultDefinition(object: CustomResourceDefinition): void {
  object.spec ??= emptyStruct();
  const { spec } = object;
  const { kind = "" } = spec.names ?? {};
  if (kind) {
    spec.names.singular ||= kind.toLowerCase();
    spec.names.listKind ||= `${kind}List`;
  }

  spec.conversion ??= { strategy: "None" };
  const { service } = spec.conversion.webhook?.clientConfig ?? {};
  if (service) service.port ??= 443;
  // Upstream's internal type inlines the webhook's fields, so an empty `webhook` does not survive a round trip.
  const { webhook } = spec.conversion;
  if (webhook && !webhook.clientConfig && !webhook.conversionReviewVersions) delete spec.conversion.webhook;

  defaultStoredVersions(object);
}

export const customResourceDefinition: Kind<CustomResourceDefinition> = {
  ...builtInKind("apiextensions.k8s.io/v1", "CustomResourceDefinition"),
  shortNames: ["crd", "crds"],
  categories: ["api-extensions"],
  namespaced: false,
  schema: builtInSchema("io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinition"),
  metadataRules: "plain",
  storageVersion: "v1beta1",
  storagePath: "apiextensions.k8s.io/customresourcedefinitions",
  storedJson: storedForm,
  generation: "spec",
  allowUnconditionalUpdate: false,
  defaults: defaultDefinition,
  validateName: validateDefinitionName,
  prepareForCreate(object) {
    object.status = {
      conditions: null,
      acceptedNames: { plural: "", kind: "" },
      storedVersions: storedVersions(object, []),
    };
  },
  prepareForUpdate(object, old) {
    object.status = { ...old.status, storedVersions: storedVersions(object, old.status?.storedVersions ?? []) };
  },
  validate: validateDefinition,
  validateUpdate: validateDefinitionUpdate,
  warnings: (object, old, release) => [
    ...unknownFormatWarnings(object, old),
    ...(release?.features.NonScalarSetWarnings ? nonScalarSetWarnings(object, old) : []),
  ],
  // As upstream, a write to /status can also change metadata, including finalizers. Upstream's code to reset the
  // metadata has no effect.
  status: statusView({ prepareForUpdate: defaultStoredVersions, validateUpdate: validateDefinitionStatus }),
  printer: DEFAULT_PRINTER,
  overrides: (features) => (features.CRDTableColumns ? { printer: definitionPrinter } : undefined),
};
