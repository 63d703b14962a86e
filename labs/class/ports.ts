import { UserError } from "../../host/user-error.js";
import { assertPortFree } from "../../ui/server/index.js";
import type { LearnerName } from "./names.js";
import type { Roster } from "./roster.js";

/** The default port for the web pages. The clusters use the ports after it. */
const DEFAULT_PORT = 6500;
const MAX_PORT = 65535;

interface ClassPorts {
  /** The port of the pages. */
  readonly pages: number;
  /** The clusters' ports in learner order. 0 means any free port. */
  readonly clusters: readonly number[];
}

const isFree = (host: string, port: number): Promise<boolean> =>
  assertPortFree({ host, port }).then(
    () => true,
    () => false,
  );

/** Throws if the class could not start on these ports. It can start without some of its clusters, but needs one. */
export async function assertPortsUsable(
  learners: readonly LearnerName[],
  { pages, clusters }: ClassPorts,
  host: string,
): Promise<void> {
  const owner = pages === 0 ? undefined : learners[clusters.indexOf(pages)];
  if (owner) throw new UserError(`port ${pages} belongs to the cluster of ${owner.name}: choose another with --port`);
  for (const port of clusters.slice(1)) if (await isFree(host, port)) return;
  await assertPortFree({ host, port: clusters[0] });
}

/**
 * Assigns ports. Returning learners keep their ports, and new ports are close together so that a firewall can open them
 * as one range.
 */
export async function assignPorts(
  learners: readonly LearnerName[],
  requestedPort: number | undefined,
  roster: Roster | undefined,
  host: string,
): Promise<ClassPorts> {
  const pagePort = requestedPort ?? roster?.port ?? DEFAULT_PORT;
  if (pagePort !== 0 && !(await isFree(host, pagePort)))
    throw new UserError(`port ${pagePort} is in use: choose another with --port (0 picks a free port)`);

  const savedPortsById = new Map(roster?.ports.map(({ id, port }) => [id, port]));
  if (pagePort === 0) return { pages: 0, clusters: learners.map(({ id }) => savedPortsById.get(id) ?? 0) };

  const reservedPorts = new Set(savedPortsById.values());
  const isAvailable = async (port: number): Promise<boolean> => !reservedPorts.has(port) && isFree(host, port);
  const clusters: number[] = [];
  let nextPort = pagePort + 1;
  for (const { id } of learners) {
    const savedPort = savedPortsById.get(id);
    if (savedPort !== undefined) {
      clusters.push(savedPort);
      continue;
    }
    while (nextPort <= MAX_PORT && !(await isAvailable(nextPort))) nextPort++;
    if (nextPort > MAX_PORT)
      throw new UserError(`there are not enough free ports above ${pagePort}: choose a lower --port`);
    clusters.push(nextPort);
    nextPort++;
  }
  return { pages: pagePort, clusters };
}
