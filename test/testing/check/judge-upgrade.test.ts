/** Judges records that are written by hand. Each harmful change has a harmless twin beside it. */
import { describe, expect, it } from "vitest";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import { type CheckedUnit, judge } from "../../../testing/check/judge.js";
import type {
  ChangedSecret,
  Inventory,
  ObservedFinding,
  Rollout,
  StaleVariables,
  UpgradeFacts,
  WatchedService,
  WatchedWorkload,
} from "../../../testing/check/record.js";
import { deployment, manifest } from "../../diagnosis/support.js";
import { POLICY, revision, seen, step, upgraded } from "./records.js";

const ref = (kind: string, name = "shop") => ({ kind, namespace: "default", name });

function summarize(unit: CheckedUnit): string {
  const [{ findings }] = judge([unit], POLICY);
  return findings.map(({ severity, code }) => `${severity} ${code}`).join(", ") || "nothing";
}

const afterUpgrade = (facts: UpgradeFacts, observed: ObservedFinding[] = []): string =>
  summarize(upgraded([{ ...step("upgrade", observed), ...facts }]));

const watched = (rollout: Partial<Rollout> = {}, rest: Partial<WatchedWorkload> = {}): WatchedWorkload => ({
  object: ref("Deployment"),
  replicasBefore: 4,
  readyBefore: 4,
  fewestReady: 3,
  fewestReplicas: 4,
  rollout: { replicas: 4, maxUnavailable: 1, silencedCodes: [], ...rollout },
  ...rest,
});

const emptied = (rest: Partial<WatchedService> = {}): WatchedService => ({
  object: ref("Service"),
  backends: [{ workload: ref("Deployment"), pods: 4 }],
  wasEmptied: true,
  isEmpty: false,
  isReplaced: false,
  before: { selector: { app: "shop" }, targetPorts: ["80"] },
  after: { selector: { app: "shop", tier: "web" }, targetPorts: ["80"] },
  silencedCodes: [],
  ...rest,
});

const selecting = (pods: number, name = "shop") => ({ workload: ref("Deployment", name), pods });
const about = (kind: string, observation: ObservedFinding): ObservedFinding => ({
  ...observation,
  finding: { ...observation.finding, object: ref(kind) },
});
const [OUTAGE, STATED] = ["error ServiceOutage", "note ServiceOutage"];

