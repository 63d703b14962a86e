import fs from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../../cluster/options/launcher-settings.js";
import { reportFreeSpace } from "../../support/full-disk.js";
import { HttpClient } from "../../support/http.js";
import { useClassFolder } from "./open.js";

const MIB = 2 ** 20;
const FULL = "No space left on device";

const claim = (name: string, more = "") => `
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${name} }
spec: { storageClassName: now, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } }, ${more} }
`;
const STORAGE = `
{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: now }, provisioner: pd.csi.storage.gke.io }
---${claim("data")}`;
const pod = (name: string) => `
apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec:
  terminationGracePeriodSeconds: 0
  volumes:
    - { name: claim, persistentVolumeClaim: { claimName: data } }
    - { name: empty, emptyDir: {} }
    - { name: host, hostPath: { path: /srv/${name}, type: DirectoryOrCreate } }
  containers:
    - name: main
      image: busybox
      command: [sleep, "3600"]
      volumeMounts: [{ name: claim, mountPath: /claim }, { name: empty, mountPath: /empty }, { name: host, mountPath: /host }]
`;
const write = (file: string, mebibytes: number) => `head -c ${mebibytes * MIB} /dev/zero > ${file}`;

/** Starts a cluster with a learner's disk settings, and a pod with each kind of volume. */
async function start(state: string, mebibytes: number, podName = "pen") {
  const options: LauncherOptions = {
    ...{ state, environment: "gke", nodes: 1, pace: "instant" },
    [LAUNCHER_SETTINGS]: { sharedDisk: { bytes: mebibytes * MIB }, savesExecChanges: true },
  };
  const cluster = await startCluster(options);
  onTestFinished(() => cluster.stop());
  await cluster.apply(`${STORAGE}---${pod(podName)}`);
  const api = new HttpClient(cluster.url, cluster);
  async function sh(script: string): Promise<string> {
    await cluster.wait(`pod/${podName}`, "ready");
    const { stdout, stderr } = await cluster.exec(`pod/${podName}`, ["sh", "-c", script]);
    return (stdout + stderr).trim();
  }
  return { cluster, api, sh, post: (route: string) => api.request("POST", `/mockube/${route}`) };
}

describe("a learner's disk budget", () => {
  it("is shared by all kinds of volume, and a removed file frees it at once", async () => {
    const { sh } = await start(useClassFolder().folder, 4);
    const folders = ["/claim", "/empty", "/host"];
    for (const [i, folder] of folders.entries()) {
      expect(await sh(write(`${folder}/a`, 3))).toBe("");
      expect(await sh(write(`${folders.at(i - 1)}/b`, 2))).toContain(FULL);
      await sh("rm -f /claim/* /empty/* /host/*");
    }
    expect(await sh(`${write("/claim/a", 3)}; : > /claim/a; ${write("/empty/a", 3)}`)).toBe("");
  });

  it("counts empty files, and a removed file while it is open", async () => {
    const { sh } = await start(useClassFolder().folder, 4);
    const removed = `exec 3> /claim/log; head -c ${3 * MIB} /dev/zero >&3; rm /claim/log; ${write("/claim/a", 3)}`;
    expect(await sh(removed)).toContain(FULL);
    expect(await sh(write("/claim/a", 3))).toBe("");
    expect(await sh("cd /host; seq 1000 | xargs touch")).toContain(FULL);
  });

  it("counts clones, and gets the space of a deleted pod back", async () => {
    const { cluster, api, sh } = await start(useClassFolder().folder, 4);
    await cluster.apply(pod("other"));
    await cluster.wait("pod/other", "ready");
    await cluster.exec("pod/other", ["sh", "-c", write("/empty/a", 3)]);
    expect(await sh(write("/claim/a", 3))).toContain(FULL);
    await api.request("DELETE", "/api/v1/namespaces/default/pods/other");
    await expect.poll(() => sh(write("/claim/a", 3))).toBe("");

    await cluster.apply(claim("clone", "dataSource: { kind: PersistentVolumeClaim, name: data }"));
    const events = async () => JSON.stringify((await api.request("GET", "/api/v1/namespaces/default/events")).body);
    await expect.poll(events).toContain("the copy failed: no space left on device");
  });

  it("lets a resumed learner who is above it start a pod, read and delete", async () => {
    const { folder } = useClassFolder();
    const before = await start(folder, 64);
    expect(await before.sh(`${write("/claim/big", 20)}; echo kept > /claim/note`)).toBe("");
    await before.cluster.stop();

    const { sh } = await start(folder, 4, "reader");
    expect(await sh("cat /claim/note")).toBe("kept");
    expect(await sh("echo more >> /claim/note")).toContain(FULL);
    expect(await sh("rm /claim/big; echo more >> /claim/note; cat /claim/note")).toBe("kept\nmore");
  });

  it("is remembered by the class", async () => {
    const { folder, restart } = useClassFolder();
    await restart({ names: ["ana"], diskLimit: 20 * MIB });
    await restart();
    expect(JSON.parse(fs.readFileSync(path.join(folder, "class.json"), "utf8")).diskLimit).toBe(20 * MIB);
  });
});

