/** Follows docs/storage-recipes.md. Every block comes from the page, and is pasted twice. */
import { execFile } from "node:child_process";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { read } from "../../repository/files.js";
import type { Kubectl } from "../../support/kubectl.js";
import { blocksOf } from "../../support/recipes.js";
import { hasTool } from "../../support/tools.js";
import { hasMarker, openShop, PROVISIONER, writeMarker } from "./cluster.js";
import {
  claim,
  claimSpec,
  deployment,
  exportedClaim,
  folderVolume,
  job,
  pod,
  podSpec,
  statefulSet,
  storageClass,
} from "./objects.js";

const [PROTECT, UNDO, DISCARD] = blocksOf("protect-volumes");
const [ORPHAN, DELETE_OLD_POD, DELETE_OTHER_KIND] = blocksOf("immutable-field");
const [ENLARGE] = blocksOf("enlarge-volumes");
const [KEEP_FILES, START_EMPTY, FINISH_DELETION] = blocksOf("deleted-claim");
const [REPLACE_VOLUME] = blocksOf("deleted-volume");
const [RESERVE, MAKE_WAY, RELEASE_CLAIM] = blocksOf("rebind-volume");
const [DELETE_OLD_CLAIM] = blocksOf("move-volume");
const [COPY, END_COPY] = blocksOf("change-class");

/** For the tests' own objects. Parsing the OpenAPI documents would take three quarters of kubectl's time. */
const APPLY = "apply --validate=false --openapi-patch=false -f -";

const DB = { NAME: "db", CLAIM: "data-db-0", POD: "db-0" };
const APP = { CLAIM: "files", POD: "app" };

