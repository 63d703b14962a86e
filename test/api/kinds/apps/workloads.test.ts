import { describe, expect, it } from "vitest";
import { controllerRevision } from "../../../../api/kinds/apps/controllerrevision/index.js";
import { daemonSet } from "../../../../api/kinds/apps/daemonset/index.js";
import { deployment } from "../../../../api/kinds/apps/deployment/index.js";
import { replicaSet } from "../../../../api/kinds/apps/replicaset/index.js";
import { statefulSet } from "../../../../api/kinds/apps/statefulset/index.js";
import { podTemplate } from "../../../../api/kinds/core/podtemplate/index.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import { dropDisabledFields } from "../../../../api/kinds/releases/rules.js";
import type { Fixture } from "../../../support/fixture.js";

const NOW = Date.parse("2026-03-01T12:00:00Z");
const CTX = { release: DEFAULT_RELEASE, now: NOW, user: "tester" };
const template = (extra: object = {}) => ({
  metadata: { labels: { app: "web" } },
  spec: { containers: [{ name: "app", image: "registry.local/app:1" }], ...extra },
});

const SPECS = new Map<Kind, object>([
  [statefulSet, { serviceName: "web", selector: { matchLabels: { app: "web" } }, template: template() }],
  [deployment, { selector: { matchLabels: { app: "web" } }, template: template() }],
  [replicaSet, { selector: { matchLabels: { app: "web" } }, template: template() }],
  [daemonSet, { selector: { matchLabels: { app: "web" } }, template: template() }],
]);

function raw(kind: Kind, spec: object = {}, metadata: object = {}): Fixture {
  const object = { metadata: { name: "web", namespace: "shop", ...metadata }, spec: { ...SPECS.get(kind), ...spec } };
  return JSON.parse(JSON.stringify(object)) as Fixture;
}
function created(kind: Kind, spec: object = {}, metadata: object = {}): Fixture {
  const object = raw(kind, spec, { uid: "u", resourceVersion: "1", generation: 1, ...metadata });
  kind.defaults?.(object, DEFAULT_RELEASE);
  dropDisabledFields(DEFAULT_RELEASE, kind, object);
  kind.prepareForCreate?.(object, CTX);
  return object;
}
const texts = (errors: readonly { field: string; message: string }[] = []) =>
  errors.map((e) => `${e.field}: ${e.message}`);
const createErrors = (kind: Kind, spec: object = {}) => texts(kind.validate?.(created(kind, spec), DEFAULT_RELEASE));
function updated(
  kind: Kind,
  old: Fixture,
  change: (o: Fixture) => void,
): { object: Fixture; errors: string[]; moved: boolean } {
  const object = structuredClone(old);
  change(object);
  kind.defaults?.(object, DEFAULT_RELEASE);
  dropDisabledFields(DEFAULT_RELEASE, kind, object, old);
  kind.prepareForUpdate?.(object, old, CTX);
  const errors = texts(kind.validateUpdate?.(object, old, DEFAULT_RELEASE));
  return { object, errors, moved: typeof kind.generation === "function" && kind.generation(object, old) };
}
function statusErrors(kind: Kind, status: object, before: object = {}): string[] {
  const old = created(kind);
  old.status = { ...old.status, ...before };
  const object = structuredClone(old);
  object.status = status;
  if (!kind.status || kind.status === true) throw new Error("no status view");
  kind.status.prepareForUpdate(object, old, CTX);
  return texts(kind.status.validateUpdate(object, old, DEFAULT_RELEASE));
}

const ALL = [statefulSet, deployment, replicaSet, daemonSet];

