/** StorageVersionMigration. Sources: pkg/registry/storagemigration, pkg/apis/storagemigration/validation. */
import { type FieldError, invalid, required } from "../../../machinery/field.js";
import { isDNS1035Label, isDNS1123Subdomain, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { column, NAME_COLUMN, printer } from "../../printing.js";
import type { Condition, GroupResource } from "../../schema/api/meta.v1.js";
import type { StorageVersionMigration } from "../../schema/api/storagemigration.v1.js";
import { clearStatus, FIXED_METADATA, statusView } from "../../status.js";
import { timeOrNull } from "../../time.js";
import {
  validateConditions,
  validateImmutableField,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
} from "../../validation/metadata.js";

export type MigrationState = "Running" | "Succeeded" | "Failed";
const STATES: readonly string[] = ["Running", "Succeeded", "Failed"];

export const hasMigrationState = ({ status }: StorageVersionMigration, state: MigrationState): boolean =>
  status?.conditions?.find(({ type }) => type === state)?.status === "True";

/** Returns the type of the last state condition that is true. */
function currentStateOf(migration: StorageVersionMigration): string {
  const condition = migration.status?.conditions?.findLast(
    ({ type, status }) => status === "True" && STATES.includes(type),
  );
  return condition?.type ?? "Unknown";
}

const resourceOf = ({ spec }: StorageVersionMigration): GroupResource => ({
  group: spec?.resource?.group ?? "",
  resource: spec?.resource?.resource ?? "",
});

/** Returns the qualified name of the resource to migrate, such as `secrets` or `deployments.apps`. */
export function migratedResourceName(migration: StorageVersionMigration): string {
  const { group, resource } = resourceOf(migration);
  return group ? `${resource}.${group}` : resource;
}

function validateSpec(migration: StorageVersionMigration): FieldError[] {
  const { group, resource } = resourceOf(migration);
  const toErrors = (field: string, value: string, details: readonly string[]): FieldError[] =>
    details.length > 0 ? [invalid(`spec.resource.${field}`, value, details.join(","))] : [];
  return [
    ...(resource
      ? toErrors("resource", resource, isDNS1035Label(resource))
      : [required("spec.resource.resource", "resource is required to be set")]),
    ...(group ? toErrors("group", group, isDNS1123Subdomain(group)) : []),
  ];
}

/**
 * Copies a condition with its fields in the order of Go's metav1.Condition, so that error messages print it as upstream
 * does.
 */
const printCondition = (condition: Partial<Condition>): object => ({
  type: condition.type ?? "",
  status: condition.status ?? "",
  ...(condition.observedGeneration ? { observedGeneration: condition.observedGeneration } : {}),
  lastTransitionTime: timeOrNull(condition.lastTransitionTime),
  reason: condition.reason ?? "",
  message: condition.message ?? "",
});

function validateStatusUpdate(migration: StorageVersionMigration, old: StorageVersionMigration): FieldError[] {
  const { resourceVersion = "", conditions } = migration.status ?? {};
  const errors = validateKubeObjectMetaUpdate(migration.metadata, old.metadata);
  if (resourceVersion && !/^[1-9]\d*$/.test(resourceVersion))
    errors.push(
      invalid("status.resourceVersion", resourceVersion, `resource version is not well formed: ${resourceVersion}`),
    );
  errors.push(...validateConditions(conditions, "status.conditions"));
  if (old.status?.resourceVersion)
    errors.push(...validateImmutableField(resourceVersion, old.status.resourceVersion, "status.resourceVersion"));

  const reject = (detail: string): void =>
    void errors.push(invalid("status.conditions", conditions?.map(printCondition), detail));
  const hasSucceeded = hasMigrationState(migration, "Succeeded");
  const hasFailed = hasMigrationState(migration, "Failed");
  if (hasSucceeded && hasFailed) reject("Both success and failed conditions cannot be true at the same time");
  if (hasMigrationState(old, "Succeeded") && !hasSucceeded)
    reject("Success condition cannot be set to false once it is true");
  if (hasMigrationState(old, "Failed") && !hasFailed) reject("Failed condition cannot be set to false once it is true");
  return errors;
}

export const storageVersionMigration: Kind<StorageVersionMigration> = {
  ...builtInKind("storagemigration.k8s.io/v1", "StorageVersionMigration"),
  namespaced: false,
  storageVersion: "v1beta1",
  allowUnconditionalUpdate: false,
  prepareForCreate: clearStatus,
  validate: validateSpec,
  validateUpdate: (migration, old) => [
    ...validateKubeObjectMeta(migration.metadata, false, nameIsDNSSubdomain),
    ...validateSpec(migration),
    ...validateKubeObjectMetaUpdate(migration.metadata, old.metadata),
    ...validateImmutableField({ Resource: resourceOf(migration) }, { Resource: resourceOf(old) }, "spec"),
  ],
  status: statusView({ ...FIXED_METADATA, validateUpdate: validateStatusUpdate }),
  printer: printer(
    [
      { ...NAME_COLUMN, format: "" },
      column("Resource", "string", "GroupResource to migrate"),
      column("Status", "string", "Status of the migration"),
    ],
    (migration) => [migration.metadata.name ?? "", migratedResourceName(migration), currentStateOf(migration)],
  ),
};
