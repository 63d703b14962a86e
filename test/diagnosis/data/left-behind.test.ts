import { appendFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { digestOf } from "../../../diagnosis/containers/credentials.js";
import { MAX_RECORDS, RecordFile } from "../../../diagnosis/records/volumes/record-file.js";
import type { Json } from "../../support/http.js";
import {
  claim,
  deployment,
  job,
  jobSpec,
  type Manifest,
  manifest,
  OPTIONS,
  script,
  start,
  statefulSet,
} from "../support.js";
import { apply, dataFindings, edited, Release, remove, startWith, withMetadata } from "./support.js";

const mounting = (mountPath = "/data", subPath?: string) => ({ volumeMounts: [{ name: "data", mountPath, subPath }] });
const onClaim = (claimName: string) => ({ volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });
const app = (claimName = "data") => deployment(mounting(), onClaim(claimName));
const setWith = (fields: object, container?: object) =>
  edited(statefulSet(container), ({ spec }) => Object.assign(spec, fields));
const OTHER_CLAIM = withMetadata(claim(), { name: "other" });
const HIDING = statefulSet(mounting("/data", "db"));
const DELETING = { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete", whenDeleted: "Delete" } };

const volumeOf = (name: string, spec: object) =>
  manifest("v1", "PersistentVolume", name, {
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], storageClassName: "manual", ...spec },
  });
const renamed = (workload: Manifest, name: string) =>
  edited(workload, ({ metadata, spec }) => {
    metadata.name = name;
    spec.selector.matchLabels = { app: name };
    spec.template.metadata.labels = { app: name };
  });
const byLabel = (version: string) =>
  edited(
    statefulSet({
      env: [{ name: "FOLDER", valueFrom: { fieldRef: { fieldPath: "metadata.labels['version']" } } }],
      volumeMounts: [{ name: "data", mountPath: "/data", subPathExpr: "$(FOLDER)" }],
    }),
    ({ spec }) => Object.assign(spec.template.metadata.labels, { version }),
  );

function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "data-history-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describe("a changed mount", () => {
  const DATA = "/var/lib/postgresql/data";
  const postgres = (mount: object, more: object = {}) => ({ image: "postgres:16", ...mount, ...more });

  it.each<[string, object, object, RegExp]>([
    [
      "a new subPath",
      {},
      mounting("/data", "db"),
      /^warning HiddenData.*\nvolume: pvc-.*\nbefore: .* at \/data\nnow: .* subPath db\n/,
    ],
    ["another path", {}, mounting("/files"), /^note MovedMount/],
    ["a trailing slash", {}, mounting("/data/"), /^$/],
    ["a wider view of the same files", mounting("/data/db", "db"), {}, /^$/],
    [
      "one subPath less",
      { volumeMounts: ["a", "b"].flatMap((name) => mounting(`/${name}`, name).volumeMounts) },
      mounting("/a", "a"),
      /^warning HiddenData.* has no claim at \/b\n/s,
    ],
    ["no mount", {}, { volumeMounts: [] }, /^warning StrandedClaim/],
    ["another path in a known image", postgres(mounting(DATA)), postgres(mounting("/files")), /^warning HiddenData/],
    [
      "another PGDATA",
      postgres(mounting(DATA)),
      postgres(mounting(DATA), { env: [{ name: "PGDATA", value: `${DATA}/a` }] }),
      /^warning HiddenData/,
    ],
    [
      "a data directory that follows",
      postgres(mounting(DATA)),
      postgres(mounting("/pg"), { env: [{ name: "PGDATA", value: "/pg" }] }),
      /^$/,
    ],
  ])("judges %s", async (_, before, after, expected) => {
    const cluster = await startWith([statefulSet(before)], { containers: "opaque" });
    expect(await dataFindings(await apply(cluster, statefulSet(after)))).toMatch(expected);
  });

  it("is reported although a sidecar still sees the files, and the removal of that sidecar is not", async () => {
    const initContainers = [
      { name: "backup", image: "example.com/backup:1", restartPolicy: "Always", ...mounting("/all") },
    ];
    const cluster = await startWith([statefulSet({}, { initContainers })]);
    const fork = await cluster.fork();
    expect(await dataFindings(await apply(cluster, statefulSet(mounting("/data", "db"), { initContainers })))).toMatch(
      /^warning HiddenData/,
    );
    expect(await dataFindings(await apply(fork, statefulSet()))).toBe("");
    await apply(fork, statefulSet({ volumeMounts: [] }, { initContainers }));
    expect(await dataFindings(fork)).toMatch(/^warning StrandedClaim/);
  });

  it("is reported after a change at zero replicas, and becomes a note after a rollback", async () => {
    const cluster = await startWith([statefulSet()]);
    await apply(cluster, setWith({ replicas: 0 }, mounting("/data", "db")));
    expect(await dataFindings(cluster)).toBe("");
    expect(await dataFindings(await apply(cluster, HIDING))).toMatch(/^warning HiddenData/);
    expect(await dataFindings(await apply(cluster, statefulSet()))).toMatch(
      /^note HiddenData: the pod has its earlier data again, .* in between\n/,
    );
  });

  it.each(["sts/shop", "pvc/data-shop-0", "namespace/default"])("can be silenced on %s", async (object) => {
    const cluster = await apply(await startWith([statefulSet()]), HIDING);
    expect((await cluster.why("pvc/data-shop-0")).text).toContain("HiddenData");
    await cluster.patch(object, { metadata: { annotations: { "mockube.dev/ignore-warnings": "HiddenData" } } });
    expect(await dataFindings(cluster)).toBe("");
  });
});