describe("workload defaulting", () => {
  it.each(ALL.map((k) => [k.kind, k] as const))("is idempotent for %s", (_name, kind) => {
    const object = raw(kind);
    kind.defaults?.(object, DEFAULT_RELEASE);
    const once = structuredClone(object);
    kind.defaults?.(object, DEFAULT_RELEASE);
    expect(object).toEqual(once);
  });

  it.each(ALL.map((k) => [k.kind, k] as const))("does not apply pod-only defaults to a %s template", (_name, kind) => {
    const object = raw(kind, {
      template: template({ containers: [{ name: "app", image: "i", resources: { limits: { cpu: "1" } } }] }),
    });
    kind.defaults?.(object, DEFAULT_RELEASE);
    const { spec } = object.spec.template;
    expect(spec.enableServiceLinks).toBeUndefined();
    expect(spec.containers[0].resources).toEqual({ limits: { cpu: "1" } });
    expect(spec).toMatchObject({
      dnsPolicy: "ClusterFirst",
      restartPolicy: "Always",
      terminationGracePeriodSeconds: 30,
    });
  });

  it("sets the defaults of a StatefulSet and its claim templates", () => {
    const claim = {
      metadata: { name: "data" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    };
    const { spec } = created(statefulSet, { volumeClaimTemplates: [claim] });
    expect(spec).toMatchObject({
      replicas: 1,
      revisionHistoryLimit: 10,
      podManagementPolicy: "OrderedReady",
      updateStrategy: { type: "RollingUpdate", rollingUpdate: { partition: 0 } },
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
    });
    expect(spec.volumeClaimTemplates[0]).toMatchObject({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      spec: { volumeMode: "Filesystem" },
      status: { phase: "Pending" },
    });
  });

  it("sets the defaults of a Deployment", () => {
    expect(created(deployment).spec).toMatchObject({
      replicas: 1,
      revisionHistoryLimit: 10,
      progressDeadlineSeconds: 600,
      strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: "25%", maxUnavailable: "25%" } },
    });
    expect(created(deployment, { strategy: { type: "Recreate" } }).spec.strategy).toEqual({ type: "Recreate" });
  });

  it("sets the updateStrategy of a DaemonSet", () => {
    expect(created(daemonSet).spec.updateStrategy).toEqual({
      type: "RollingUpdate",
      rollingUpdate: { maxUnavailable: 1, maxSurge: 0 },
    });
    expect(created(daemonSet, { updateStrategy: { type: "OnDelete" } }).spec.updateStrategy).toEqual({
      type: "OnDelete",
    });
  });
});

const MISMATCH =
  'spec.template.metadata.labels: Invalid value: {"app":"web"}: `selector` does not match template `labels`';

describe("workload validation", () => {
  it.each<[string, Kind, object, string[]]>([
    ["a StatefulSet without a selector", statefulSet, { selector: null }, ["spec.selector: Required value", MISMATCH]],
    ["a ReplicaSet without a selector", replicaSet, { selector: null }, ["spec.selector: Required value", MISMATCH]],
    ["a DaemonSet without a selector", daemonSet, { selector: null }, [MISMATCH]],
    [
      "an empty StatefulSet selector",
      statefulSet,
      { selector: {} },
      ["spec.selector: Invalid value: {}: empty selector is invalid for statefulset"],
    ],
    [
      "an empty ReplicaSet selector",
      replicaSet,
      { selector: {} },
      ["spec.selector: Invalid value: {}: empty selector is invalid for deployment"],
    ],
    [
      "an empty DaemonSet selector",
      daemonSet,
      { selector: {} },
      ["spec.selector: Invalid value: {}: empty selector is invalid for daemonset"],
    ],
    [
      "a selector that does not match the template",
      deployment,
      { selector: { matchLabels: { app: "other" } } },
      [MISMATCH],
    ],
    [
      "negative replicas",
      deployment,
      { replicas: -1 },
      ["spec.replicas: Invalid value: -1: must be greater than or equal to 0"],
    ],
    [
      "restartPolicy Never and activeDeadlineSeconds",
      replicaSet,
      { template: template({ restartPolicy: "Never", activeDeadlineSeconds: 5 }) },
      [
        'spec.template.spec.restartPolicy: Unsupported value: "Never": supported values: "Always"',
        "spec.template.spec.activeDeadlineSeconds: Forbidden: activeDeadlineSeconds in ReplicaSet is not Supported",
      ],
    ],
    [
      "an unknown podManagementPolicy",
      statefulSet,
      { podManagementPolicy: "Random" },
      ["spec.podManagementPolicy: Invalid value: \"Random\": must be 'OrderedReady' or 'Parallel'"],
    ],
    [
      "rollingUpdate with OnDelete",
      statefulSet,
      { updateStrategy: { type: "OnDelete", rollingUpdate: { partition: 2 } } },
      [
        'spec.updateStrategy.rollingUpdate: Invalid value: {"Partition":2,"MaxUnavailable":null}: only allowed for updateStrategy \'RollingUpdate\'',
      ],
    ],
    [
      "a claim template without accessModes or size",
      statefulSet,
      { volumeClaimTemplates: [{ metadata: { name: "d" }, spec: { resources: { requests: { storage: "0" } } } }] },
      [
        "spec.volumeClaimTemplates[0].spec.accessModes: Required value: at least 1 access mode is required",
        'spec.volumeClaimTemplates[0].spec.resources[storage]: Invalid value: "0": must be greater than zero',
      ],
    ],
    [
      "a serviceName with dots",
      statefulSet,
      { serviceName: "a.b" },
      ['spec.serviceName: Invalid value: "a.b": must not contain dots'],
    ],
    [
      "maxSurge and maxUnavailable both 0",
      deployment,
      { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: "0%" } } },
      ['spec.strategy.rollingUpdate.maxUnavailable: Invalid value: "0%": may not be 0 when `maxSurge` is 0'],
    ],
    [
      "rollingUpdate with Recreate",
      deployment,
      { strategy: { type: "Recreate", rollingUpdate: {} } },
      ["spec.strategy.rollingUpdate: Forbidden: may not be specified when strategy `type` is 'Recreate'"],
    ],
    [
      "a progress deadline within minReadySeconds",
      deployment,
      { minReadySeconds: 10, progressDeadlineSeconds: 10 },
      ["spec.progressDeadlineSeconds: Invalid value: 10: must be greater than minReadySeconds"],
    ],
    [
      "a DaemonSet with both maxSurge and maxUnavailable",
      daemonSet,
      { updateStrategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } } },
      ["spec.updateStrategy.rollingUpdate.maxSurge: Invalid value: 1: may not be set when maxUnavailable is non-zero"],
    ],
  ])("rejects %s", (_name, kind, spec, errors) => {
    expect(createErrors(kind, spec)).toEqual(errors);
  });

  it("lets a claim template override a pod volume of the same name", () => {
    const volumeClaimTemplates = [
      {
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
      },
    ];
    const containers = [{ name: "app", image: "i", volumeDevices: [{ name: "data", devicePath: "/dev/x" }] }];
    expect(
      createErrors(statefulSet, {
        volumeClaimTemplates,
        template: template({ containers, volumes: [{ name: "data", emptyDir: {} }] }),
      }),
    ).toEqual([]);
  });
});

