/** Judges ledgers that are written by hand. Each harmful change has a harmless twin beside it. */
import path from "node:path";
import { describe, expect, it } from "vitest";
import { keyOfObject } from "../../../diagnosis/findings/finding.js";
import type { RemovalAllowance } from "../../../testing/check/allowances.js";
import { type CheckedUnit, judge } from "../../../testing/check/judge.js";
import type {
  Inventory,
  ObservedFinding,
  PathReport,
  StockedClaim,
  StockedObject,
} from "../../../testing/check/record.js";
import { deployment, manifest } from "../../diagnosis/support.js";
import { outcome, POLICY, revision, seen, step, upgraded } from "./records.js";

const ROOT = path.resolve("/repository");

const stocked = (kind: string, name: string, rest: Partial<StockedObject> = {}): StockedObject => ({
  object: /^(Namespace|CustomResourceDefinition|PersistentVolume)$/.test(kind)
    ? { kind, name }
    : { kind, namespace: "default", name },
  uid: name,
  digest: "",
  silencedCodes: [],
  ...rest,
});
const web = stocked("Deployment", "web");
const job = { kind: "Job", namespace: "default", name: "import", isTransient: true };
const claim = (facts: Partial<StockedClaim> = {}, name = "uploads") =>
  stocked("PersistentVolumeClaim", name, { claim: { disk: "a", users: [web.object], ...facts } });
const volume = (erasesWhenReleased: boolean, name = "archive") =>
  stocked("PersistentVolume", name, { volume: { disk: "a", erasesWhenReleased, isDoomed: false } });
const set = (end: number, name = "db") =>
  stocked("StatefulSet", name, { replicas: { templates: ["data"], start: 0, end } });
function replica(ordinal: number, name = "db"): StockedObject {
  const { object } = set(1, name);
  const template = { name: "data", set: object, ordinal };
  return claim({ disk: undefined, users: [object], template }, `data-${name}-${ordinal}`);
}
const silencing = (object: StockedObject) => ({ ...object, silencedCodes: ["ErasedClaim"] });
const crd = stocked("CustomResourceDefinition", "teas.example.com");
const namespace = stocked("Namespace", "shop");
const APP = [web, claim(), volume(true, "pvc-1")];

const inventory = (objects: readonly StockedObject[]): Inventory => ({
  objects: new Map(objects.map((each) => [keyOfObject(each.object), each])),
  successors: new Map(),
});

function change(
  before: StockedObject[],
  after: StockedObject[],
  rest: Partial<CheckedUnit> = {},
  observed: ObservedFinding[] = [],
): CheckedUnit {
  const inventories = { before: inventory(before), after: inventory(after) };
  const steps = [step("upgrade", observed)];
  return {
    ...upgraded(steps),
    repository: ROOT,
    old: revision(deployment(), manifest("v1", "PersistentVolume", "archive")),
    rehearsal: { baseline: outcome(), steps, withoutSchema: [], inventories },
    ...rest,
  };
}

const summarize = ({ verdict, findings }: PathReport): string =>
  [verdict, ...findings.map(({ severity, code }) => `${severity} ${code}`)].join(", ");
const flag = (name: string): RemovalAllowance => ({ name, source: "flag", base: ROOT });
const judgeWith = (units: CheckedUnit[], ...names: string[]) =>
  judge(units, { ...POLICY, allowances: names.map(flag) });

const ERASED = "failed, error ErasedClaim";
const STRANDED = "failed, error StrandedClaim";
const DELETED = "failed, error DeletedObject";