describe("a rollout that changes a mount", () => {
  const daemonSet = (container: object, spec: object) =>
    edited(deployment(container, spec), (copy) => {
      copy.kind = "DaemonSet";
      copy.spec.replicas = undefined;
    });

  it.each([
    ["StatefulSet", statefulSet, {}],
    ["DaemonSet", daemonSet, onClaim("data")],
  ])("is reported only once it has replaced the pod of a %s", async (_, workload, volumes) => {
    const lifecycle = { preStop: { sleep: { seconds: 20 } } };
    const cluster = await startWith([claim(), workload({ ...mounting(), lifecycle }, volumes)]);
    const initContainers = [{ name: "wait", ...script("sleep 100") }];
    const phases = async () => (await cluster.list("pods")).map(({ status }) => status?.phase).sort();
    await cluster.apply(workload(mounting("/data", "db"), { ...volumes, initContainers }));
    await cluster.time.advance(10_000);
    expect([await phases(), await dataFindings(cluster)]).toEqual([expect.arrayContaining(["Running"]), ""]);
    await cluster.time.advance(50_000);
    expect([await phases(), await dataFindings(cluster)]).toEqual([expect.arrayContaining(["Pending"]), ""]);
    await cluster.time.advance(120_000);
    expect(await dataFindings(cluster)).toMatch(/^warning HiddenData.*\nnow: .* subPath db\n/s);
  });

  it("is not reported while the old pod of a Deployment runs beside its replacement", async () => {
    const cluster = await startWith([claim(), OTHER_CLAIM, app()]);
    await apply(
      cluster,
      edited(app("other"), ({ spec }) => Object.assign(spec, { minReadySeconds: 90 })),
    );
    expect((await cluster.list("pods")).map(({ status }) => status?.phase)).toEqual(["Running", "Running"]);
    expect(await dataFindings(cluster)).toBe("");
    await cluster.time.advance(90_000);
    expect(await dataFindings(cluster)).toMatch(/^warning StrandedClaim/);
  });
});