describe("workload updates", () => {
  it("allows changes only to a StatefulSet's mutable fields", () => {
    const old = created(statefulSet);
    expect(
      updated(statefulSet, old, (o) => {
        o.spec.replicas = 5;
        o.spec.ordinals = { start: 2 };
        o.spec.minReadySeconds = 3;
        o.spec.template.spec.containers[0].image = "registry.local/app:2";
        o.spec.persistentVolumeClaimRetentionPolicy.whenScaled = "Delete";
      }),
    ).toMatchObject({ errors: [], moved: true });
    const message =
      "spec: Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";
    expect(updated(statefulSet, old, (o) => (o.spec.serviceName = "other")).errors).toEqual([message]);
    expect(updated(statefulSet, old, (o) => (o.spec.podManagementPolicy = "Parallel")).errors).toEqual([message]);
    expect(
      updated(statefulSet, old, (o) => (o.spec.volumeClaimTemplates = [{ metadata: { name: "d" } }])).errors,
    ).toEqual([message]);
  });

  it("drops a StatefulSet's maxUnavailable, whose feature gate is off", () => {
    expect(
      created(statefulSet, { updateStrategy: { rollingUpdate: { maxUnavailable: "120%" } } }).spec.updateStrategy
        .rollingUpdate,
    ).toEqual({ partition: 0 });
  });

  it.each([deployment, replicaSet, daemonSet].map((k) => [k.kind, k] as const))(
    "rejects a change to a %s's selector",
    (_name, kind) => {
      const { errors } = updated(kind, created(kind), (o) => {
        o.spec.selector = { matchLabels: { app: "z" } };
        o.spec.template.metadata.labels.app = "z";
      });
      expect(errors).toEqual(['spec.selector: Invalid value: {"matchLabels":{"app":"z"}}: field is immutable']);
    },
  );

  it("increments the generation for semantic spec changes, and for a Deployment's annotations", () => {
    const sized = {
      template: template({ containers: [{ name: "app", image: "i", resources: { limits: { cpu: "1" } } }] }),
    };
    for (const kind of ALL) {
      const old = created(kind, sized);
      expect(updated(kind, old, (o) => (o.spec.template.spec.containers[0].resources.limits.cpu = "1000m")).moved).toBe(
        false,
      );
      expect(updated(kind, old, (o) => (o.spec.minReadySeconds = 1)).moved).toBe(true);
      expect(updated(kind, old, (o) => (o.metadata.annotations = { ...o.metadata.annotations, note: "x" })).moved).toBe(
        kind === deployment,
      );
    }
  });

  it("increments a DaemonSet's template generation annotation when the template changes", () => {
    expect(daemonSet.conversionFault?.(raw(daemonSet))).toBeUndefined();
    expect(
      daemonSet.conversionFault?.(
        raw(daemonSet, {}, { annotations: { "deprecated.daemonset.template.generation": "+7" } }),
      ),
    ).toBeUndefined();
    const key = "deprecated.daemonset.template.generation";
    const old = created(daemonSet);
    expect(old.metadata.annotations?.[key]).toBe("1");
    expect(updated(daemonSet, old, (o) => (o.spec.minReadySeconds = 1)).object.metadata.annotations?.[key]).toBe("1");
    expect(
      updated(daemonSet, old, (o) => {
        o.spec.template.spec.containers[0].image = "i:2";
        o.metadata.annotations = {};
      }).object.metadata.annotations?.[key],
    ).toBe("2");
  });
});

