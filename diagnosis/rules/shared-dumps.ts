/** Reports Redis servers that save to one file. Unlike other databases, Redis takes no lock on its directory. */
import { posix } from "node:path";
import type { Pod } from "../../client/api.js";
import { say } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { findDatabaseImage } from "../containers/database-images.js";
import { findServerDirectory, toAbsolute } from "../containers/server-directory.js";
import { currentConfig, settingsOf, withoutComments } from "../containers/settings.js";
import type { CheckContext, CheckRule } from "../context.js";
import { withOfficialImages } from "../evidence/mapped-servers.js";
import { causeIdOf } from "../findings/cause-id.js";
import { formatList, namesOf } from "../findings/finding.js";
import { claimNamesOf, findNamedVolume, podsUsingClaim } from "../objects/volumes.js";
import { podsOf } from "../objects/workloads.js";

/** With these settings, a server may have a file of its own, save nothing, or have the same keys as the other server. */
const HARMLESS_SETTING = /\b(dbfilename|replicaof|slaveof)\b|\bsave\s+(""|''|--|$)/m;

/** Returns where a pod's Redis saves. Servers with the same `place` write the same file. */
function findDump(context: CheckContext, pod: Pod): { claim: string; place: string } | undefined {
  const { informers } = context;
  const { metadata, status } = pod;
  const spec = withOfficialImages(context, pod.spec, [pod]);
  const { namespace = "" } = metadata;
  const container = spec.containers.find(({ image = "" }) => findDatabaseImage(image)?.isUnlocked);
  if (!container || !isPodActive(pod) || status?.phase !== "Running") return undefined;
  const server = findServerDirectory(spec, container, currentConfig(informers, namespace));
  const mount = container.volumeMounts?.find(({ mountPath }) => toAbsolute(mountPath) === server?.mountPath);
  const claim = claimNamesOf(pod).get(mount?.name ?? "");
  if (!server || !mount || !claim || mount.subPathExpr || mount.readOnly) return undefined;
  const settings = settingsOf(informers, namespace, spec, container).map(({ text }) => withoutComments(text));
  if (HARMLESS_SETTING.test(settings.join(" "))) return undefined;

  const folder = posix.join(mount.subPath ?? "", posix.relative(mount.mountPath, server.directory));
  // A host path is another folder on each node.
  const node = findNamedVolume(informers, namespace, claim)?.spec.hostPath ? spec.nodeName : "";
  return { claim, place: [namespace, claim, node, folder].join(":") };
}

export const checkSharedDumps: CheckRule = (context, subject) => {
  const { informers } = context;
  for (const pod of podsOf(informers, subject)) {
    const dump = findDump(context, pod);
    if (!dump) continue;
    const users = podsUsingClaim(informers, pod.metadata.namespace, dump.claim);
    const names = namesOf(users.filter((other) => findDump(context, other)?.place === dump.place));
    if (names.length < 2) continue;
    return [
      {
        severity: "warning",
        code: "SharedClaim",
        causeId: causeIdOf([dump.place]),
        message: say`the Redis servers of ${formatList(names.sort())} save to one file on claim ${dump.claim}`,
        facts: [say`each save replaces the keys that another server has saved`],
      },
    ];
  }
  return [];
};