describe("a deleted claim", () => {
  it("is erased data even after a rollback has restored its name", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(claim(), app());
    await release.upgrade(statefulSet());
    expect(await dataFindings(cluster)).toMatch(
      /^warning ErasedClaim: the data on claim data was.*revision 2 .* Helm deleted it\n/s,
    );
    await release.upgrade(claim(), app());
    expect(await dataFindings(cluster)).toMatch(/claim data was erased.*but that claim has another volume/s);
    await release.uninstall();
    await release.upgrade(claim(), app());
    expect(await dataFindings(cluster)).toBe("");
  });

  it("is reported while its pod holds it, and after a scale-down", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(claim(), app());
    await release.upgrade(app());
    expect(await dataFindings(cluster)).toContain("will be erased when pod");
    await release.upgrade(deployment(mounting(), onClaim("data"), 0));
    expect(await dataFindings(cluster)).toContain("was erased");
  });

  it.each([
    ["Delete", 0, /^warning ErasedClaim/],
    ["Retain", 0, /^warning StrandedClaim/],
    ["Delete", 60_000, /^note ErasedClaim/],
  ])("with the policy %s, %i ms after its workload has changed, gives %s", async (policy, delayMs, expected) => {
    const cluster = await startWith([claim(), app()]);
    const { spec } = await cluster.get("pvc/data");
    await cluster.patch(`pv/${spec.volumeName}`, { spec: { persistentVolumeReclaimPolicy: policy } });
    await cluster.apply([OTHER_CLAIM, app("other")]);
    await cluster.time.advance(delayMs);
    await remove(cluster, "pvc/data");
    expect(await dataFindings(cluster)).toMatch(expected);
  });

  it("is erased data if a new StatefulSet has started with too few replicas", async () => {
    const cluster = await startWith([setWith({ ...DELETING, replicas: 3 })]);
    await cluster.delete("sts/shop", { cascade: "orphan" });
    await apply(cluster, setWith(DELETING));
    await apply(cluster, setWith({ ...DELETING, replicas: 3 }));
    expect(await dataFindings(cluster)).toMatch(
      /^warning ErasedClaim: the data on claim data-shop-1, data-shop-2 .*whenScaled/s,
    );
  });
});

describe("ordinary operations", () => {
  const SET = setWith({ ...DELETING, replicas: 2 });
  it.each<[string, (cluster: Cluster) => Promise<unknown>]>([
    ["a scale-down", (cluster) => apply(cluster, setWith(DELETING))],
    ["a scale-down from below", (cluster) => apply(cluster, setWith({ ...DELETING, ordinals: { start: 1 } }))],
    [
      "a replacement that is pending",
      (cluster) =>
        apply(
          cluster,
          edited(SET, ({ spec }) => Object.assign(spec.template.spec, { nodeSelector: { a: "b" } })),
        ),
    ],
    ["a Job", (cluster) => apply(cluster, claim(), job("a", { ...script("sleep 5"), ...mounting() }, onClaim("data")))],
  ])("gives no finding for %s, or after its reversal", async (_, operate) => {
    const cluster = await startWith([SET]);
    await operate(cluster);
    expect(await dataFindings(cluster)).toBe("");
    expect(await dataFindings(await apply(cluster, SET))).toBe("");
  });

  it("gives no finding for an uninstall, and a note once the workload is back without its data", async () => {
    const cluster = await startWith([SET]);
    await remove(cluster, "sts/shop");
    expect(await dataFindings(cluster)).toBe("");
    expect(await dataFindings(await apply(cluster, SET))).toMatch(
      /^note ErasedClaim: .* data-shop-0, data-shop-1 was erased/,
    );
  });

  it("gives no finding for the deletion of a claim whose replica was scaled down", async () => {
    const cluster = await apply(await startWith([setWith({ replicas: 2 })]), setWith({ replicas: 1 }));
    await remove(cluster, "pvc/data-shop-1");
    expect(await dataFindings(cluster)).toBe("");
  });
});

