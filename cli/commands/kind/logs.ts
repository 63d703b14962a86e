/** Implements `kind export logs`. Each node's folder has the kubelet's layout: `pods/NAMESPACE_POD_UID/CONTAINER/N.log`. */
import { existsSync } from "node:fs";
import { cp, mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import type { Pod } from "../../../api/kinds/schema/api/core.v1.js";
import { requireSuccess } from "../../../client/remote/cluster-api.js";
import { LOG_FILE } from "../../../cluster/state/cleanup.js";
import { makeFolder } from "../../../cluster/state/make-folder.js";
import { KIND_AUDIT_FOLDER, namedClusterFolder } from "../../../host/named-clusters.js";
import { UserError } from "../../../host/user-error.js";
import { listSegments, segmentPath } from "../../../kubelet/logs/segments.js";
import { warn } from "../../output/print.js";
import { connectToKindCluster } from "./clusters.js";

/** A failed export would make a teardown skip the cluster's deletion, so a cluster that does not respond is only a warning. */
const warnAbout = (subject: string) => (error: unknown) => {
  if (!(error instanceof UserError)) throw error;
  warn(`cannot export ${subject}: ${error.message}`);
};

/** Like kind, this reads the files, so it needs no kubelet. They are in `logs/UID/CONTAINER/RUN`, in several segments. */
async function exportPod({ metadata, spec }: Pod, logs: string, folder: string): Promise<void> {
  const { namespace, name, uid = "" } = metadata;
  const podFolder = path.join(folder, spec.nodeName ?? "", "pods", `${namespace}_${name}_${uid}`);
  for (const container of [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])]) {
    const runs = path.join(logs, uid, container.name);
    for (const run of listSegments(runs).filter(Number.isInteger)) {
      const source = path.join(runs, String(run));
      // The kubelet may remove a segment meanwhile.
      const read = (segment: number) => readFile(segmentPath(source, segment)).catch(() => "");
      await mkdir(path.join(podFolder, container.name), { recursive: true });
      await writeFile(
        path.join(podFolder, container.name, `${run}.log`),
        await Promise.all(listSegments(source).map(read)),
      );
    }
  }
}

async function exportPods(name: string, folder: string): Promise<void> {
  const api = await connectToKindCluster(name);
  const { items } = (await requireSuccess(api.request("GET", "/api/v1/pods"))) as { items: readonly Pod[] };
  for (const pod of items) await exportPod(pod, path.join(namedClusterFolder(name), "logs"), folder);
}

export async function exportKindLogs(name: string, folder: string, versionLine: string): Promise<void> {
  await makeFolder(path.resolve(folder));
  await writeFile(path.join(folder, "kind-version.txt"), `${versionLine}\n`);
  await exportPods(name, folder).catch(warnAbout("the pods' logs"));
  for (const entry of [LOG_FILE, KIND_AUDIT_FOLDER]) {
    const source = path.join(namedClusterFolder(name), entry);
    if (existsSync(source)) await cp(source, path.join(folder, entry), { recursive: true });
  }
}
