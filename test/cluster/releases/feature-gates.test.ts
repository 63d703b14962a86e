import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Kind, storagePrefix } from "../../../api/kinds/kind.js";
import { KINDS } from "../../../api/kinds/registry.js";
import { parseGateSettings } from "../../../api/kinds/releases/gate-overrides.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { encodeAtRevision, readWrittenObject } from "../../../server/objects/entries.js";
import { canonicalize } from "../../../server/objects/normalize.js";
import { openStore } from "../../../storage/index.js";
import { scratch } from "../../storage/helpers.js";
import { statefulSet } from "./fixtures.js";

/** Returns a function that starts a cluster on one state folder, uses it and stops it. */
function useStateFolder() {
  const folder = scratch();
  onTestFinished(() => folder.remove());
  async function withCluster<T>(options: ClusterOptions, use: (cluster: Cluster) => Promise<T>) {
    const cluster = await startCluster({ state: folder.path("state"), nodes: 1, dnsPort: false, ...options });
    return use(cluster).finally(() => cluster.stop());
  }
  return {
    withCluster,
    storeFile: folder.path("state/store.db"),
    recorded: () => readFileSync(folder.path("state/kubernetes-version"), "utf8"),
  };
}

/** Applies a StatefulSet with maxUnavailable, and returns the value that the server has stored. */
async function applyMaxUnavailable(cluster: Cluster, name: string, maxUnavailable = 2) {
  await cluster.apply({
    ...statefulSet({ replicas: 0, updateStrategy: { rollingUpdate: { maxUnavailable } } }),
    metadata: { name },
  });
  return (await cluster.get(`statefulset/${name}`)).spec.updateStrategy?.rollingUpdate?.maxUnavailable;
}

describe("feature gates", () => {
  it("are parsed like kube-apiserver's flag", () => {
    expect(parseGateSettings(" A=True, kube:B = 0,,")).toEqual({ A: true, B: false });
    expect(() => parseGateSettings("A=yes")).toThrow('expected NAME=true or NAME=false, but got "A=yes"');
  });

  it.each([
    ["an unknown gate", { Nonsense: false }, "Nonsense to false: Kubernetes 1.36 has no such gate"],
    ["a misspelt gate", { Watchlist: false }, /Did you mean "?WatchList/],
    ["a gate of a newer version", { WatchListCompression: true }, "Kubernetes 1.36 has no such gate"],
    ["a locked gate", { ImageVolume: false }, "ImageVolume to false: it is locked to true"],
    ["a gate with one behaviour", { ContainerStopSignals: true }, "mockube simulates only ContainerStopSignals=false"],
  ])("reject %s by name", async (_, featureGates, message) => {
    await expect(startCluster({ featureGates })).rejects.toThrow(message);
  });

  it("persist through forks, snapshots and restarts, until they are changed", async () => {
    const { withCluster } = useStateFolder();
    await withCluster(
      { featureGates: { MaxUnavailableStatefulSet: true, SidecarContainers: true } },
      async (cluster) => {
        await cluster.restore(await cluster.snapshot());
        expect(await applyMaxUnavailable(cluster, "a")).toBe(2);
        expect(await applyMaxUnavailable(await cluster.fork(), "b")).toBe(2);
      },
    );
    expect(await withCluster({}, (cluster) => applyMaxUnavailable(cluster, "c"))).toBe(2);
    await withCluster({ featureGates: { MaxUnavailableStatefulSet: false } }, async (cluster) => {
      expect(await applyMaxUnavailable(cluster, "new")).toBeUndefined();
      expect(await applyMaxUnavailable(cluster, "a", 3)).toBe(3);
    });
  });

  it("block an upgrade to a version that has locked them", async () => {
    const { withCluster, recorded } = useStateFolder();
    await withCluster({ kubernetesVersion: "1.35", featureGates: { ImageVolume: false } }, async () => {});
    await expect(withCluster({ kubernetesVersion: "1.36" }, async () => {})).rejects.toThrow(
      /locked to true.* pass --feature-gates ImageVolume=true/,
    );
    expect(recorded()).toBe("1.35\nImageVolume=false\n");
  });
});

describe.each([
  ["1.36", "1.37"],
  ["1.36", "1.38"],
  ["1.37", "1.38"],
])("an upgrade from %s to %s", (from, to) => {
  it("adds the new defaults, and keeps all pods, although template hashes differ", async () => {
    const { withCluster, recorded } = useStateFolder();
    const listPods = async (cluster: Cluster) => {
      await cluster.settle();
      return (await cluster.list("pods")).map(({ metadata, status }) => [metadata.uid, status?.containerStatuses]);
    };
    const before = await withCluster({ kubernetesVersion: from }, async (cluster) => {
      for (const kind of ["StatefulSet", "Deployment", "DaemonSet"]) {
        await cluster.apply({ ...statefulSet(), kind });
        await cluster.wait(`${kind.toLowerCase()}/db`, "ready");
      }
      return listPods(cluster);
    });
    expect([before.length, recorded()]).toEqual([3, `${from}\n`]);
    const notices: string[] = [];
    await withCluster({ kubernetesVersion: to, onNotice: (notice) => notices.push(notice) }, async (cluster) => {
      expect(notices).toEqual([`the cluster was upgraded permanently from Kubernetes ${from} to ${to}`]);
      const set = await cluster.patch("statefulset/db", { metadata: { labels: { a: "b" } } });
      expect([set.spec.updateStrategy?.rollingUpdate?.maxUnavailable, set.metadata.generation]).toEqual([1, 1]);
      expect(await listPods(cluster)).toEqual(before);
    });
    expect(recorded()).toBe(`${to}\n`);
  });
});

it("an upgrade to 1.38 drops the fields that it removes, and keeps their pod", async () => {
  const { withCluster, storeFile } = useStateFolder();
  const before = await withCluster({ kubernetesVersion: "1.37" }, async (cluster) => {
    await cluster.apply(statefulSet());
    await cluster.wait("statefulset/db", "ready");
    return cluster.get("pod/db-0");
  });
  // A request cannot store these fields, because their gates are off.
  const removed = {
    volumeHealth: [{ name: "data" }],
    nodeAllocatableResourceClaimStatuses: [{ resourceClaimName: "cpus", resources: { cpu: "1" } }],
  };
  const kind = KINDS.find(({ resource }) => resource === "pods") as Kind;
  const store = openStore({ file: storeFile });
  const [entry] = store.list(`${storagePrefix(kind)}default/`).entries;
  const withRemoved = { ...readWrittenObject(entry, kind), status: { ...before.status, ...removed } };
  const pod = canonicalize(kind, withRemoved);
  await store.write(entry.key, () => ({
    action: "put",
    encode: (revision) => encodeAtRevision(pod, revision, kind.schema),
  }));
  await store.close();

  await withCluster({ kubernetesVersion: "1.38", controllers: false }, async (cluster) => {
    const { metadata, status } = await cluster.get("pod/db-0");
    expect([metadata.uid, status]).toEqual([before.metadata.uid, before.status]);
  });
});