describe.each(["local", "kind", "gke"] as const)("the identity of a volume in %s", (environment) => {
  async function startRetained(...objects: Manifest[]) {
    const cluster = await startWith(objects, { environment });
    const [{ metadata }] = await cluster.list("persistentvolumes");
    await cluster.patch(`pv/${metadata.name}`, { spec: { persistentVolumeReclaimPolicy: "Retain" } });
    return { cluster, target: `pv/${metadata.name}` };
  }

  it("keeps an erasure reported after a rollback", async () => {
    const cluster = await start({ environment });
    const release = new Release(cluster);
    await release.upgrade(claim(), app());
    await release.upgrade(OTHER_CLAIM, app("other"));
    await release.upgrade(claim(), app());
    const found = await dataFindings(cluster);
    expect(found).toMatch(/^warning ErasedClaim: the data on claim data was erased/m);
    expect(found).not.toContain("earlier data");
  });

  it("gives a note for a claim that was deleted by hand, and has a new volume", async () => {
    const erased = await startWith([statefulSet()], { environment });
    await remove(erased, "pvc/data-shop-0", "pod/shop-0");
    expect(await dataFindings(erased)).toMatch(/^note ErasedClaim: .* data-shop-0 was erased.* has another volume/s);
    const { cluster } = await startRetained(statefulSet());
    await remove(cluster, "pvc/data-shop-0", "pod/shop-0");
    expect(await dataFindings(cluster)).toMatch(/^note StrandedClaim: .* data-shop-0 is stranded/);
  });

  it("gives a note if a replica returns from a scale-down without its retained volume", async () => {
    const { cluster } = await startRetained(setWith(DELETING));
    expect(await dataFindings(await apply(cluster, setWith({ ...DELETING, replicas: 0 })))).toBe("");
    expect(await dataFindings(await apply(cluster, setWith({ ...DELETING, replicas: 1 })))).toMatch(
      /^note StrandedClaim.*a scale-down deleted/s,
    );
  });

  it("gives no finding once the former volume has replaced an empty volume again", async () => {
    const { cluster, target } = await startRetained(statefulSet());
    await remove(cluster, "pvc/data-shop-0", "pod/shop-0");
    const { spec } = await cluster.get("pvc/data-shop-0");
    await cluster.patch(`pv/${spec.volumeName}`, { spec: { persistentVolumeReclaimPolicy: "Retain" } });
    await cluster.patch(target, { spec: { claimRef: { uid: null } } });
    await remove(cluster, "pvc/data-shop-0", "pod/shop-0");
    expect(await dataFindings(cluster)).toBe("");
  });

  it.each(["bound", "declared"])("survives if the retained volume is %s again", async (how) => {
    const { cluster, target } = await startRetained(claim(), app());
    await remove(cluster, "deployment/shop", "pvc/data");
    const { spec }: Json = await cluster.get(target);
    const claimRef = { namespace: "default", name: "other", uid: null, resourceVersion: null };
    if (how === "bound") await cluster.patch(target, { spec: { claimRef, persistentVolumeReclaimPolicy: "Retain" } });
    else {
      await remove(cluster, target);
      await apply(cluster, volumeOf("again", { ...spec, claimRef: { namespace: "default", name: "other" } }));
    }
    expect(await dataFindings(await apply(cluster, OTHER_CLAIM, app("other")))).toBe("");
    await apply(cluster, deployment(mounting("/data", "db"), onClaim("other")));
    expect(await dataFindings(cluster)).toMatch(/^warning HiddenData/);
  });
});

describe("a static volume", () => {
  const onFolder = (name: string, spec: object = {}) => [
    volumeOf(name, { hostPath: { path: `/tmp/${name}`, type: "DirectoryOrCreate" }, ...spec }),
    withMetadata(claim({ storageClassName: "manual", volumeName: name }), { name }),
    app(name),
  ];

  it("is stranded if an upgrade renames it with its folder, and is found again by a rollback", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(...onFolder("a"));
    await release.upgrade(...onFolder("b"));
    expect(await dataFindings(cluster)).toMatch(
      /^warning StrandedClaim: .* claim a .*PersistentVolume a was deleted, and had hostPath: {"path":"\/tmp\/a"/s,
    );
    await release.upgrade(...onFolder("a"));
    expect((await dataFindings(cluster)).match(/^\w+ \w+Claim.*/gm)).toEqual([
      expect.stringMatching(/^note .* claim b in between/),
    ]);
  });

  it.each(["Delete", "Recycle"])("is a new volume under its old name after the policy %s", async (policy) => {
    const objects = onFolder("a", { persistentVolumeReclaimPolicy: policy });
    const cluster = await startWith(objects);
    await remove(cluster, "deployment/shop", "pvc/a");
    expect(await dataFindings(await apply(cluster, ...objects))).toMatch(/^note ErasedClaim: the data on claim a was/);
  });

  it("without node affinity is another folder on another node", async () => {
    const cluster = await startWith(onFolder("a"), { nodes: 2 });
    const [{ spec }] = await cluster.list("pods");
    await remove(cluster, `node/${spec.nodeName}`);
    await cluster.time.advance(120_000);
    expect(await dataFindings(cluster)).toMatch(
      /^note StrandedClaim: .* is stranded on node node-\d.*, but on another node.* the pod has moved from node-\d to node-\d$/s,
    );
  });
});

