/** CSINode of storage.k8s.io/v1. Sources: pkg/registry/storage/csinode, pkg/apis/storage. */

import { duplicate, type FieldError, invalid, required } from "../../../machinery/field.js";
import { flagDuplicates } from "../../../machinery/lists.js";
import { byteLength, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import { validateCSIDriverName } from "../../core/pod/volume-sources.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, column, objectPrinter } from "../../printing.js";
import type { CSINode, CSINodeDriver } from "../../schema/api/storage.v1.js";
import { clearStatus, FIXED_METADATA, statusView } from "../../status.js";
import { validateQualifiedName } from "../../validation/core.js";
import { semanticEqual } from "../../validation/equality.js";
import {
  FIELD_IS_IMMUTABLE,
  validateKubeObjectMeta,
  validateKubeObjectMetaUpdate,
  validateNonnegative,
} from "../../validation/metadata.js";

const MAX_NODE_ID = 256;
const PATH = "spec.drivers";
const driversOf = (object: CSINode): readonly CSINodeDriver[] => object.spec?.drivers ?? [];

function validateNodeID(id: string, field: string): FieldError[] {
  if (!id) return [required(field)];
  return byteLength(id) > MAX_NODE_ID ? [invalid(field, id, `must be ${MAX_NODE_ID} characters or less`)] : [];
}

/** Validates a driver's topology keys. Errors use the driver's path. */
function validateKeys(keys: readonly string[], field: string): FieldError[] {
  const isDuplicate = flagDuplicates(keys);
  return keys.flatMap((key, i) => [
    ...(key === "" ? [required(field)] : []),
    ...(isDuplicate[i] ? [duplicate(field, key)] : []),
    ...validateQualifiedName(key, field),
  ]);
}

function validate(object: CSINode): FieldError[] {
  const seen = new Set<string>();
  return driversOf(object).flatMap((driver, i) => {
    const itemPath = `${PATH}[${i}]`;
    const name = driver.name ?? "";
    const count = driver.allocatable?.count ?? undefined;
    const isDuplicate = seen.has(name);
    seen.add(name);
    return [
      ...validateCSIDriverName(name, `${itemPath}.name`),
      ...validateNodeID(driver.nodeID ?? "", `${itemPath}.nodeID`),
      ...(count === undefined ? [] : validateNonnegative(count, `${itemPath}.allocatable.count`)),
      ...(isDuplicate ? [duplicate(`${itemPath}.name`, name)] : []),
      ...validateKeys(driver.topologyKeys ?? [], itemPath),
    ];
  });
}

/** Converts a driver's immutable fields to upstream's internal struct. `allocatable` is mutable, so it is cleared. */
const immutableFields = (driver: CSINodeDriver) => ({
  Name: driver.name ?? "",
  NodeID: driver.nodeID ?? "",
  TopologyKeys: driver.topologyKeys ?? null,
  Allocatable: null,
});

function validateUpdate(object: CSINode, old: CSINode): FieldError[] {
  const immutabilityErrors = driversOf(old).flatMap((oldDriver) =>
    driversOf(object)
      .filter(
        (driver) =>
          driver.name === oldDriver.name && !semanticEqual(immutableFields(driver), immutableFields(oldDriver)),
      )
      .map((driver) => invalid(PATH, immutableFields(driver), FIELD_IS_IMMUTABLE)),
  );
  return [
    ...validateKubeObjectMeta(object.metadata, false, nameIsDNSSubdomain),
    ...validate(object),
    ...immutabilityErrors,
  ];
}

function defaultStatus(object: CSINode): void {
  object.status ??= {};
}

export const csiNode: Kind<CSINode> = {
  ...builtInKind("storage.k8s.io/v1", "CSINode"),
  namespaced: false,
  validate,
  validateUpdate,
  // Only the metadata is validated. The status has a single field, which is dropped because the gate CSIVolumeHealth is
  // off.
  status: statusView({
    ...FIXED_METADATA,
    validateUpdate: (object, old) => validateKubeObjectMetaUpdate(object.metadata, old.metadata),
  }),
  overrides: (features) =>
    features.CSINodeStatus ? { defaults: defaultStatus, prepareForCreate: clearStatus } : undefined,
  allowUnconditionalUpdate: false,
  returnDeletedObject: true,
  printer: objectPrinter(
    [column("Drivers", "integer", "Drivers indicates the number of CSI drivers registered on the node"), AGE_COLUMN],
    (csiNode) => [driversOf(csiNode).length],
  ),
};
