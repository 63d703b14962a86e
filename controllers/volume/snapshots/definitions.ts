/**
 * The VolumeSnapshot CRDs, for environments that preinstall them. Elsewhere, users install the external-snapshotter's
 * CRDs, as on a real cluster. Source: external-snapshotter client/config/crd; the descriptions are our own.
 */

import type { SpecAndStatus } from "../../../api/kinds/object.js";
import type { ClusterEnvironment } from "../classes.js";
import { SNAPSHOT_GROUP } from "./api.js";

type JsonSchema = Readonly<Record<string, unknown>>;

/** Builds a CEL validation rule. */
const rule = (message: string, expression: string): object => ({ message, rule: expression });
const stringSchema = (description: string, ...rules: readonly object[]): JsonSchema => ({
  type: "string",
  description,
  ...(rules.length > 0 && { "x-kubernetes-validations": rules }),
});
const immutableString = (name: string, description: string): JsonSchema =>
  stringSchema(description, rule(`${name} is immutable`, "self == oldSelf"));
const requiredOnceSet = (name: string): object =>
  rule(`${name} is required once set`, `!has(oldSelf.${name}) || has(self.${name})`);
const exactlyOneOf = (a: string, b: string): object =>
  rule(
    `exactly one of ${a} and ${b} must be set`,
    `(has(self.${a}) && !has(self.${b})) || (!has(self.${a}) && has(self.${b}))`,
  );
const objectSchema = (
  description: string,
  properties: Readonly<Record<string, JsonSchema>>,
  extraSchema: JsonSchema = {},
): JsonSchema => ({
  type: "object",
  description,
  properties,
  ...extraSchema,
});

const ERROR = objectSchema("The last error; absent after a success.", {
  message: stringSchema("What went wrong."),
  time: { type: "string", format: "date-time", description: "When it went wrong." },
});
const POLICY = {
  type: "string",
  enum: ["Delete", "Retain"],
  description: "Whether the snapshot on the storage system is deleted with its VolumeSnapshot.",
};
const READY = { type: "boolean", description: "Whether a volume can be restored from the snapshot." };
const DRIVER = stringSchema("The CSI driver that takes and deletes the snapshots.");
/** Matches a quantity: a signed decimal number with an optional binary suffix, decimal suffix or exponent. */
const QUANTITY_PATTERN =
  "^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$";

const SNAPSHOT_PROPERTIES = {
  spec: objectSchema(
    "What the user asks for.",
    {
      source: objectSchema(
        "Where the snapshot comes from.",
        {
          persistentVolumeClaimName: immutableString(
            "persistentVolumeClaimName",
            "The claim to take a snapshot of, in the same namespace.",
          ),
          volumeSnapshotContentName: immutableString(
            "volumeSnapshotContentName",
            "The VolumeSnapshotContent of a snapshot that exists already.",
          ),
        },
        {
          "x-kubernetes-validations": [
            requiredOnceSet("persistentVolumeClaimName"),
            requiredOnceSet("volumeSnapshotContentName"),
            exactlyOneOf("volumeSnapshotContentName", "persistentVolumeClaimName"),
          ],
        },
      ),
      volumeSnapshotClassName: stringSchema(
        "The VolumeSnapshotClass; absent for the default one of the driver.",
        rule("volumeSnapshotClassName must not be the empty string when set", "size(self) > 0"),
      ),
    },
    { required: ["source"] },
  ),
  status: objectSchema("What the snapshot controller has found.", {
    boundVolumeSnapshotContentName: stringSchema("The VolumeSnapshotContent of this snapshot."),
    creationTime: { type: "string", format: "date-time", description: "When the storage system took the snapshot." },
    error: ERROR,
    readyToUse: READY,
    restoreSize: {
      type: "string",
      pattern: QUANTITY_PATTERN,
      "x-kubernetes-int-or-string": true,
      description: "The smallest volume that can be restored from it.",
    },
    volumeGroupSnapshotName: stringSchema("The group snapshot that it belongs to."),
  }),
};

const CONTENT_PROPERTIES = {
  spec: objectSchema(
    "The snapshot on the storage system.",
    {
      deletionPolicy: POLICY,
      driver: DRIVER,
      source: objectSchema(
        "A volume to take a snapshot of, or a snapshot that exists already.",
        {
          snapshotHandle: immutableString("snapshotHandle", "The driver's name for an existing snapshot."),
          volumeHandle: immutableString("volumeHandle", "The driver's name for the volume."),
        },
        {
          "x-kubernetes-validations": [
            requiredOnceSet("volumeHandle"),
            requiredOnceSet("snapshotHandle"),
            exactlyOneOf("volumeHandle", "snapshotHandle"),
          ],
        },
      ),
      sourceVolumeMode: immutableString(
        "sourceVolumeMode",
        "The volumeMode of the volume that the snapshot was taken of.",
      ),
      volumeSnapshotClassName: stringSchema("The VolumeSnapshotClass that it was made with."),
      volumeSnapshotRef: objectSchema(
        "The VolumeSnapshot that it is bound to.",
        Object.fromEntries(
          ["apiVersion", "fieldPath", "kind", "name", "namespace", "resourceVersion", "uid"].map((name) => [
            name,
            { type: "string" },
          ]),
        ),
        {
          "x-kubernetes-map-type": "atomic",
          "x-kubernetes-validations": [
            rule(
              "both spec.volumeSnapshotRef.name and spec.volumeSnapshotRef.namespace must be set",
              "has(self.name) && has(self.__namespace__)",
            ),
          ],
        },
      ),
    },
    {
      required: ["deletionPolicy", "driver", "source", "volumeSnapshotRef"],
      "x-kubernetes-validations": [requiredOnceSet("sourceVolumeMode")],
    },
  ),
  status: objectSchema("What the driver has reported.", {
    creationTime: {
      type: "integer",
      format: "int64",
      description: "When the snapshot was taken, in nanoseconds since 1970.",
    },
    error: ERROR,
    readyToUse: READY,
    restoreSize: { type: "integer", format: "int64", minimum: 0, description: "Its size in bytes." },
    snapshotHandle: stringSchema("The driver's name for the snapshot."),
    volumeGroupSnapshotHandle: stringSchema("The driver's name for the group snapshot that it belongs to."),
  }),
};