describe("each workload's view", () => {
  const worker = (container: object = mounting()) => renamed(deployment(container, onClaim("data")), "worker");

  it.each<[string, Manifest, RegExp]>([
    ["a subPath", deployment(mounting("/data", "web"), onClaim("data")), /^warning HiddenData/],
    ["another claim", app("other"), /^warning StrandedClaim/],
    ["an emptyDir", deployment(mounting(), { volumes: [{ name: "data", emptyDir: {} }] }), /^warning StrandedClaim/],
    ["no claim", deployment(), /^note StrandedClaim/],
  ])("is judged although a neighbour keeps the claim, if it gets %s", async (_, changed, expected) => {
    const cluster = await startWith([claim(), OTHER_CLAIM, app(), worker()]);
    expect(await dataFindings(await apply(cluster, changed))).toMatch(expected);
  });

  it("is kept if workloads with different views are renamed together", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    const both = [worker(mounting("/data", "queue")), app()];
    await release.upgrade(claim(), ...both);
    await release.upgrade(claim(), ...both.map((object) => renamed(object, `new-${object.metadata.name}`)));
    expect(await dataFindings(cluster)).toBe("");
  });

  it.each<[string, Manifest, RegExp]>([
    ["no volume", edited(statefulSet({ volumeMounts: [] }), ({ spec }) => delete spec.volumeClaimTemplates), /^$/],
    ["claims of its own", statefulSet(), /^note StrandedClaim.*may be another app/s],
  ])("is not handed to a later set with a similar name and %s", async (_, later, expected) => {
    const cluster = await startWith([statefulSet()]);
    await remove(cluster, "statefulset/shop");
    await apply(cluster, renamed(later, "canary-shop"));
    expect(await dataFindings(cluster)).toMatch(expected);
    expect((await cluster.check({ timeoutMs: 0 })).text).not.toContain("former mount");
  });

  it("follows a label into a subPathExpr", async () => {
    expect(await dataFindings(await apply(await startWith([byLabel("one")]), byLabel("two")))).toMatch(
      /^warning HiddenData.*subPath one\n.*subPath two\n/s,
    );
  });

  it("changes with a ConfigMap only when a container reads it", async () => {
    const settings = (folder: string) => manifest("v1", "ConfigMap", "pg", { data: { PGDATA: `/data/${folder}` } });
    const set = statefulSet({ image: "postgres:16", envFrom: [{ configMapRef: { name: "pg" } }] });
    const cluster = await startWith([settings("a"), set], { containers: "opaque" });
    expect(await dataFindings(await apply(cluster, settings("b")))).toBe("");
    await remove(cluster, "pod/shop-0");
    expect(await dataFindings(cluster)).toMatch(/^warning HiddenData/);
  });

  it("includes a CronJob's", async () => {
    const backups = (name: string) =>
      manifest("batch/v1", "CronJob", "backup", {
        spec: {
          schedule: "* * * * *",
          jobTemplate: { spec: jobSpec({ ...script("true"), ...mounting() }, onClaim(name)) },
        },
      });
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(claim(), backups("data"));
    await cluster.time.advance(60_000);
    expect(await dataFindings(cluster)).toBe("");
    await release.upgrade(OTHER_CLAIM, backups("other"));
    expect(await dataFindings(cluster)).toMatch(/^warning ErasedClaim: claim data .* will be erased/);
    await cluster.time.advance(240_000);
    expect(await dataFindings(cluster)).toMatch(/^warning ErasedClaim: the data on claim data was erased/);
  });
});

