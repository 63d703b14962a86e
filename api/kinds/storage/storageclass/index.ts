/** StorageClass. Sources: pkg/registry/storage/storageclass, pkg/apis/storage. */

import { nameIsDNSSubdomain } from "../../../machinery/names.js";
import { builtInKind } from "../../builtin.js";
import type { Kind, PrintContext, Printer } from "../../kind.js";
import type { ApiObject } from "../../object.js";
import { AGE_COLUMN, age, column, NAME_COLUMN, printer } from "../../printing.js";
import type { StorageClass } from "../../schema/api/storage.v1.js";
import { memoizePerSchema } from "../../schema/schema.js";
import { isDefaultClass, newestClass } from "./default-class.js";
import { storageClassWarnings, validateStorageClass, validateStorageClassUpdate } from "./validate.js";

const COLUMNS = [
  NAME_COLUMN,
  column("Provisioner", "string", "provisioner indicates the type of the provisioner."),
  column(
    "ReclaimPolicy",
    "string",
    "reclaimPolicy controls the reclaimPolicy for dynamically provisioned PersistentVolumes of this storage class. Defaults to Delete.",
  ),
  column(
    "VolumeBindingMode",
    "string",
    "volumeBindingMode indicates how PersistentVolumeClaims should be provisioned and bound.  When unset, VolumeBindingImmediate is used. This field is only honored by servers that enable the VolumeScheduling feature.",
  ),
  column("AllowVolumeExpansion", "string", "allowVolumeExpansion shows whether the storage class allow volume expand."),
  AGE_COLUMN,
];

const createPrinter = (
  isMarkedAsDefault: (object: StorageClass, ctx: PrintContext) => boolean,
): Printer<StorageClass> =>
  printer(COLUMNS, (storageClass, ctx) => [
    `${storageClass.metadata.name ?? ""}${isMarkedAsDefault(storageClass, ctx) ? " (default)" : ""}`,
    storageClass.provisioner ?? "",
    storageClass.reclaimPolicy ?? "Delete",
    storageClass.volumeBindingMode ?? "Immediate",
    storageClass.allowVolumeExpansion ?? false,
    age(storageClass, ctx),
  ]);

/** If several StorageClasses in a list are annotated as the default, the newest one takes effect. */
const getEffectiveDefault = memoizePerSchema((list: readonly ApiObject[]) => newestClass(list.filter(isDefaultClass)));

const isEffectiveDefault = (object: StorageClass, { list }: PrintContext): boolean =>
  list !== undefined && isDefaultClass(object) && getEffectiveDefault(list) === object;

export const storageClass: Kind<StorageClass> = {
  ...builtInKind("storage.k8s.io/v1", "StorageClass"),
  shortNames: ["sc"],
  namespaced: false,
  defaults(object) {
    object.reclaimPolicy ??= "Delete";
    object.volumeBindingMode ??= "Immediate";
  },
  validateName: nameIsDNSSubdomain,
  validate: validateStorageClass,
  validateUpdate: validateStorageClassUpdate,
  warnings: storageClassWarnings,
  returnDeletedObject: true,
  printer: createPrinter(isDefaultClass),
  overrides: (features) =>
    features.EffectiveDefaultStorageClassColumn ? { printer: createPrinter(isEffectiveDefault) } : undefined,
};
