/** Records the load balancers' claims to ports of this machine, so that each keeps its place after a restart or restore. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { replaceFileSync } from "../../host/files/replace-file.js";

export const PORT_CLAIMS_FILE = "port-claims.json";

/** The claims of deleted Services are kept up to this total, because a snapshot can bring those Services back. */
const MAX_CLAIMS = 1000;

/** A load balancer is displaced once another program has had its port. It then stays at its node port. */
type ClaimState = "claimed" | "displaced";

const readClaims = (folder: string | undefined): Map<string, ClaimState> =>
  unlessThrows(() => new Map(folder ? JSON.parse(readFileSync(path.join(folder, PORT_CLAIMS_FILE), "utf8")) : [])) ??
  new Map();

export class PortClaims {
  private readonly claims: Map<string, ClaimState>;

  /** `findFolder` returns undefined if the cluster is in memory, or has lost its state folder. */
  constructor(private readonly findFolder: () => string | undefined) {
    this.claims = readClaims(findFolder());
  }

  isDisplaced(id: string): boolean {
    return this.claims.get(id) === "displaced";
  }

  /** Records the new claims in order, and returns the claim that was made first. */
  claim(ids: readonly string[]): string | undefined {
    this.record(
      ids.filter((id) => !this.claims.has(id)),
      "claimed",
    );
    const wanted = new Set(ids);
    return [...this.claims.keys()].find((id) => wanted.has(id));
  }

  displace(id: string): void {
    if (!this.isDisplaced(id)) this.record([id], "displaced");
  }

  withdraw(id: string): void {
    if (this.claims.delete(id)) this.save();
  }

  private record(ids: readonly string[], state: ClaimState): void {
    if (ids.length === 0) return;
    for (const id of ids) this.claims.set(id, state);
    for (const id of [...this.claims.keys()].slice(0, -MAX_CLAIMS)) this.claims.delete(id);
    this.save();
  }

  private save(): void {
    const folder = this.findFolder();
    // Services must work on a full disk, and the next start lists the ports that it takes.
    if (folder)
      unlessThrows(() => replaceFileSync(path.join(folder, PORT_CLAIMS_FILE), JSON.stringify([...this.claims])));
  }
}