describe("workload status", () => {
  it.each<[string, Kind, object, object, string[]]>([
    [
      "readyReplicas above replicas",
      statefulSet,
      { replicas: 1, readyReplicas: 2 },
      {},
      ["status.readyReplicas: Invalid value: 2: cannot be greater than status.replicas"],
    ],
    [
      "a StatefulSet's availableReplicas above readyReplicas",
      statefulSet,
      { replicas: 2, availableReplicas: 1 },
      {},
      ["status.availableReplicas: Invalid value: 1: cannot be greater than status.readyReplicas"],
    ],
    [
      "a Deployment's availableReplicas above readyReplicas",
      deployment,
      { replicas: 2, availableReplicas: 1 },
      {},
      ["status.availableReplicas: Invalid value: 1: cannot be greater than readyReplicas"],
    ],
    [
      "negative replicas",
      replicaSet,
      { replicas: -1 },
      {},
      ["status.replicas: Invalid value: -1: must be greater than or equal to 0"],
    ],
    [
      "a decreased collisionCount",
      deployment,
      { replicas: 0 },
      { collisionCount: 1 },
      ["status.collisionCount: Invalid value: 0: cannot be decremented"],
    ],
  ])("rejects %s", (_name, kind, status, before, errors) => {
    const got = statusErrors(kind, status, before);
    expect(got.slice(0, errors.length)).toEqual(errors);
  });
});

describe("workload printers", () => {
  const row = (kind: Kind, spec: object, status: object, metadata: object = {}) => {
    const object = created(kind, spec, { creationTimestamp: "2026-03-01T11:58:00Z", ...metadata });
    object.status = status;
    const { cells } = kind.printer?.row(object, CTX) ?? { cells: [] };
    expect(cells).toHaveLength(kind.printer?.columns.length ?? -1);
    return cells;
  };

  it("prints the columns of each workload kind", () => {
    expect(row(statefulSet, { replicas: 3 }, { readyReplicas: 2 })).toEqual([
      "web",
      "2/3",
      "2m",
      "app",
      "registry.local/app:1",
    ]);
    expect(row(deployment, {}, { readyReplicas: 1, updatedReplicas: 1, availableReplicas: 1 })).toEqual([
      "web",
      "1/1",
      1,
      1,
      "2m",
      "app",
      "registry.local/app:1",
      "app=web",
    ]);
    expect(row(replicaSet, { replicas: 2 }, { replicas: 1 })).toEqual([
      "web",
      2,
      1,
      0,
      "2m",
      "app",
      "registry.local/app:1",
      "app=web",
    ]);
    expect(row(daemonSet, {}, { desiredNumberScheduled: 2, numberReady: 1 })).toEqual([
      "web",
      2,
      0,
      1,
      0,
      0,
      "<none>",
      "2m",
      "app",
      "registry.local/app:1",
      "app=web",
    ]);
  });

  it("prints a ControllerRevision's controller with its group", () => {
    const object = {
      metadata: {
        name: "web-1",
        ownerReferences: [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "web", uid: "u", controller: true }],
      },
      revision: 3,
    };
    expect(controllerRevision.printer?.row(object as Fixture, CTX).cells.slice(0, 3)).toEqual([
      "web-1",
      "statefulset.apps/web",
      3,
    ]);
  });
});

describe("ControllerRevision and PodTemplate validation", () => {
  const errors = (data: unknown) =>
    texts(controllerRevision.validate?.({ metadata: { name: "r" }, revision: 1, data } as Fixture, DEFAULT_RELEASE));

  it("requires a revision's data to be an immutable JSON object", () => {
    expect(errors({ spec: {} })).toEqual([]);
    expect(errors(undefined)).toEqual(["data: Required value: data is mandatory"]);
    expect(errors([1])).toEqual(["data: Required value: data must be a valid JSON object"]);
    const old = {
      metadata: { name: "r", namespace: "n", resourceVersion: "1" },
      revision: 1,
      data: { a: 1 },
    } as unknown as Fixture;
    expect(texts(controllerRevision.validateUpdate?.({ ...old, data: { a: 2 } }, old, DEFAULT_RELEASE))).toEqual([
      'data: Invalid value: {"a":2}: field is immutable',
    ]);
  });

  it("rejects ephemeral containers in a PodTemplate", () => {
    const object = {
      metadata: { name: "t" },
      template: template({ ephemeralContainers: [{ name: "e", image: "i" }] }),
    } as unknown as Fixture;
    podTemplate.defaults?.(object, DEFAULT_RELEASE);
    expect(texts(podTemplate.validate?.(object, DEFAULT_RELEASE))).toEqual([
      "template.spec.ephemeralContainers: Forbidden: ephemeral containers not allowed in pod template",
    ]);
  });
});
