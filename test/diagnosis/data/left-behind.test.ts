import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { MAX_RECORDS, RecordFile } from "../../../diagnosis/data/record-file.js";
import { claim, deployment, job, OPTIONS, script, start, statefulSet } from "../support.js";
import { apply, dataFindings, edited, Release, remove, startWith, withMetadata } from "./support.js";

const mounting = (mountPath = "/data", subPath?: string) => ({ volumeMounts: [{ name: "data", mountPath, subPath }] });
const onClaim = (claimName: string) => ({ volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });
const app = (claimName = "data") => deployment(mounting(), onClaim(claimName));
const setWith = (fields: object, container?: object) =>
  edited(statefulSet(container), ({ spec }) => Object.assign(spec, fields));
const OTHER_CLAIM = withMetadata(claim(), { name: "other" });
const HIDING = statefulSet(mounting("/data", "db"));
const DELETING = { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete", whenDeleted: "Delete" } };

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
    expect(await dataFindings(await apply(cluster, statefulSet()))).toMatch(/^note HiddenData.*in between$/s);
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
    ["an uninstall", (cluster) => remove(cluster, "sts/shop")],
    ["a fresh start", (cluster) => remove(cluster, "pvc/data-shop-0", "pod/shop-0")],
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
