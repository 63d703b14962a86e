import { posix } from "node:path";
import { describe, expect, it } from "vitest";
import type { ProgramOptions } from "../../../kubelet/containers/drivers/options.js";
import { findStorageExcess, hasStorageLimit } from "../../../kubelet/containers/ephemeral-storage.js";
import type { KubeletEnvironment } from "../../../kubelet/launch-config/pod-environment.js";
import { newPodRecord } from "../../../kubelet/pod/records.js";
import type { Program } from "../../../simulation/kernel/program.js";
import { statusOf } from "../one-pod.js";
import { startKubeletHarness } from "./harness.js";
import { PROGRAMS } from "./programs.js";

const MiB = 2 ** 20;
const cache = (emptyDir: object) => ({ volumes: [{ name: "cache", emptyDir }] });
const limit = (storage: string) => ({ resources: { limits: { "ephemeral-storage": storage } } });

describe("ephemeral storage eviction", () => {
  // the numbers are the MiB used in the volume and in each container
  it.each<[string, object, object[], number, number[], string | undefined]>([
    [
      "evicts above an emptyDir's sizeLimit",
      cache({ sizeLimit: "1024Ki" }),
      [{}],
      1.5,
      [0],
      'Usage of EmptyDir volume "cache" exceeds the limit "1Mi". ',
    ],
    ["does not evict exactly at sizeLimit", cache({ sizeLimit: "1Mi" }), [{}], 1, [0], undefined],
    ["does not evict without a limit", cache({}), [{}], 500, [500], undefined],
    ["ignores a memory-backed emptyDir", cache({ sizeLimit: "1Mi", medium: "Memory" }), [{}], 2, [0], undefined],
    [
      "evicts above the sum of the container limits",
      cache({}),
      [limit("2Mi"), limit("1Mi")],
      2,
      [0.6, 0.6],
      "Pod ephemeral local storage usage exceeds the total limit of containers 3Mi. ",
    ],
    [
      "evicts above one container's limit",
      {},
      [limit("1Mi"), limit("4Mi")],
      0,
      [1.5, 1],
      'Container c0 exceeded its local ephemeral storage limit "1Mi". ',
    ],
    [
      "does not evict a system-critical pod",
      { ...cache({ sizeLimit: "1Mi" }), priority: 2_000_001_000 },
      [{}],
      2,
      [0],
      undefined,
    ],
  ])("%s", (_, spec, limits, inVolume, inContainers, expected) => {
    const pod = {
      metadata: { name: "p", uid: "u" },
      spec: { containers: limits.map((fields, i) => ({ name: `c${i}`, ...fields })), ...spec },
    };
    const podRecord = newPodRecord(pod, 0);
    for (const [i, c] of podRecord.containers.entries())
      Object.assign(c, { program: { isRunning: true, simulation: { rootFsUsedBytes: () => inContainers[i] * MiB } } });
    const inside = {
      containers: {
        usedBytes: (folder: string) => (folder === "/state/pods/u/volumes/cache" ? inVolume * MiB : 0),
      },
      environment: { folders: { path: (of: string, name: string) => `/state/${of}s/${name}`, hostPath: posix.join } },
    } as unknown as ProgramOptions & { readonly environment: KubeletEnvironment };
    expect(hasStorageLimit(pod) ? findStorageExcess(pod, podRecord, inside) : undefined).toBe(expected);
  });

  it.each([
    ["instant", 1_000],
    ["real", 10_000],
  ] as const)("evicts a pod over its limit at the %s pace after %d ms", async (pace, ms) => {
    const fill: Program = (process) => {
      process.files.write("/tmp/x", "x".repeat(2000));
      return PROGRAMS.forever(process);
    };
    const all = await startKubeletHarness({ programs: { fill }, pace });
    await all.addPod("p", { containers: [{ name: "c", image: "i:1", command: ["fill"], ...limit("1k") }] });
    await all.cluster.advance(pace === "real" ? 9_000 : ms - 1);
    expect(statusOf(all.cluster).phase).toBe("Running");
    await all.cluster.advance(ms);
    const message = "Pod ephemeral local storage usage exceeds the total limit of containers 1k. ";
    expect(statusOf(all.cluster)).toMatchObject({ phase: "Failed", reason: "Evicted", message });
    expect(all.cluster.events.slice(-2).map((e) => [e.type, e.reason, e.message])).toEqual([
      ["Warning", "Evicted", message],
      ["Normal", "Killing", "Stopping container c"],
    ]);
  });
});