describe("the ledger", () => {
  const unused = claim({ users: [] });
  const kept = claim({ users: [], isProtected: true });
  const running = (image: string, home = "default"): StockedObject => ({
    ...web,
    object: { ...web.object, namespace: home },
    workload: { images: { app: image }, pods: ["a"] },
  });
  it.each<[string, StockedObject[], StockedObject[], string]>([
    ["nothing changes", APP, APP, "passed"],
    ["a claim goes with its workload", APP, [], ERASED],
    ["a workload without a claim goes", [web], [], "passed"],
    ["a claim is replaced", APP, [web, { ...claim({ disk: "b" }), uid: "new" }], ERASED],
    ["a claim that nothing used goes", [claim({ users: [], disk: undefined })], [], ERASED],
    ["a claim that nothing used stays", [unused], [unused], "passed"],
    ["a claim goes, and its volume stays", [web, claim(), volume(false)], [volume(false)], STRANDED],
    [
      "another claim takes the volume",
      [web, claim(), volume(false)],
      [web, claim({}, "files"), volume(false)],
      "passed",
    ],
    ["a claim loses its workload", APP, [unused], STRANDED],
    ["another workload takes the claim", APP, [claim({ users: [set(1).object] })], "passed"],
    ["a claim is left to a Job", APP, [claim({ users: [job] })], STRANDED],
    ["a Job's claim goes", [claim({ users: [job] })], [], "passed"],
    ["a claim ends with its pod", [claim({ users: [], isEphemeral: true })], [], "passed"],
    [
      "a protected claim loses its workload",
      APP,
      [claim({ users: [], isProtected: true })],
      "passed, warning StrandedClaim",
    ],
    ["a protected claim's workload moves", [running("nginx:1"), claim()], [kept, running("nginx:2", "shop")], STRANDED],
    [
      "another program has that workload's name elsewhere",
      [running("nginx:1"), claim()],
      [kept, running("caddy:2", "shop")],
      "passed, warning StrandedClaim",
    ],
    ["a workload gives up a protected claim", APP, [web, claim({ users: [], isProtected: true })], STRANDED],
    ["a StatefulSet goes with its claims", [set(2), replica(0), replica(1)], [], ERASED],
    ["a scale-down deletes a claim", [set(2), replica(0), replica(1)], [set(1), replica(0)], ERASED],
    ["a claim's own workload silences the code", APP, [silencing(web)], "passed"],
    ["another workload silences the code", APP, [silencing(set(1))], ERASED],
    ["the namespace silences the code", APP, [silencing(stocked("Namespace", "default"))], "passed"],
    ["a CRD goes", [crd], [], DELETED],
    ["a CRD is replaced", [crd], [{ ...crd, uid: "new" }], DELETED],
    ["a CRD changes", [crd], [{ ...crd, digest: "new" }], "passed"],
    ["a Namespace goes", [namespace], [], DELETED],
    ["a defined volume goes", [volume(false)], [], DELETED],
    ["a volume is declared again under another name", [volume(false)], [volume(false, "other")], "passed"],
  ])("judges an upgrade in which %s", (_, before, after, expected) => {
    expect(judgeWith([change(before, after)]).map(summarize)).toEqual([expected]);
  });

  it("accounts for each object", () => {
    const unit = change([web, crd, namespace, set(1)], [web, { ...crd, digest: "new" }, { ...namespace, uid: "new" }]);
    expect(judgeWith([unit])[0].changes.map(({ name, fate }) => `${name} ${fate}`)).toEqual([
      "teas.example.com changed",
      "shop replaced",
      "db deleted",
    ]);
  });

  it.each([
    ["a rollout", ["c", "d"], true],
    ["a scale-up", ["a", "b", "c"], undefined],
    ["a scale-down", ["a"], undefined],
  ])("tells whether %s restarts a workload", (_, pods, isRestarted) => {
    const before = { ...web, workload: { images: {}, pods: ["a", "b"] } };
    const after = { ...web, digest: "new", workload: { images: {}, pods } };
    expect(judgeWith([change([before], [after])])[0].changes).toEqual([
      { ...web.object, fate: "changed", isRestarted },
    ]);
  });

  it.each([
    ["a hook", { "helm.sh/hook": "pre-upgrade" }, 0],
    ["another object", {}, 1],
  ])("knows whether to list that %s is replaced", (_, annotations, count) => {
    const account = stocked("ServiceAccount", "setup");
    const old = revision({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "setup", annotations } });
    expect(judgeWith([change([account], [{ ...account, uid: "new" }], { old })])[0].changes).toHaveLength(count);
  });

  it("reports an erasure once, although it is seen before and after it happens, and leaves a need behind", () => {
    const erasures = ["doomed", "erased"].map((key) =>
      seen("warning", "ErasedClaim", { key, claims: [claim().object] }),
    );
    const need = seen("error", "UndefinedObject", { subject: claim().object });
    const unit = change(APP, [web], {}, [...erasures, need]);
    expect(judgeWith([unit]).map(summarize)).toEqual([ERASED]);
    expect(judgeWith([unit], "pvc/uploads").map(summarize)).toEqual(["failed, error UndefinedObject"]);
  });

  it("takes a custom object that names a claim for its user", () => {
    const rollout = manifest("argoproj.io/v1alpha1", "Rollout", "web", { spec: { claimName: "uploads" } });
    const unit = change(APP, [unused], { current: revision(deployment(), rollout) });
    expect(judgeWith([unit]).map(summarize)).toEqual(["passed"]);
  });

  it("takes nothing for removed if a document cannot be read", () => {
    const unit = change(APP, [], { findings: [seen("error", "InvalidManifest").finding] });
    expect(judgeWith([unit]).map(summarize)).toEqual(["failed, error InvalidManifest"]);
  });

  it("warns of a moved object only if it holds data", () => {
    const movedObjects = new Map([web, namespace].map(({ object }) => [keyOfObject(object), "infra"]));
    const unit = change([web, namespace], [web, namespace], { movedObjects });
    expect(judgeWith([unit]).map(summarize)).toEqual(["passed, warning MovedObject"]);
  });

  it.each([
    ["warning", "the cause"],
    ["note", "the data on claim uploads is erased"],
  ] as const)("reports a loss once if the diagnosis has a %s", (severity, message) => {
    const observed = seen(severity, "ErasedClaim", { claims: [claim().object] });
    const [{ findings }] = judgeWith([change(APP, [], {}, [observed])]);
    expect(findings).toMatchObject([{ severity: "error", message: expect.stringContaining(message) }]);
    expect(findings[0].message).toMatch(/--allow-removal pvc\/uploads, .*"Allow-Removal: pvc\/uploads"/);
    expect(judgeWith([change(APP, [], {}, [observed])], "pvc/uploads").map(summarize)).toEqual(["passed"]);
  });
});

