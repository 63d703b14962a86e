import { describe, expect, it } from "vitest";
import { csiDriver } from "../../../../api/kinds/storage/csidriver/index.js";
import { csiNode } from "../../../../api/kinds/storage/csinode/index.js";
import { csiStorageCapacity } from "../../../../api/kinds/storage/csistoragecapacity/index.js";
import { volumeAttachment } from "../../../../api/kinds/storage/volumeattachment/index.js";
import { volumeAttributesClass } from "../../../../api/kinds/storage/volumeattributesclass/index.js";
import { createErrors, defaultedObject, preparedForUpdate, tableCells, updateErrors } from "../support.js";

type Fields = Record<string, unknown>;
const spec = (fields: Fields): Fields => ({ spec: fields });

describe("CSIDriver", () => {
  it("applies defaults to an empty spec", () => {
    expect(defaultedObject(csiDriver, {}).spec).toEqual({
      attachRequired: true,
      podInfoOnMount: false,
      storageCapacity: false,
      fsGroupPolicy: "ReadWriteOnceWithFSType",
      volumeLifecycleModes: ["Persistent"],
      requiresRepublish: false,
      seLinuxMount: false,
    });
  });

  it.each([
    ["accepts an empty spec", {}, []],
    [
      "rejects an unknown fsGroupPolicy",
      { fsGroupPolicy: "X" },
      ['spec.fsGroupPolicy: Unsupported value: "X": supported values: "File", "None", "ReadWriteOnceWithFSType"'],
    ],
    [
      "rejects an unknown lifecycle mode",
      { volumeLifecycleModes: ["Forever"] },
      ['spec.volumeLifecycleModes: Unsupported value: "Forever": supported values: "Persistent", "Ephemeral"'],
    ],
    [
      "rejects duplicate audiences and a short token expiration",
      {
        tokenRequests: [
          { audience: "a" },
          { audience: "a", expirationSeconds: 1 },
          { audience: "b", expirationSeconds: 1 },
        ],
      },
      [
        'spec.tokenRequests[1].audience: Duplicate value: "a"',
        "spec.tokenRequests[2].expirationSeconds: Invalid value: 1: may not specify a duration less than 10 minutes",
      ],
    ],
    [
      "rejects an excessive token expiration",
      { tokenRequests: [{ expirationSeconds: 5e9 }] },
      [
        "spec.tokenRequests[0].expirationSeconds: Invalid value: 5000000000: may not specify a duration larger than 2^32 seconds",
      ],
    ],
    [
      "rejects an allocatable update period below 10 s",
      { nodeAllocatableUpdatePeriodSeconds: 9 },
      ["spec.nodeAllocatableUpdatePeriodSeconds: Invalid value: 9: must be greater than or equal to 10 seconds"],
    ],
    [
      "rejects serviceAccountTokenInSecrets without tokenRequests",
      { serviceAccountTokenInSecrets: false },
      [
        "spec.serviceAccountTokenInSecrets: Invalid value: false: serviceAccountTokenInSecrets is set but no tokenRequests are specified",
      ],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(csiDriver, spec(fields))).toEqual(expected);
  });

  it("rejects changes to attachRequired and volumeLifecycleModes", () => {
    expect(
      updateErrors(csiDriver, spec({}), spec({ attachRequired: false, volumeLifecycleModes: ["Ephemeral"] })),
    ).toEqual([
      "spec.attachedRequired: Invalid value: false: field is immutable",
      'spec.volumeLifecycleModes: Invalid value: ["Ephemeral"]: field is immutable',
    ]);
  });

  it("counts generations from zero, and warns about tokenRequests without serviceAccountTokenInSecrets", () => {
    expect(preparedForUpdate(csiDriver, spec({}), spec({})).metadata.generation).toBeUndefined();
    expect(preparedForUpdate(csiDriver, spec({}), spec({ podInfoOnMount: true })).metadata.generation).toBe(1);
    const tokens = defaultedObject(csiDriver, spec({ tokenRequests: [{}] }));
    expect(csiDriver.warnings?.(tokens)).toHaveLength(1);
    expect(csiDriver.warnings?.(tokens, structuredClone(tokens))).toEqual([]);
    expect(csiDriver.warnings?.(tokens, defaultedObject(csiDriver, {}))).toHaveLength(1);
    expect(
      csiDriver.warnings?.(
        defaultedObject(csiDriver, spec({ tokenRequests: [{}], serviceAccountTokenInSecrets: false })),
      ),
    ).toEqual([]);
  });

  it("prints its columns", () => {
    expect(tableCells(csiDriver, {})).toEqual(["x", true, false, false, "<unset>", false, "Persistent", "4m"]);
    expect(tableCells(csiDriver, spec({ tokenRequests: [{ audience: "a" }, {}] }))[4]).toBe("a,");
  });

  it("drops a feature-gated field unless it was already stored", () => {
    expect(
      preparedForUpdate(csiDriver, spec({}), spec({ preventPodSchedulingIfMissing: true })).spec
        .preventPodSchedulingIfMissing,
    ).toBeUndefined();
    const old = spec({ preventPodSchedulingIfMissing: false });
    expect(
      preparedForUpdate(csiDriver, old, spec({ preventPodSchedulingIfMissing: true })).spec
        .preventPodSchedulingIfMissing,
    ).toBe(true);
  });
});