const CLASS_PROPERTIES = {
  deletionPolicy: POLICY,
  driver: DRIVER,
  parameters: {
    type: "object",
    additionalProperties: { type: "string" },
    description: "What the driver wants to know.",
  },
};

interface SnapshotKind {
  readonly kind: string;
  readonly description: string;
  readonly shortNames: readonly string[];
  readonly scope: "Namespaced" | "Cluster";
  readonly properties: Readonly<Record<string, JsonSchema>>;
  readonly required: readonly string[];
  /** The columns that `kubectl get` prints, apart from Age. */
  readonly columns: readonly (readonly [name: string, type: string, jsonPath: string])[];
  /** The external-snapshotter pull request that the `api-approved.kubernetes.io` annotation links to. */
  readonly approvalPullRequest: number;
}

const KINDS: readonly SnapshotKind[] = [
  {
    kind: "VolumeSnapshotClass",
    description: "How a driver takes snapshots.",
    shortNames: ["vsclass", "vsclasses"],
    scope: "Cluster",
    properties: CLASS_PROPERTIES,
    required: ["deletionPolicy", "driver"],
    columns: [
      ["Driver", "string", ".driver"],
      ["DeletionPolicy", "string", ".deletionPolicy"],
    ],
    approvalPullRequest: 814,
  },
  {
    kind: "VolumeSnapshotContent",
    description: "A snapshot on the storage system.",
    shortNames: ["vsc", "vscs"],
    scope: "Cluster",
    properties: CONTENT_PROPERTIES,
    required: ["spec"],
    columns: [
      ["ReadyToUse", "boolean", ".status.readyToUse"],
      ["RestoreSize", "integer", ".status.restoreSize"],
      ["DeletionPolicy", "string", ".spec.deletionPolicy"],
      ["Driver", "string", ".spec.driver"],
      ["VolumeSnapshotClass", "string", ".spec.volumeSnapshotClassName"],
      ["VolumeSnapshot", "string", ".spec.volumeSnapshotRef.name"],
      ["VolumeSnapshotNamespace", "string", ".spec.volumeSnapshotRef.namespace"],
    ],
    approvalPullRequest: 955,
  },
  {
    kind: "VolumeSnapshot",
    description: "The files of a volume at one moment.",
    shortNames: ["vs"],
    scope: "Namespaced",
    properties: SNAPSHOT_PROPERTIES,
    required: ["spec"],
    columns: [
      ["ReadyToUse", "boolean", ".status.readyToUse"],
      ["SourcePVC", "string", ".spec.source.persistentVolumeClaimName"],
      ["SourceSnapshotContent", "string", ".spec.source.volumeSnapshotContentName"],
      ["RestoreSize", "string", ".status.restoreSize"],
      ["SnapshotClass", "string", ".spec.volumeSnapshotClassName"],
      ["SnapshotContent", "string", ".status.boundVolumeSnapshotContentName"],
      ["CreationTime", "date", ".status.creationTime"],
    ],
    approvalPullRequest: 814,
  },
];

function buildDefinition({
  kind,
  description,
  shortNames,
  scope,
  properties,
  required,
  columns,
  approvalPullRequest,
}: SnapshotKind): SpecAndStatus {
  const singular = kind.toLowerCase();
  const plural = singular.endsWith("s") ? `${singular}es` : `${singular}s`;
  const standardProperties = { apiVersion: { type: "string" }, kind: { type: "string" }, metadata: { type: "object" } };
  const version = {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: objectSchema(description, { ...standardProperties, ...properties }, { required }) },
    subresources: properties.status ? { status: {} } : {},
    additionalPrinterColumns: [...columns, ["Age", "date", ".metadata.creationTimestamp"]].map(
      ([name, type, jsonPath]) => ({ name, type, jsonPath }),
    ),
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: {
      name: `${plural}.${SNAPSHOT_GROUP}`,
      annotations: {
        "api-approved.kubernetes.io": `https://github.com/kubernetes-csi/external-snapshotter/pull/${approvalPullRequest}`,
      },
    },
    spec: {
      group: SNAPSHOT_GROUP,
      names: { kind, listKind: `${kind}List`, plural, singular, shortNames },
      scope,
      versions: [version],
    },
  };
}

/** Returns fresh copies of the snapshot CRDs. */
export const snapshotDefinitions = (): SpecAndStatus[] => structuredClone(KINDS.map(buildDefinition));

/**
 * Returns the snapshot CRDs that an environment ships. GKE and AKS include them, while on EKS they are an optional
 * add-on.
 */
export const snapshotDefinitionsFor = (environment: ClusterEnvironment): SpecAndStatus[] =>
  environment === "gke" || environment === "aks" ? snapshotDefinitions() : [];
