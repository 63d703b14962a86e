/** Warns about database containers whose pod has a PersistentVolumeClaim, but whose data directory is not on it. */

import { posix } from "node:path";
import { isKind } from "../../api/kinds/conventions.js";
import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { isWithin } from "../../api/machinery/paths.js";
import { advise, type Fix, say } from "../../client/explanations/phrase.js";
import type { ConfigLookup } from "../../kubelet/pod/start-inputs.js";
import { findDatabaseImage } from "../containers/database-images.js";
import { findDataDirectory, findInnermostMount, runsServer, toAbsolute } from "../containers/server-directory.js";
import { currentConfig } from "../containers/settings.js";
import type { CheckContext, CheckRule } from "../context.js";
import { withOfficialImages } from "../evidence/mapped-servers.js";
import type { RawFinding } from "../findings/finding.js";
import { inSteps } from "../findings/fix-steps.js";
import { changePodSpec, setRecreateStrategy } from "../fixes/spec-change.js";
import { type CheckSubject, podSpecField, podSpecOf, podsOf, topOf } from "../objects/workloads.js";

/** Chooses the claim's volume that is probably meant for the container's data. */
function findIntendedClaim(
  spec: PodSpec,
  container: Container,
  claimVolumeNames: readonly string[],
): string | undefined {
  const mountsClaim = ({ volumeMounts = [] }: Container, claim: string): boolean =>
    volumeMounts.some(({ name }) => name === claim);
  // Prefer a claim that this container mounts, and otherwise take one that no container mounts.
  return (
    claimVolumeNames.find((name) => mountsClaim(container, name)) ??
    claimVolumeNames.find((name) => !spec.containers.some((other) => mountsClaim(other, name)))
  );
}

const adviseMount = (volume: string, path: string, subPathField: string): Fix =>
  inSteps([
    advise`back up any data that you need, because a real node deletes it with the pod`,
    advise`mount the volume named ${volume} at ${path}, with ${subPathField}. If an upgrade changed the mount, restore the previous mount instead`,
  ]);

function findMisplacedData(
  spec: PodSpec,
  container: Container,
  claimVolumeNames: readonly string[],
  find: ConfigLookup,
): Pick<RawFinding, "message" | "facts" | "fix" | "isMismatch"> | undefined {
  const image = findDatabaseImage(container.image ?? "");
  if (!image || !runsServer(container, image)) return undefined;
  const claim = findIntendedClaim(spec, container, claimVolumeNames);
  if (!claim) return undefined;
  const directory = findDataDirectory(spec, container, image, find);
  if (!directory) return undefined;

  const mount = findInnermostMount(container, directory);
  const imageVolume = [image.volume, image.role?.dataDirectory].find((path) => path && isWithin(directory, path));
  const claimMount = container.volumeMounts?.find(({ name }) => name === claim);
  if (!mount || !claimVolumeNames.includes(mount.name))
    return {
      message: say`the data directory ${directory} of container ${container.name} is not on its claim`,
      // A volume that nothing mounts has a finding of its own.
      facts: claimMount ? [say`volume ${claim} is mounted at ${claimMount.mountPath}`] : [],
      // Either the mount or the data directory may be the mistake.
      isMismatch: true,
      fix: adviseMount(claim, imageVolume ?? directory, "subPath: data"),
    };

  // The data directory is below the claim's mount, but the image's VOLUME may lie in between. containerd mounts a
  // temporary folder at each VOLUME, unless the pod has a mount at exactly that path.
  if (!imageVolume || isWithin(mount.path, imageVolume)) return undefined;
  // The runtime has created that folder on the claim, and a database refuses a data directory that is not empty.
  const { subPath = "", subPathExpr } =
    container.volumeMounts?.find(({ mountPath }) => toAbsolute(mountPath) === mount.path) ?? {};
  const folder = posix.join(subPathExpr ?? subPath, posix.relative(mount.path, imageVolume));
  return {
    message: say`the image's VOLUME ${imageVolume} covers the claim at ${mount.path}, so a real node loses the data when container ${container.name} restarts`,
    fix: adviseMount(mount.name, imageVolume, `${subPathExpr ? "subPathExpr" : "subPath"}: ${folder}`),
  };
}

/** In a rolling update, the new server would find the data locked by the old one. */
function withoutOverlap({ ref, object }: CheckSubject, change: Fix): Fix {
  if (!isKind(object, "Deployment", ref.kind) || object.spec.strategy?.type === "Recreate") return change;
  return inSteps([advise`keep two servers from sharing the data: ${setRecreateStrategy(ref)}`, change]);
}

function findMisplacedDirectories(context: CheckContext, subject: CheckSubject): RawFinding[] {
  const { informers } = context;
  const { ref, object } = subject;
  const spec = podSpecOf(subject);

  const templates = isKind(object, "StatefulSet", ref.kind) ? (object.spec.volumeClaimTemplates ?? []) : [];
  const claimVolumeNames = [
    ...templates.map(({ metadata }) => metadata.name ?? ""),
    ...(spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim }) => (persistentVolumeClaim ? [name] : [])),
  ];
  if (claimVolumeNames.length === 0) return [];

  return withOfficialImages(context, spec, podsOf(informers, subject)).containers.flatMap((container) => {
    const problem = findMisplacedData(spec, container, claimVolumeNames, currentConfig(informers, ref.namespace));
    const field = podSpecField(ref, `containers[${container.name}].volumeMounts`);
    const fix = problem?.fix && changePodSpec(context, subject, withoutOverlap(subject, problem.fix));
    return problem ? { severity: "warning", code: "DataNotOnClaim", object: ref, field, ...problem, fix } : [];
  });
}

/** A controller would replace a corrected pod, so the finding is that of its template, if the template has the mistake too. */
export const checkDataDirectories: CheckRule = (context, subject) => {
  const own = findMisplacedDirectories(context, subject);
  const workload = topOf(context.informers, subject);
  if (own.length === 0 || workload === subject) return own;
  const inherited = findMisplacedDirectories(context, workload);
  return inherited.length > 0 ? inherited : own.map((finding) => ({ ...finding, fix: undefined }));
};