describe("CSINode", () => {
  const driver = { name: "d.example.com", nodeID: "n", topologyKeys: ["zone"] };
  it.each([
    ["accepts no drivers", [], []],
    ["accepts a valid driver", [driver], []],
    [
      "requires name and nodeID",
      [{}],
      ["spec.drivers[0].name: Required value", "spec.drivers[0].nodeID: Required value"],
    ],
    ["rejects duplicate drivers", [driver, driver], ['spec.drivers[1].name: Duplicate value: "d.example.com"']],
    [
      "rejects an overlong nodeID",
      [{ ...driver, nodeID: "n".repeat(257) }],
      [`spec.drivers[0].nodeID: Invalid value: "${"n".repeat(257)}": must be 256 characters or less`],
    ],
    [
      "rejects a negative allocatable count",
      [{ ...driver, allocatable: { count: -1 } }],
      ["spec.drivers[0].allocatable.count: Invalid value: -1: must be greater than or equal to 0"],
    ],
    [
      "rejects duplicate topology keys",
      [{ ...driver, topologyKeys: ["a", "a"] }],
      ['spec.drivers[0]: Duplicate value: "a"'],
    ],
  ])("%s", (_title, drivers, expected) => {
    expect(createErrors(csiNode, spec({ drivers }))).toEqual(expected);
  });

  it("allows changing allocatable and replacing drivers, but not a driver's nodeID", () => {
    const change = (now: object): string[] =>
      updateErrors(csiNode, spec({ drivers: [driver] }), spec({ drivers: [now] }));
    expect(change({ ...driver, allocatable: { count: 3 } })).toEqual([]);
    expect(change({ ...driver, name: "other" })).toEqual([]);
    expect(change({ ...driver, nodeID: "m" })).toEqual([
      'spec.drivers: Invalid value: {"Name":"d.example.com","NodeID":"m","TopologyKeys":["zone"],"Allocatable":null}: field is immutable',
    ]);
  });
});

describe("CSIStorageCapacity", () => {
  const capacity = (fields: Fields): Fields => ({ storageClassName: "s", ...fields });
  it.each([
    ["accepts a minimal object", {}, []],
    [
      "rejects a negative capacity",
      { capacity: "-1Gi" },
      ['capacity: Invalid value: "-1Gi": must be greater than or equal to 0'],
    ],
    [
      "rejects an invalid nodeTopology",
      { nodeTopology: { matchExpressions: [{ key: "a", operator: "Never" }] } },
      ['nodeTopology.matchExpressions[0].operator: Invalid value: "Never": not a valid selector operator'],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(csiStorageCapacity, capacity(fields))).toEqual(expected);
  });

  it("rejects changes to nodeTopology and storageClassName, and warns about deprecated labels", () => {
    const now = capacity({ nodeTopology: { matchLabels: { b: "2", a: "1" } } });
    expect(updateErrors(csiStorageCapacity, capacity({}), { ...now, storageClassName: "t" })).toEqual([
      'nodeTopology: Invalid value: {"matchLabels":{"a":"1","b":"2"}}: field is immutable',
      'storageClassName: Invalid value: "t": field is immutable',
    ]);
    expect(
      csiStorageCapacity.warnings?.(
        defaultedObject(
          csiStorageCapacity,
          capacity({ nodeTopology: { matchLabels: { "beta.kubernetes.io/os": "x" } } }),
        ),
      ),
    ).toEqual([
      'nodeTopology.matchLabels.beta.kubernetes.io/os: deprecated since v1.14; use "kubernetes.io/os" instead',
    ]);
  });
});

