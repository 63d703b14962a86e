/** Finds imported claims that wait for a storage class which only another cluster has. */

import { CLAIMS, STATEFUL_SETS, VOLUMES } from "../../client/api.js";
import type { Cluster, KubeObject } from "../../cluster/index.js";

const CLASSES = { group: "storage.k8s.io", version: "v1", resource: "storageclasses" };
const DEFAULT = "storageclass.kubernetes.io/is-default-class";

const classOf = ({ spec }: KubeObject): string => spec?.storageClassName ?? "";

interface StorageObjects {
  readonly claims: readonly KubeObject[];
  readonly sets: readonly KubeObject[];
  readonly volumes: readonly KubeObject[];
  readonly classes: readonly KubeObject[];
}

/**
 * One line for each missing class, with the classes that exist. Volumes can name a class that has no object: claims
 * find them by its name.
 */
export function missingClasses({ claims, sets, volumes, classes }: StorageObjects): readonly string[] {
  const there = new Set([...classes.map(({ metadata }) => metadata.name ?? ""), ...volumes.map(classOf), ""]);
  const wanted = new Map<string, string>();
  const note = (claim: KubeObject, who: string): void =>
    void (wanted.has(classOf(claim)) || wanted.set(classOf(claim), who));
  for (const claim of claims) note(claim, `claim ${claim.metadata.namespace}/${claim.metadata.name}`);
  for (const { metadata, spec } of sets)
    for (const template of spec?.volumeClaimTemplates ?? [])
      note(template, `StatefulSet ${metadata.namespace}/${metadata.name}`);
  const names = classes.map(
    ({ metadata }) => `${metadata.name}${metadata.annotations?.[DEFAULT] === "true" ? " (default)" : ""}`,
  );
  const choice =
    names.length === 0 ? "there are none" : `there ${names.length === 1 ? "is" : "are"} ${names.join(", ")}`;
  return [...wanted]
    .filter(([name]) => !there.has(name))
    .map(
      ([name, who]) =>
        `${who} is waiting for storage class ${name}, which does not exist: ${choice}. Use --environment for other classes`,
    );
}

export async function missingClassesIn({ client }: Pick<Cluster, "client">): Promise<readonly string[]> {
  const [claims = [], sets = [], volumes = [], classes = []] = await Promise.all(
    [CLAIMS, STATEFUL_SETS, VOLUMES, CLASSES].map(async (resource) => (await client.resource(resource).list("")).items),
  );
  return missingClasses({ claims, sets, volumes, classes });
}