describe("the availability during an upgrade", () => {
  it.each<[string, WatchedService, WatchedWorkload, string]>([
    ["loses the pods of a rolling workload", emptied(), watched(), OUTAGE],
    ["keeps an endpoint", emptied({ wasEmptied: false }), watched(), "nothing"],
    ["silences the code", emptied({ silencedCodes: ["ServiceOutage"] }), watched(), "nothing"],
    ["is replaced", emptied({ isReplaced: true }), watched(), STATED],
    ["selected one pod", emptied({ backends: [selecting(1)] }), watched(), STATED],
    [
      "selected no more pods than may go",
      emptied({ backends: [selecting(2)] }),
      watched({ maxUnavailable: 2 }),
      STATED,
    ],
    ["selected a bare pod too", emptied({ backends: [selecting(1, "debug"), selecting(4)] }), watched(), OUTAGE],
    ["selected one pod of two workloads", emptied({ backends: [selecting(1, "a"), selecting(1)] }), watched(), STATED],
    ["has a workload that recreates its pods", emptied(), watched({ maxUnavailable: 4 }, { fewestReady: 0 }), STATED],
    ["has a workload that is scaled to zero", emptied(), watched({ replicas: 0 }, { fewestReady: 0 }), STATED],
    ["has a workload that keeps one replica", emptied(), watched({ replicas: 1 }, { fewestReady: 0 }), STATED],
    ["has a workload that is renamed", emptied(), watched({}, { rollout: undefined, fewestReady: 0 }), STATED],
    ["stays empty beside its single pod", emptied({ backends: [selecting(1)], isEmpty: true }), watched(), OUTAGE],
    ["stays empty after its pods are recreated", emptied({ isEmpty: true }), watched({ maxUnavailable: 4 }), OUTAGE],
    ["is replaced by one that stays empty", emptied({ isReplaced: true, isEmpty: true }), watched(), OUTAGE],
    ["stays empty without replicas", emptied({ isEmpty: true }), watched({ replicas: 0 }, { fewestReady: 0 }), STATED],
    ["outlives its workload", emptied({ isEmpty: true }), watched({}, { rollout: undefined, fewestReady: 0 }), STATED],
    ["loses its pods with the workload", emptied(), watched({}, { fewestReady: 0 }), OUTAGE],
  ])("judges a Service that %s", (_, service, workload, expected) => {
    expect(afterUpgrade({ availability: { services: [service], workloads: [workload] } })).toBe(expected);
  });

  it.each<[string, WatchedWorkload, string]>([
    ["stays within its strategy", watched(), "nothing"],
    ["falls below its strategy", watched({}, { fewestReady: 2 }), "warning TooFewReadyPods"],
    ["silences the code", watched({ silencedCodes: ["TooFewReadyPods"] }, { fewestReady: 2 }), "nothing"],
    ["is scaled down", watched({ replicas: 2 }, { fewestReady: 1 }), "nothing"],
    ["is scaled up", watched({ replicas: 9 }, { fewestReady: 4 }), "nothing"],
    ["had a pod that was not ready", watched({}, { readyBefore: 3, fewestReady: 2 }), "nothing"],
    ["had no ready pod", watched({}, { readyBefore: 0, fewestReady: 0 }), "nothing"],
  ])("judges a workload that %s", (_, workload, expected) => {
    expect(afterUpgrade({ availability: { services: [], workloads: [workload] } })).toBe(expected);
  });

  it.each<[string, ObservedFinding, string]>([
    ["pods that crash", seen("error", "Restarting"), "error Restarting"],
    ["a port that no pod has", about("Service", seen("error", "UnknownTargetPort")), "error UnknownTargetPort"],
    ["a selector that matches nothing", about("Service", seen("warning", "MisspeltSelector")), OUTAGE],
  ])("reports one finding for %s", (_, observation, expected) => {
    const availability = { services: [emptied()], workloads: [watched()] };
    expect(afterUpgrade({ availability }, [observation])).toBe(expected);
  });

  it.each([
    ["the same program", "shop:2", OUTAGE],
    ["another program", "blog:1", STATED],
  ])("judges a Service that stays empty beside a new workload with %s", (_, image, expected) => {
    const inventoryOf = (name: string, app: string): Inventory => {
      const object = ref("Deployment", name);
      const stocked = { object, uid: name, digest: "", silencedCodes: [], workload: { images: { app }, pods: ["a"] } };
      return { objects: new Map([[keyOfObject(object), stocked]]), successors: new Map() };
    };
    const availability = { services: [emptied({ isEmpty: true })], workloads: [watched({}, { rollout: undefined })] };
    const steps = [{ ...step("upgrade"), availability }];
    const inventories = { before: inventoryOf("shop", "shop:1"), after: inventoryOf("store", image) };
    const rehearsal = { steps, inventories, replaced: [], withoutSchema: [] };
    expect(summarize({ ...upgraded(steps), rehearsal })).toBe(expected);
  });

  it("reports an outage of both upgrades once, and none of an upgrade that was refused", () => {
    const availability = { services: [emptied()], workloads: [watched()] };
    const both = [step("upgrade"), step("self-upgrade")].map((record) => ({ ...record, availability }));
    expect(summarize(upgraded(both))).toBe(OUTAGE);
    const refused = step("upgrade", [], { refusals: [about("Job", seen("error", "InvalidManifest"))] });
    expect(summarize(upgraded([{ ...refused, availability }]))).toBe("error InvalidManifest");
  });
});