describe("VolumeAttachment", () => {
  const at = (source: object, more: object = {}): Fields =>
    spec({ attacher: "d.example.com", nodeName: "n", source, ...more });
  const inline = (fields: object): Fields =>
    at({ inlineVolumeSpec: { accessModes: ["ReadWriteOnce"], csi: { driver: "d", volumeHandle: "h" }, ...fields } });
  const IN = "spec.source.inlineVolumeSpec";
  it.each([
    ["accepts a persistentVolumeName", at({ persistentVolumeName: "pv" }), []],
    [
      "requires a source",
      at({}),
      ["spec.source: Required value: must specify exactly one of inlineVolumeSpec and persistentVolumeName"],
    ],
    [
      "rejects two sources",
      at({ persistentVolumeName: "a", inlineVolumeSpec: {} }),
      ["spec.source: Forbidden: must specify exactly one of inlineVolumeSpec and persistentVolumeName"],
    ],
    ["requires an attacher", at({ persistentVolumeName: "pv" }, { attacher: "" }), ["spec.attacher: Required value"]],
    ["accepts an inline CSI volume", inline({}), []],
    [
      "rejects fields that inline volumes may not have",
      inline({
        csi: undefined,
        hostPath: { path: "/a" },
        capacity: { storage: "1" },
        storageClassName: "s",
        persistentVolumeReclaimPolicy: "Delete",
        volumeMode: "Block",
      }),
      [
        `${IN}.capacity: Forbidden: may not be specified in the context of inline volumes`,
        `${IN}.csi: Required value: has to be specified in the context of inline volumes`,
        `${IN}.persistentVolumeReclaimPolicy: Forbidden: may only be Retain in the context of inline volumes`,
        `${IN}.storageClassName: Forbidden: may not be specified in the context of inline volumes`,
        `${IN}.volumeMode: Forbidden: may not specify volumeMode other than Filesystem in the context of inline volumes`,
      ],
    ],
  ])("%s", (_title, fields, expected) => {
    expect(createErrors(volumeAttachment, fields)).toEqual(expected);
  });

  it("rejects spec changes and an invalid attachError", () => {
    expect(
      updateErrors(volumeAttachment, at({ persistentVolumeName: "a" }), at({ persistentVolumeName: "b" })),
    ).toEqual([
      'spec: Invalid value: {"Attacher":"d.example.com","Source":{"PersistentVolumeName":"b","InlineVolumeSpec":null},"NodeName":"n"}: field is immutable',
    ]);
    const status = { attachError: { message: "m".repeat(1025), errorCode: -1 } };
    expect(
      updateErrors(volumeAttachment, at({ persistentVolumeName: "a" }), {
        ...at({ persistentVolumeName: "a" }),
        status,
      }),
    ).toEqual([
      "status.attachError.message: Too long: may not be more than 262144 bytes",
      "status.attachError.errorCode: Invalid value: -1: must be between 0 and 2147483647, inclusive",
    ]);
  });
});

describe("VolumeAttributesClass", () => {
  it("requires an immutable driverName and parameters", () => {
    expect(createErrors(volumeAttributesClass, {})).toEqual([
      "driverName: Required value",
      "parameters: Required value: must contain at least one key/value pair",
    ]);
    const at = (driverName: string, iops: string): Fields => ({ driverName, parameters: { iops } });
    expect(updateErrors(volumeAttributesClass, at("d", "1"), at("e", "2"))).toEqual([
      "driverName: Forbidden: updates to driverName are forbidden.",
      "parameters: Forbidden: updates to parameters are forbidden.",
    ]);
  });
});
