import { createServer } from "node:net";
import { UserError } from "../../client/user-error.js";
import type { LearnerName } from "./names.js";
import type { Roster } from "./roster.js";

/** The default port for the web pages. The clusters use the ports after it. */
const DEFAULT_PORT = 6500;

interface ClassPorts {
  /** The port of the pages. */
  readonly pages: number;
  /** The clusters' ports in learner order. 0 means any free port. */
  readonly clusters: readonly number[];
}

const isFree = (host: string, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false)).listen({ host, port }, () => server.close(() => resolve(true)));
  });

/**
 * Assigns ports. Returning learners keep their ports, and new ports are close together so that a firewall can open them
 * as one range.
 */
export async function assignPorts(
  learners: readonly LearnerName[],
  wanted: number | undefined,
  roster: Roster | undefined,
  host: string,
): Promise<ClassPorts> {
  const pages = wanted ?? roster?.port ?? DEFAULT_PORT;
  if (pages !== 0 && !(await isFree(host, pages)))
    throw new UserError(
      `port ${pages} is in use: this class may already be running. Otherwise choose another with --port (0 picks a free port)`,
    );
  const taken = new Map(roster?.ports.map(({ id, port }) => [id, port]));
  const used = new Set(taken.values());
  const clusters: number[] = [];
  let next = pages + 1;
  for (const { id } of learners) {
    // For a new learner, skip the ports that are reserved or in use.
    while (pages !== 0 && !taken.has(id) && (used.has(next) || !(await isFree(host, next)))) next++;
    if (next > 65535) throw new UserError(`there are not enough free ports above ${pages}: choose a lower --port`);
    clusters.push(taken.get(id) ?? (pages === 0 ? 0 : next++));
  }
  return { pages, clusters };
}
