import type { Container, PodSpec } from "../../schema/api/core.v1.js";

const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;

/**
 * Lists containers with their field paths in upstream's order: init, regular, ephemeral. The `has` filter avoids
 * building paths for thousands of irrelevant containers.
 */
export function visitContainers(
  spec: PodSpec,
  path: string,
  has?: (container: Container) => unknown,
): [container: Container, path: string][] {
  const at = path === "" ? "" : `${path}.`;
  const out: [Container, string][] = [];
  for (const list of LISTS)
    for (const [i, c] of spec[list]?.entries() ?? []) if (!has || has(c)) out.push([c, `${at}${list}[${i}]`]);
  return out;
}

/** Whether an init container runs beside the others for the pod's whole life. */
export const isSidecar = (c: Pick<Container, "restartPolicy"> | undefined): boolean => c?.restartPolicy === "Always";