describe("the folders of a shared claim", () => {
  const part = (name: string, claimName = "data") =>
    renamed(deployment({ name, ...mounting("/data", name) }, onClaim(claimName)), name);
  const firstLines = async (cluster: Cluster) => (await dataFindings(cluster)).match(/^warning .*/gm) ?? [];

  it("are each reported, whichever is silenced, and no longer once they are mounted again", async () => {
    const cluster = await startWith([claim(), OTHER_CLAIM, part("cache"), part("accounts")]);
    await apply(cluster, part("cache", "other"), part("accounts", "other"));
    expect(await firstLines(cluster)).toHaveLength(2);
    await cluster.patch("deploy/cache", {
      metadata: { annotations: { "mockube.dev/ignore-warnings": "StrandedClaim" } },
    });
    expect(await firstLines(cluster)).toEqual([
      expect.stringContaining("the data in folder accounts of claim data is stranded"),
    ]);
    expect(await firstLines(await apply(cluster, part("accounts")))).toEqual([]);
  });

  it("give no note about a neighbour's folder that a workload had in between", async () => {
    const cluster = await startWith([claim(), part("cache"), part("accounts")]);
    const confused = renamed(deployment({ name: "cache", ...mounting("/data", "accounts") }, onClaim("data")), "cache");
    await apply(cluster, confused);
    expect(await dataFindings(await apply(cluster, part("cache")))).toBe("");
  });

  it.each([
    ["renames a workload with its container and its folder", [part("calendar")], "is hidden"],
    ["removes a workload", [], "is stranded"],
  ])("are reported if an upgrade %s, although a neighbour has the claim", async (_, successors, fate) => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(claim(), part("pages"), part("agenda"));
    await release.upgrade(claim(), part("pages"), ...successors);
    expect(await firstLines(cluster)).toEqual([expect.stringContaining(`folder agenda of claim data ${fate}`)]);
  });
});

describe("a namespace that an upgrade drops", () => {
  const inSpace = (namespace: string) => [
    manifest("v1", "Namespace", namespace),
    withMetadata(statefulSet(), { namespace }),
  ];

  it("leaves its erasure reported in a fork, after a restart and after a rollback, until an uninstall", async () => {
    const options = { ...OPTIONS, state: temporaryFolder() };
    const cluster = await startCluster(options);
    onTestFinished(() => cluster.stop());
    const release = new Release(cluster);
    await release.upgrade(...inSpace("old"));
    await release.upgrade(...inSpace("new"));
    const found = await dataFindings(cluster);
    expect(found).toMatch(
      /^warning ErasedClaim: the data on claim old\/data-shop-0 was erased.*the claim's namespace/s,
    );
    expect((await cluster.check({ namespace: "default", timeoutMs: 0 })).text).toContain("ErasedClaim");
    const snapshot = await cluster.snapshot();
    expect(await dataFindings(await cluster.fork())).toBe(found);

    await release.upgrade(...inSpace("old"));
    expect(await dataFindings(cluster)).toContain("warning ErasedClaim: the data on claim data-shop-0 was erased");
    await release.uninstall();
    expect(await dataFindings(cluster)).toBe("");

    await cluster.restore(snapshot);
    await cluster.stop();
    const resumed = await startCluster(options);
    onTestFinished(() => resumed.stop());
    expect(await dataFindings(resumed)).toBe(found);
  });

  it("leaves a retained volume reported until it is bound in the new namespace", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(...inSpace("old"));
    const [{ metadata }] = await cluster.list("pv");
    await cluster.patch(`pv/${metadata.name}`, { spec: { persistentVolumeReclaimPolicy: "Retain" } });
    await release.upgrade(manifest("v1", "Namespace", "new"));
    expect(await dataFindings(cluster)).toMatch(
      /^warning StrandedClaim: the data on claim old\/data-shop-0 is stranded/,
    );
    await cluster.patch(`pv/${metadata.name}`, { spec: { claimRef: { namespace: "new", uid: null } } });
    await release.upgrade(...inSpace("new"));
    expect(await dataFindings(cluster)).toBe("");
  });

  it("differs from a namespace that is deleted by hand, whose history ends", async () => {
    const cluster = await start();
    await new Release(cluster).upgrade(...inSpace("old"));
    await remove(cluster, "namespace/old");
    expect(await dataFindings(cluster)).toBe("");
  });
});