it("begins each recipe that deletes something with the protection", () => {
  const sections = read("docs/storage-recipes.md").split(/^## /m).slice(1);
  const deleting = sections.filter((text) => /kubectl [^`\n]*\bdelete (?!pv\b)/.test(text));
  const isProtected = (text: string): boolean =>
    /first protect the volumes \(`mockube help protect-volumes`\)/i.test(text.split(/^```|^###|kubectl/m)[0]);
  expect(deleting.length).toBeGreaterThanOrEqual(5);
  expect(deleting.filter((text) => !isProtected(text)).map((text) => text.split("\n")[0])).toEqual([]);
});

describe.runIf(hasTool("kubectl") && process.platform !== "win32")("docs/storage-recipes.md", () => {
  let kubectl: Kubectl;

  const apply = (...items: object[]) => kubectl.runOrThrow(APPLY, { apiVersion: "v1", kind: "List", items });
  const volumeOf = (name: string) =>
    kubectl.waitForOutput(`get pvc ${name} -o jsonpath={.spec.volumeName}`, (text) => text !== "");
  const policyOf = (volume: string) =>
    kubectl.output(`get pv ${volume} -o jsonpath={.spec.persistentVolumeReclaimPolicy}`);
  const uidOf = (what: string) => kubectl.output(`get ${what} -o jsonpath={.metadata.uid}`);
  const waitForPhase = (what: string, phase: string) =>
    kubectl.waitForOutput(`get ${what} -o jsonpath={.status.phase}`, phase);
  const expectRefused = async (object: object) =>
    expect(await kubectl.runExpectingFailure(APPLY, object)).toMatch(/immutable|Forbidden/);

  async function firstPod(): Promise<string> {
    const names = await kubectl.waitForOutput("get pods -o name", (text) => text !== "");
    return names.split("\n")[0].replace("pod/", "");
  }

  /** Returns the output. A block's exit code says nothing, because it fails whenever a check stops it. */
  function pasteTwice(block: string, variables: Record<string, string> = {}): Promise<string> {
    const home = path.dirname(kubectl.kubeconfig);
    const env = { ...process.env, HOME: home, KUBECONFIG: kubectl.kubeconfig, NS: kubectl.namespace, ...variables };
    return new Promise((resolve) => {
      execFile("sh", ["-c", block + block], { cwd: home, env }, (_error, stdout, stderr) => resolve(stdout + stderr));
    });
  }

  async function enterNamespace(name: string): Promise<void> {
    await apply({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
    kubectl = kubectl.inNamespace(name);
    await kubectl.waitForOutput("get serviceaccount default -o name", "serviceaccount/default");
  }

  /** Starts a pod, puts a marker on its volume, and returns the volume's name. */
  async function start({ CLAIM, POD }: typeof APP, ...objects: object[]): Promise<string> {
    await apply(...objects);
    await writeMarker(kubectl, POD);
    return volumeOf(CLAIM);
  }

  beforeEach(async () => {
    kubectl = await openShop();
    await enterNamespace("shop");
    await apply(storageClass(PROVISIONER));
  });

  it("protect-volumes covers every namespace, and its undoing spares a volume that would be erased", async () => {
    const bound = await start(DB, statefulSet());
    const terminating = await start(APP, claim(), pod());
    await enterNamespace("other");
    const released = await start(APP, claim(), pod());
    await apply(folderVolume("always-retained", "/tmp/recipes/retained", "Retain"));

    await pasteTwice(PROTECT);
    await kubectl.runOrThrow("delete pod/app pvc/files");
    await waitForPhase(`pv ${released}`, "Released");
    await kubectl.inNamespace("shop").runOrThrow("delete pvc files --wait=false");
    await pasteTwice(UNDO);

    const policies = await Promise.all([bound, terminating, released, "always-retained"].map(policyOf));
    expect(policies).toEqual(["Delete", "Retain", "Retain", "Retain"]);
    expect((await kubectl.names("pv -l reclaim-was")).sort()).toEqual([terminating, released].sort());

    await enterNamespace("third");
    await pasteTwice(RESERVE, { ...APP, PV: released });
    await apply(claim(), pod());
    expect(await hasMarker(kubectl, "app")).toBe(true);
  });

  it("protect-volumes discards a Released volume, and no other", async () => {
    const bound = await start(DB, statefulSet());
    const PV = await start(APP, claim(), pod());
    await pasteTwice(PROTECT);
    await kubectl.runOrThrow("delete pod/app pvc/files");
    await waitForPhase(`pv ${PV}`, "Released");
    await pasteTwice(DISCARD, { PV: bound });
    await pasteTwice(DISCARD, { PV });
    await kubectl.waitForDeletion(`pv ${PV}`);
    expect(await policyOf(bound)).toBe("Retain");
  });

  describe("immutable-field", () => {
    it.each([{ app: "renamed" }, { serviceName: "renamed" }])(
      "replaces a StatefulSet and its pod for %j",
      async (change) => {
        await start(DB, statefulSet());
        await expectRefused(statefulSet(change));
        await pasteTwice(PROTECT);
        await pasteTwice(ORPHAN, DB);
        await pasteTwice(DELETE_OLD_POD, DB);
        await apply(statefulSet(change));
        expect(await hasMarker(kubectl, "db-0")).toBe(true);
      },
    );

    it("replaces a pod that blocks the rollout", async () => {
      await start(DB, statefulSet());
      await apply(statefulSet({ nodeSelector: { disk: "none" } }));
      await waitForPhase("pod db-0", "Pending");
      await kubectl.waitForOutput("get pod db-0 -o jsonpath={.spec.nodeSelector.disk}", "none");
      await pasteTwice(PROTECT);
      await pasteTwice(ORPHAN, DB);
      await apply(statefulSet());
      await pasteTwice(DELETE_OLD_POD, DB);
      expect(await hasMarker(kubectl, "db-0")).toBe(true);
    });

    it.each([
      ["deployment", "web", deployment("before"), deployment("after")],
      ["job", "work", job("before"), job("after")],
      ["pod", "app", pod(), pod("app", { ...podSpec(), hostname: "after" })],
    ])("replaces a %s, whose claim stays", async (kind, NAME, before, after) => {
      await apply(claim(), before);
      await writeMarker(kubectl, await firstPod());
      await expectRefused(after);
      await pasteTwice(DELETE_OTHER_KIND.replace("deployment", kind), { NAME });
      expect(await kubectl.names("pods")).toEqual([]);
      await apply(after);
      expect(await hasMarker(kubectl, await firstPod())).toBe(true);
    });

    it("replaces a StorageClass, whose volumes stay", async () => {
      const volume = await start(APP, claim(), pod());
      const changed = storageClass(PROVISIONER, "WaitForFirstConsumer");
      await expectRefused(changed);
      await pasteTwice(DELETE_OTHER_KIND.replace("deployment", "storageclass"), { NAME: "disk" });
      await apply(changed);
      await waitForPhase(`pv ${volume}`, "Bound");
      expect(await hasMarker(kubectl, "app")).toBe(true);
    });
  });

  it("enlarge-volumes grows a claim, and the new StatefulSet adopts the running pod", async () => {
    await start(DB, statefulSet());
    const uid = await uidOf("pod db-0");
    await pasteTwice(ENLARGE, { ...DB, SIZE: "2Gi" });
    await kubectl.waitForOutput("get pvc data-db-0 -o jsonpath={.status.capacity.storage}", "2Gi");
    await expectRefused(statefulSet({ storage: "2Gi" }));
    await pasteTwice(ORPHAN, DB);
    await apply(statefulSet({ storage: "2Gi" }));
    await kubectl.waitForOutput("get statefulset db -o jsonpath={.status.readyReplicas}", "1");
    expect(await uidOf("pod db-0")).toBe(uid);
    expect(await hasMarker(kubectl, "db-0")).toBe(true);
  });

  it("enlarge-volumes grows the volume of a claim without a pod, once its class allows that", async () => {
    await apply({ ...storageClass(PROVISIONER), allowVolumeExpansion: false }, claim());
    const volume = await volumeOf("files");
    await waitForPhase("pvc files", "Bound");
    const [allow = ""] = /kubectl patch storageclass [^`]*/.exec(read("docs/storage-recipes.md")) ?? [];
    await pasteTwice(`${allow}\n${ENLARGE}`, { ...APP, CLASS: "disk", SIZE: "2Gi" });
    await kubectl.waitForOutput(`get pv ${volume} -o jsonpath={.spec.capacity.storage}`, "2Gi");
  });

  describe("deleted-claim", () => {
    it("keeps the files of a StatefulSet, and does nothing afterwards", async () => {
      await start(DB, statefulSet());
      await kubectl.runOrThrow("delete pvc data-db-0 --wait=false");
      await pasteTwice(KEEP_FILES, DB);
      expect(await hasMarker(kubectl, "db-0")).toBe(true);
      const uid = await uidOf("pod db-0");
      await pasteTwice(KEEP_FILES + FINISH_DELETION, DB);
      expect(await uidOf("pod db-0")).toBe(uid);
    });

    it("keeps the files of a claim that two pods share", async () => {
      await apply(claim(), deployment("web", 2));
      await kubectl.waitForOutput("get deployment web -o jsonpath={.status.readyReplicas}", "2");
      const pods = await kubectl.names("pods");
      await writeMarker(kubectl, pods[0]);
      await kubectl.runOrThrow("delete pvc files --wait=false");
      for (const POD of pods) await pasteTwice(KEEP_FILES, { ...APP, POD });
      await kubectl.waitForDeletion("pvc files");
      await apply(claim());
      expect(await hasMarker(kubectl, await firstPod())).toBe(true);
    });

    it("finishes a deletion, which erases an unprotected volume", async () => {
      const volume = await start(APP, claim(), pod());
      await kubectl.runOrThrow("delete pvc files --wait=false");
      await pasteTwice(FINISH_DELETION, APP);
      await kubectl.waitForDeletion(`pv ${volume}`);
      expect(await kubectl.names("pvc")).toEqual([]);
    });

    it("starts empty, and spares the new claim", async () => {
      const PV = await start(DB, statefulSet());
      await pasteTwice(PROTECT);
      await pasteTwice(START_EMPTY, { ...DB, PV });
      await pasteTwice(FINISH_DELETION, DB);
      expect(await hasMarker(kubectl, "db-0")).toBe(false);
      await waitForPhase(`pv ${PV}`, "Released");
      await writeMarker(kubectl, "db-0");
      await pasteTwice(START_EMPTY + FINISH_DELETION, { ...DB, PV });
      expect(await hasMarker(kubectl, "db-0")).toBe(true);
    });

    it("starts empty for a StatefulSet's pod that no node can take, because of its volume's zone", async () => {
      const far = folderVolume("far", "/tmp/recipes/far", "Retain");
      const matchExpressions = [{ key: "topology.kubernetes.io/zone", operator: "In", values: ["far"] }];
      const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
      await apply({ ...far, spec: { ...far.spec, nodeAffinity } }, claim(claimSpec("1Gi", "manual"), DB.CLAIM));
      await waitForPhase("pv far", "Bound");
      await apply(statefulSet());
      await kubectl.waitForOutput("get pod db-0 -o jsonpath={.status.conditions[0].message}", /affinity/);
      await pasteTwice(START_EMPTY, { ...DB, PV: "far" });
      await pasteTwice(FINISH_DELETION, DB);
      expect(await hasMarker(kubectl, "db-0")).toBe(false);
    });

    it.each([
      ["is gone", () => "pvc-gone"],
      ["belongs to the original", (original: string) => original],
    ])("starts empty for a Lost copy of a claim, whose volume %s", async (_, nameVolume) => {
      const PV = nameVolume(await start(DB, statefulSet()));
      await apply(exportedClaim(PV), pod());
      await waitForPhase("pvc files", "Lost");
      await pasteTwice(START_EMPTY, { ...APP, PV });
      await pasteTwice(FINISH_DELETION, APP);
      await kubectl.waitForDeletion("pvc files");
      await apply(claim(), pod());
      expect(await hasMarker(kubectl, "app")).toBe(false);
      expect(await hasMarker(kubectl, "db-0")).toBe(true);
    });

    it("separates two volumes that share a folder", async () => {
      const claimOf = (volumeName: string, name: string) => claim({ ...claimSpec("1Gi", "manual"), volumeName }, name);
      await start(DB, folderVolume("first", "/tmp/recipes/shared"), claimOf("first", DB.CLAIM), statefulSet());
      await start(APP, folderVolume("second", "/tmp/recipes/shared"), claimOf("second", APP.CLAIM), pod());
      await pasteTwice(PROTECT);
      await pasteTwice(START_EMPTY, { ...APP, PV: "second" });
      await pasteTwice(FINISH_DELETION, APP);
      await kubectl.waitForDeletion("pvc files");
      await apply(folderVolume("third", "/tmp/recipes/own"), claimOf("third", APP.CLAIM), pod());
      expect([await hasMarker(kubectl, "db-0"), await hasMarker(kubectl, "app")]).toEqual([true, false]);
    });
  });

  it("deleted-volume keeps the pod running, and then lets deleted-claim go on", async () => {
    const PV = await start(DB, statefulSet());
    const uid = await uidOf("pod db-0");
    await kubectl.runOrThrow(`delete pvc/data-db-0 pv/${PV} --wait=false`);
    await pasteTwice(KEEP_FILES, DB);
    await pasteTwice(REPLACE_VOLUME, { PV });
    await waitForPhase(`pv ${PV}`, "Bound");
    expect((await kubectl.json(`get pv ${PV}`)).metadata.deletionTimestamp).toBeUndefined();
    expect(await uidOf("pod db-0")).toBe(uid);
    await pasteTwice(KEEP_FILES, DB);
    expect(await hasMarker(kubectl, "db-0")).toBe(true);
    expect(await uidOf("pod db-0")).not.toBe(uid);
  });

  describe("rebind-volume", () => {
    async function rebind(variables: Record<string, string>): Promise<void> {
      await pasteTwice(RESERVE, variables);
      await waitForPhase(`pv ${variables.PV}`, "Available");
      await pasteTwice(MAKE_WAY, variables);
      await pasteTwice(RELEASE_CLAIM, variables);
    }

    it("takes the place of a new volume, which is retained, and does nothing afterwards", async () => {
      const PV = await start(DB, statefulSet());
      await pasteTwice(PROTECT);
      await kubectl.runOrThrow("delete pvc/data-db-0 pod/db-0 --wait=false");
      await waitForPhase(`pv ${PV}`, "Released");
      expect(await hasMarker(kubectl, "db-0")).toBe(false);
      const other = await volumeOf("data-db-0");

      await rebind({ ...DB, PV });
      expect(await hasMarker(kubectl, "db-0")).toBe(true);
      expect(await policyOf(other)).toBe("Retain");
      const uid = await uidOf("pod db-0");
      await pasteTwice(RESERVE + MAKE_WAY + RELEASE_CLAIM, { ...DB, PV });
      expect(await uidOf("pod db-0")).toBe(uid);
    });

    it("move-volume deletes the old claim only if it is unused, and its volume is retained", async () => {
      const PV = await start(APP, claim(), pod());
      const move = { OLD: "files", PV };
      await apply(statefulSet());
      await kubectl.runOrThrow("delete pod app");
      await pasteTwice(DELETE_OLD_CLAIM, move);
      await pasteTwice(PROTECT);
      await apply(pod());
      await pasteTwice(DELETE_OLD_CLAIM, move);
      expect((await kubectl.json("get pvc files")).metadata.deletionTimestamp).toBeUndefined();

      await kubectl.runOrThrow("delete pod app");
      await pasteTwice(DELETE_OLD_CLAIM, move);
      await waitForPhase(`pv ${PV}`, "Released");
      await rebind({ ...DB, PV });
      expect(await hasMarker(kubectl, "db-0")).toBe(true);
    });

    it("change-class gives the claim a copy of its files, and retains the original", async () => {
      const original = await start(APP, claim(), pod());
      const change = { CLAIM: "files", CLASS: "fast", SIZE: "2Gi" };
      await apply({ ...storageClass(PROVISIONER), metadata: { name: "fast" } });
      await pasteTwice(PROTECT + COPY, change);
      expect(await kubectl.names("pvc")).toEqual(["files"]);

      await kubectl.runOrThrow("delete pod app");
      await pasteTwice(COPY, change);
      await waitForPhase("pod files-copy", "Succeeded");
      await pasteTwice(END_COPY + PROTECT, change);
      const PV = await volumeOf("files-copy");
      await pasteTwice(DELETE_OLD_CLAIM, { OLD: "files-copy", PV });
      await waitForPhase(`pv ${PV}`, "Released");
      await rebind({ ...APP, PV });
      await kubectl.waitForDeletion("pvc files");
      await apply(claim(claimSpec("2Gi", "fast")), pod());
      expect(await hasMarker(kubectl, "app")).toBe(true);
      expect([await volumeOf("files"), await policyOf(original)]).toEqual([PV, "Retain"]);
    });

    it("saves a volume that has the policy Delete, but was not erased", async () => {
      const manual = claim(claimSpec("1Gi", "manual"));
      const PV = await start(APP, folderVolume("unerased", "/srv/recipes/unerased"), manual, pod());
      await kubectl.runOrThrow("delete pod/app pvc/files");
      await kubectl.waitForOutput(`get pv ${PV} -o jsonpath={.status.phase}`, /Released|Failed/);
      await rebind({ ...APP, PV });
      await apply(manual, pod());
      expect(await hasMarker(kubectl, "app")).toBe(true);
    });

    it("replaces a Lost claim whose own volume is gone", async () => {
      const PV = await start(APP, claim(), pod());
      await pasteTwice(PROTECT);
      await kubectl.runOrThrow("delete pod/app pvc/files");
      await waitForPhase(`pv ${PV}`, "Released");
      await apply(exportedClaim("pvc-gone"));
      await waitForPhase("pvc files", "Lost");
      await rebind({ ...APP, PV });
      await pasteTwice(START_EMPTY, { ...APP, PV: "pvc-gone" });
      await kubectl.waitForDeletion("pvc files");
      await apply(claim(), pod());
      expect(await hasMarker(kubectl, "app")).toBe(true);
    });

    it("declares the volume of a Lost claim again", async () => {
      const PV = await start(DB, statefulSet());
      const { csi, hostPath } = (await kubectl.json(`get pv ${PV}`)).spec;
      await pasteTwice(PROTECT);
      await kubectl.runOrThrow(`delete pv ${PV} --wait=false`);
      await kubectl.runOrThrow(`patch pv ${PV} -p 'metadata: {finalizers: null}'`);
      await waitForPhase("pvc data-db-0", "Lost");

      const values: Record<string, string> = {
        ...DB,
        PV,
        NS: "shop",
        CLASS: "disk",
        SIZE: "1Gi",
        DRIVER: PROVISIONER,
        HANDLE: csi?.volumeHandle,
        PATH: hostPath?.path,
      };
      const [, manifest] = /```yaml\n(.*?)```/s.exec(read("docs/storage-recipes.md")) ?? [];
      const template = csi ? manifest : manifest.replace(/csi: .*/, "hostPath: {path: PATH}");
      await kubectl.runOrThrow(
        "create -f -",
        template.replace(/\b[A-Z]{2,}\b/g, (name) => values[name]),
      );
      await rebind({ ...DB, PV });
      expect(await hasMarker(kubectl, "db-0")).toBe(true);
      await waitForPhase("pvc data-db-0", "Bound");
    });
  });
});