describe("changed variables", () => {
  const WARNING = "warning StaleVariables";
  const secret = ref("Secret", "settings");
  const stale: StaleVariables = {
    workload: ref("Deployment"),
    source: ref("ConfigMap", "settings"),
    variables: ["MODE"],
    isInvented: false,
    holdsPodsBack: false,
    workloadAnnotations: {},
    sourceAnnotations: {},
    silencedCodes: [],
  };

  it.each<[string, Partial<StaleVariables>, string]>([
    ["a ConfigMap", {}, WARNING],
    ["a new key of a Secret", { source: secret }, WARNING],
    ["a Secret whose change is silenced", { source: secret, silencedCodes: ["StaleSecret"] }, "nothing"],
    ["a stand-in", { isInvented: true }, "nothing"],
    ["a workload that holds its pods back", { holdsPodsBack: true }, "nothing"],
    ["a workload that silences the code", { silencedCodes: ["StaleVariables"] }, "nothing"],
  ])("are judged for %s", (_, facts, expected) => {
    expect(afterUpgrade({ staleVariables: [{ ...stale, ...facts }] })).toBe(expected);
  });

  const AUTO = { "reloader.stakater.com/auto": "true" };
  it.each<[Record<string, string>, Record<string, string>, string]>([
    [AUTO, {}, "nothing"],
    [{ "reloader.stakater.com/auto": "false" }, {}, WARNING],
    [AUTO, { "reloader.stakater.com/ignore": "true" }, WARNING],
    [{ ...AUTO, "configmaps.exclude.reloader.stakater.com/reload": "settings" }, {}, WARNING],
    [{ "configmap.reloader.stakater.com/auto": "true" }, {}, "nothing"],
    [{ "secret.reloader.stakater.com/auto": "true" }, {}, WARNING],
    [{ "configmap.reloader.stakater.com/reload": "other, settings" }, {}, "nothing"],
    [{ "configmap.reloader.stakater.com/reload": "set.*" }, {}, "nothing"],
    [{ "configmap.reloader.stakater.com/reload": "other" }, {}, WARNING],
    [{ "reloader.stakater.com/search": "true" }, { "reloader.stakater.com/match": "true" }, "nothing"],
    [{ "reloader.stakater.com/search": "true" }, {}, WARNING],
    [{ "wave.pusher.com/update-on-config-change": "true" }, {}, "nothing"],
    [{ "configmap.fabric8.io/update-on-change": "settings" }, {}, "nothing"],
    [{}, { "kapp.k14s.io/versioned": "" }, "nothing"],
    [{}, { "strategy.spinnaker.io/versioned": "false" }, WARNING],
  ])("are judged with the annotations %j and %j", (workloadAnnotations, sourceAnnotations, expected) => {
    expect(afterUpgrade({ staleVariables: [{ ...stale, workloadAnnotations, sourceAnnotations }] })).toBe(expected);
  });

  it("are no finding while the rollout that would apply them is stuck", () => {
    expect(afterUpgrade({ staleVariables: [stale] }, [seen("error", "NotReady")])).toBe("error NotReady");
  });

  it("leave a changed password to StaleSecret, even with Reloader", () => {
    const observed = [seen("warning", "StaleSecret", { subject: secret })];
    for (const workloadAnnotations of [{}, AUTO]) {
      const staleVariables = [{ ...stale, source: secret, workloadAnnotations }];
      expect(afterUpgrade({ staleVariables }, observed)).toBe("error StaleSecret");
    }
  });
});

describe("a Secret that the upgrade to itself changes", () => {
  const WARNING = "warning RegeneratedSecret";
  const changed: ChangedSecret = {
    object: ref("Secret"),
    keys: [{ key: "cookie", change: "generated" }],
    isHook: false,
    isReadByWorkload: false,
    silencedCodes: [],
  };

  it.each<[string, Partial<ChangedSecret>, string]>([
    ["a generated value", {}, WARNING],
    ["a certificate", { keys: [{ key: "tls.crt", change: "renewed" }] }, "nothing"],
    ["the chart's version", { keys: [{ key: "version", change: "derived" }] }, "nothing"],
    ["only hooks as readers", { isHook: true }, "nothing"],
    ["a hook's annotation and a workload as reader", { isHook: true, isReadByWorkload: true }, WARNING],
    ["the code silenced", { silencedCodes: ["RegeneratedSecret"] }, "nothing"],
  ])("is judged with %s", (_, facts, expected) => {
    const selfUpgrade = { ...step("self-upgrade"), changedSecrets: [{ ...changed, ...facts }] };
    expect(summarize(upgraded([step("upgrade"), selfUpgrade]))).toBe(expected);
  });
});

describe("a CRD of a chart", () => {
  const WARNING = "warning UnappliedCRD";
  const crd = (version: string, annotations = {}) => ({
    ...manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "", { spec: { versions: [{ name: version }] } }),
    metadata: { name: "teas.example.com", annotations },
  });
  function chartWith(file: string, object: object | undefined) {
    const crds = revision(...(object ? [object] : [])).objects.map((item) => ({ ...item, file: `app/${file}` }));
    const rest = revision(deployment());
    return { ...rest, objects: [...rest.objects, ...crds], chart: { folder: "", release: "shop", flags: [] } };
  }

  it.each<[string, string, object | undefined, object, string]>([
    ["has changed", "crds/teas.yaml", crd("v1"), crd("v2"), WARNING],
    ["has changed", "charts/db/crds/v1/teas.yaml", crd("v1"), crd("v2"), WARNING],
    ["has changed", "templates/crds/teas.yaml", crd("v1"), crd("v2"), "nothing"],
    ["has changed", "charts/crds/templates/teas.yaml", crd("v1"), crd("v2"), "nothing"],
    ["is new", "crds/teas.yaml", undefined, crd("v1"), WARNING],
    ["has only other metadata", "crds/teas.yaml", crd("v1"), crd("v1", { generator: "2" }), "nothing"],
    [
      "is silenced",
      "crds/teas.yaml",
      crd("v1"),
      crd("v2", { "mockube.dev/ignore-warnings": "UnappliedCRD" }),
      "nothing",
    ],
  ])("is judged if it %s in %s", (_, file, old, current, expected) => {
    const unit = { ...upgraded([step("upgrade")]), old: chartWith(file, old), current: chartWith(file, current) };
    expect(summarize(unit)).toBe(expected);
  });
});