describe("an acknowledgement", () => {
  const UNUSED = `${ERASED}, warning UnusedAllowance`;
  const database = [set(2), replica(0), replica(1)];
  it.each<[string, StockedObject[], string]>([
    ["pvc/uploads", APP, "passed"],
    ["PersistentVolumeClaim/uploads", APP, "passed"],
    ["default/pvc/uploads", APP, "passed"],
    ["./app/:default/pvc/uploads", APP, "passed"],
    ["pvc/upload", APP, UNUSED],
    ["pv/uploads", APP, UNUSED],
    ["shop/pvc/uploads", APP, UNUSED],
    ["other:pvc/uploads", APP, UNUSED],
    ["app", APP, UNUSED],
    ["pvc/data", database, "passed"],
    ["pvc/data-db", database, "passed"],
    ["pvc/data-db-0", database, ERASED],
    ["pvc/data", [...database, replica(0, "cache")], "none"],
    ["crd/teas.example.com", [crd], "passed"],
    ["ns/shop", [namespace, ...APP], ERASED],
  ])("is matched by the name %s", (name, before, expected) => {
    expect(judgeWith([change(before, [])], name).map(summarize)).toEqual([expected]);
  });

  it("needs a path if two overlays remove the claim, and the error prints that name", () => {
    const units = ["prod", "staging"].map((name) =>
      change(APP, [], { path: name, absolutePath: path.join(ROOT, "apps", name) }),
    );
    expect(judgeWith(units, "pvc/uploads")).toMatchObject([{ verdict: "none" }, { verdict: "none" }]);
    const reports = judgeWith(units, "apps/prod:default/pvc/uploads");
    expect(reports.map(summarize)).toEqual(["passed", ERASED]);
    expect(reports[0].allowedRemovals).toEqual([
      { what: "persistentvolumeclaim/uploads", by: "--allow-removal apps/prod:default/pvc/uploads" },
    ]);
    expect(reports[1].findings[0].message).toMatch(
      /--allow-removal staging:default\/pvc\/uploads, .*"Allow-Removal: apps\/staging:default\/pvc\/uploads"/,
    );
  });

  it("covers all that a deleted folder had, even if that cannot be rendered", () => {
    const deletedFolders = [path.join(ROOT, "app")];
    const broken = change([], [], { deletedFolders, reason: "main does not install", rehearsal: undefined });
    const units = [change([...APP, crd], [], { deletedFolders }), broken];
    expect(judgeWith(units)).toMatchObject([
      { verdict: "failed" },
      { verdict: "none", reason: expect.stringContaining("--allow-removal app,") },
    ]);
    expect(judgeWith(units, "app").map(summarize)).toEqual(["passed", "passed"]);
  });

  it("is not called unused if an upgrade was refused", () => {
    const refused = upgraded([step("upgrade", [], { refusals: [seen("error", "InvalidManifest")] })]);
    expect(judgeWith([refused], "pvc/uploads").map(summarize)).toEqual(["failed, error InvalidManifest"]);
  });
});