describe("only what was observed", () => {
  it("gives no finding about data for a Lost claim whose pod still has the files", async () => {
    const volume = volumeOf("disk", { hostPath: { path: "/disk" } });
    const cluster = await startWith([volume, claim({ storageClassName: "manual" }), app()]);
    await cluster.patch("pv/disk", { spec: { claimRef: { uid: null } } });
    await cluster.time.advance(60_000);
    expect([(await cluster.get("pvc/data")).status?.phase, await dataFindings(cluster)]).toEqual(["Lost", ""]);
  });

  it("gives no finding while the new claim waits for its data source", async () => {
    const cluster = await startWith([statefulSet()], { environment: "gke" });
    await remove(cluster, "sts/shop", "pvc/data-shop-0");
    const dataSource = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name: "monday" };
    await apply(cluster, withMetadata(claim({ dataSource }), { name: "data-shop-0" }), statefulSet());
    expect((await cluster.check({ timeoutMs: 0 })).text).not.toMatch(/is empty|ErasedClaim/);
  });

  it("gives a note for the interim claim once a Deployment has the claim of its former StatefulSet", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    await release.upgrade(statefulSet());
    await release.upgrade(claim(), app());
    await release.upgrade(app("data-shop-0"));
    expect(await dataFindings(cluster)).toMatch(
      /^note ErasedClaim: the pod has its earlier data again(?!.*^warning)/ms,
    );
  });
});

describe("a removed workload", () => {
  const component = (name: string, image: string, labels: object) =>
    edited(renamed(statefulSet({ image }), name), ({ spec }) => Object.assign(spec.template.metadata.labels, labels));
  const INSTANCE = { "app.kubernetes.io/instance": "shop" };

  it.each<[string, Manifest, RegExp]>([
    ["another program of its installation", component("files", "example.com/files:1", INSTANCE), /^$/],
    ["another program with a similar name", component("cache-2", "example.com/files:1", {}), /^$/],
    ["the same program under another app label", component("queue", "example.com/cache:1", INSTANCE), /^note Stranded/],
    [
      "the same program and app",
      component("queue", "example.org/cache:2", { ...INSTANCE, "app.kubernetes.io/name": "cache" }),
      /^warning Stranded/,
    ],
  ])("is compared with %s", async (_, other, expected) => {
    const old = component("cache", "example.com/cache:1", { ...INSTANCE, "app.kubernetes.io/name": "cache" });
    const cluster = await apply(await startWith([old]), other);
    await remove(cluster, "sts/cache");
    expect(await dataFindings(cluster)).toMatch(expected);
  });

  it("is reported on its claim, and can be silenced by the rest of its release", async () => {
    const cluster = await start();
    const release = new Release(cluster);
    const web = renamed(deployment(), "web");
    await release.upgrade(statefulSet(), web);
    await release.upgrade(web);
    const { findings } = await cluster.check({ timeoutMs: 0 });
    expect(findings.find(({ code }) => code === "StrandedClaim")?.object).toMatchObject({ name: "data-shop-0" });
    await cluster.patch("deployment/web", {
      metadata: { annotations: { "mockube.dev/ignore-warnings": "StrandedClaim" } },
    });
    expect(await dataFindings(cluster)).toBe("");
  });
});