describe("resetting a learner on a full disk", () => {
  const NOTE = "cat /claim/note; ls /claim";

  async function startWithSnapshot() {
    const { folder } = useClassFolder();
    const learner = await start(folder, 64);
    await learner.sh(`${write("/claim/old", 3)}; echo before > /claim/note`);
    await learner.post("snapshots?name=step");
    await learner.sh(`${write("/claim/new", 8)}; echo after > /claim/note`);
    const volumes = path.join(folder, "volumes");
    const file = path.join(volumes, fs.readdirSync(volumes).find((name) => name.startsWith("pvc-")) ?? "", "new");
    return { ...learner, sizeOfNewFile: () => fs.statSync(file, { throwIfNoEntry: false })?.size ?? 0 };
  }

  it.each([
    ["uses the space that pods may not use", 20 * MIB],
    ["empties the files that it discards", 0],
  ])("%s", async (_, freeBytes) => {
    const { sh, post, sizeOfNewFile } = await startWithSnapshot();
    reportFreeSpace(() => freeBytes + 8 * MIB - sizeOfNewFile());
    expect((await post("snapshots/restore?name=step")).code).toBe(200);
    expect(await sh(NOTE)).toBe("before\nlost+found\nnote\nold");
  });

  it("changes nothing if that would not make enough room", async () => {
    const { sh, post } = await startWithSnapshot();
    await sh("rm /claim/new /claim/old");
    reportFreeSpace(() => 0);
    const { body } = await post("snapshots/restore?name=step");
    expect(body.message).toContain("nothing has changed: no space left on the device");
    expect(await sh(NOTE)).toBe("after\nlost+found\nnote");
  });

  it("lets other work run while it copies the files", async () => {
    const { folder } = useClassFolder();
    const { sh, post } = await start(folder, 256);
    await sh("cd /claim; seq 2000 | xargs touch");
    await post("snapshots?name=step");
    const volume = fs.readdirSync(path.join(folder, "volumes")).find((name) => name.startsWith("pvc-")) ?? "";
    const copiedCounts: number[] = [];
    const timer = setInterval(() => {
      const staging = fs.readdirSync(folder).find((name) => name.startsWith(".restore-")) ?? "";
      const copy = path.join(folder, staging, "new/volumes", volume);
      if (fs.existsSync(copy)) copiedCounts.push(fs.readdirSync(copy).length);
    }, 1);
    await post("snapshots/restore?name=step").finally(() => clearInterval(timer));
    expect(Math.min(...copiedCounts)).toBeLessThan(2000);
    expect(await sh("ls /claim | grep -c ^[0-9]")).toBe("2000");
  });
});
