import { posix } from "node:path";
import { HOSTNAME_LABEL } from "../../api/kinds/core/node/labels.js";
import type { PersistentVolume, PersistentVolumeClaim } from "../../client/api.js";
import { kubectl, kubectlCreate } from "../../client/explanations/commands.js";
import { advise, type Fix } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { claimClass } from "../../controllers/volume/api.js";
import { requestedStorage } from "../../controllers/volume/match.js";
import type { CheckContext } from "../context.js";
import { objectRef } from "../findings/advice.js";
import { inSteps } from "../findings/fix-steps.js";
import { findVolume, listVolumesOfClass, listVolumesOnDisk } from "../objects/volumes.js";
import type { ClaimStorage } from "./record.js";

export function createFolder({ spec }: PersistentVolume, node: string, namespace: string | undefined): Fix {
  const path = (spec.local ?? spec.hostPath)?.path;
  const mkdir = ["--image=busybox", "--profile=general", "--", "mkdir", "-p", `/host${path}`];
  return advise`create the empty folder ${path} on node ${node}: ${kubectl("debug", objectRef("Node", node, namespace), ...mkdir)}`;
}

/** Builds a volume that is reserved for the claim, in a folder beside the model's folder. */
function buildVolume(
  model: PersistentVolume,
  claim: PersistentVolumeClaim,
  node: string | undefined,
): PersistentVolume {
  const { namespace, name: claimName } = claim.metadata;
  const name = `${namespace}-${claimName}`;
  const { local, hostPath, nodeAffinity } = model.spec;
  const path = posix.join(posix.dirname((local ?? hostPath)?.path ?? "/"), name);
  const onNode = node && { matchExpressions: [{ key: HOSTNAME_LABEL, operator: "In", values: [node] }] };
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: {
      storageClassName: claimClass(claim),
      capacity: { storage: requestedStorage(claim) },
      accessModes: claim.spec.accessModes,
      claimRef: { namespace, name: claimName },
      ...(local ? { local: { path } } : { hostPath: { path, type: "DirectoryOrCreate" } }),
      nodeAffinity: onNode ? { required: { nodeSelectorTerms: [onNode] } } : nodeAffinity,
    },
  };
}

/** Returns undefined unless the model is a folder on a node, and the new volume's name and folder are unused. */
function createVolumeLike(
  { informers, volumeFiles }: CheckContext,
  model: PersistentVolume,
  claim: PersistentVolumeClaim,
  node?: string,
): Fix | undefined {
  const { local, hostPath } = model.spec;
  if (!(hostPath || (local && node)) || claim.spec.volumeMode === "Block") return undefined;
  const volume = buildVolume(model, claim, node);
  const isUsed = findVolume(informers, volume.metadata.name) || listVolumesOnDisk(informers, volume).length > 0;
  if (isUsed || volumeFiles.hasFiles(volume)) return undefined;
  return inSteps([
    ...(local && node ? [createFolder(volume, node, claim.metadata.namespace)] : []),
    advise`create an empty volume for claim ${claim.metadata.name}: ${kubectlCreate(volume)}`,
  ]);
}

/** Finds a node that lacks nothing but volumes for the claim's pod. */
function findNodeFor({ journal }: CheckContext, { pods }: ClaimStorage): string | undefined {
  const pod = pods.find(isPodActive);
  const refusals = (pod && journal.refusals.nodes?.(pod)) ?? [];
  return refusals.find(({ mismatches }) => mismatches.every(({ rule }) => rule === "claim"))?.name;
}

/** Adds a volume to a class that provisions none. A volume of that class serves as the model. */
export function addVolume(context: CheckContext, storage: ClaimStorage, claim: PersistentVolumeClaim): Fix {
  const model = listVolumesOfClass(context.informers, storage.className).at(0);
  const node = model?.spec.nodeAffinity && findNodeFor(context, storage);
  return (
    (model && createVolumeLike(context, model, claim, node)) ??
    advise`create an empty PersistentVolume of class ${storage.className} with ${requestedStorage(claim)} or more, on a node that the pod can use`
  );
}