describe("the history", () => {
  it("is part of forks, snapshots and the state folder", async () => {
    const options = { ...OPTIONS, state: temporaryFolder() };
    const cluster = await startCluster(options);
    onTestFinished(() => cluster.stop());
    await apply(cluster, statefulSet());
    const snapshot = await cluster.snapshot();
    await apply(cluster, HIDING);
    await cluster.restore(snapshot);
    expect(await dataFindings(cluster)).toBe("");
    const found = await dataFindings(await apply(cluster, HIDING));
    expect(found).toMatch(/^warning HiddenData/);
    expect(await dataFindings(await cluster.fork())).toBe(found);
    await cluster.stop();
    const resumed = await startCluster(options);
    onTestFinished(() => resumed.stop());
    expect(await dataFindings(resumed)).toBe(found);
  });

  it.each(["local", "gke"] as const)(
    "continues a file of mockube 1.9 in %s, without a false alarm",
    async (environment) => {
      const options = { ...OPTIONS, environment, state: temporaryFolder() };
      const cluster = await startCluster(options);
      onTestFinished(() => cluster.stop());
      await apply(cluster, byLabel("one"));
      const [{ spec }] = await cluster.list("persistentvolumes");
      await cluster.stop();
      // That release had other keys, neither `disk` nor `program`, and did not expand labels.
      const names = readdirSync(options.state, { recursive: true, encoding: "utf8" });
      const file = path.join(options.state, names.find((name) => name.endsWith("volumes.jsonl")) ?? "");
      const [, { disk: _, ...record }] = JSON.parse(readFileSync(file, "utf8").split("\n").at(-1) ?? "");
      const key = digestOf(JSON.stringify([spec.csi?.volumeHandle ?? spec.hostPath?.path, undefined]));
      const mounts = record.mounts.map((mount: Json) => ({ ...mount, program: undefined, subPath: "$(FOLDER)" }));
      const erased = { ...record, name: "gone", mounts, deletion: { by: "cleanup", erasesVolume: true } };
      writeFileSync(file, `\n${JSON.stringify([key, { ...record, mounts }])}\n${JSON.stringify(["other", erased])}`);

      const resumed = await startCluster(options);
      onTestFinished(() => resumed.stop());
      await resumed.time.advance(60_000);
      const listCodes = async () => (await dataFindings(resumed)).match(/^(note|warning) \w+/gm)?.sort();
      expect(await listCodes()).toEqual(["note ErasedClaim"]);
      await apply(resumed, byLabel("two"));
      expect(await listCodes()).toEqual(["note ErasedClaim", "warning HiddenData"]);
    },
  );

  it("takes over the second file of mockube 1.10", async () => {
    const options = { ...OPTIONS, state: temporaryFolder() };
    const cluster = await startCluster(options);
    onTestFinished(() => cluster.stop());
    await apply(cluster, claim(), app());
    await remove(cluster, "deployment/shop", "pvc/data");
    const found = await dataFindings(await apply(cluster, app()));
    await cluster.stop();
    // That release kept the last state of each volume apart, by the volume's name.
    const listFiles = () => readdirSync(options.state, { recursive: true, encoding: "utf8" });
    const file = path.join(options.state, listFiles().find((name) => name.endsWith("volumes.jsonl")) ?? "");
    const [key, { lastState: volume, ...record }] = JSON.parse(readFileSync(file, "utf8").split("\n").at(-1) ?? "");
    writeFileSync(file, `\n${JSON.stringify([key, record])}`);
    writeFileSync(
      file.replace("volumes.jsonl", "former-volumes.jsonl"),
      `\n${JSON.stringify([record.name, { volume, isErased: true }])}`,
    );

    for (const _ of ["migrates", "reads the result"]) {
      const resumed = await startCluster(options);
      onTestFinished(() => resumed.stop());
      await expect(resumed.why("pvc/data")).rejects.toThrow(`its former volume ${record.name} was erased`);
      expect(await dataFindings(resumed)).toBe(found);
      await resumed.stop();
      expect(listFiles().join()).not.toContain("former-volumes");
    }
  });

  it("drops the records of volumes that no pod has used before any other", () => {
    const records = new RecordFile<string>(
      path.join(temporaryFolder(), "records"),
      () => {},
      (value) => value === "minor",
    );
    records.set("database", "used");
    for (let i = 0; i < 2 * MAX_RECORDS; i++) records.set(`${i}`, "minor");
    expect([records.entries.size, records.entries.get("database")]).toEqual([MAX_RECORDS, "used"]);
  });

  it("stays bounded, and survives a torn line and a failed write", () => {
    const file = path.join(temporaryFolder(), "records");
    let isDiskFull = false;
    const open = () => new RecordFile<string>(file, (write) => isDiskFull || write());
    const records = open();
    for (let i = 0; i < 2.5 * MAX_RECORDS; i++) records.set(`${i}`, "old");
    expect(readFileSync(file, "utf8").split("\n").length).toBeLessThan(2 * MAX_RECORDS);
    appendFileSync(file, '\n["torn');
    records.set("a", "after a crash");
    expect(open().entries).toEqual(records.entries);
    isDiskFull = true;
    records.set("b", "unsaved");
    isDiskFull = false;
    records.set("c", "saved");
    expect(open().entries).toEqual(records.entries);
    expect(records.entries.size).toBe(MAX_RECORDS);
  });
});
