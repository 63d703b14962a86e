/** Applies partitions and power-offs to the open connections of the simulated network. */
import type { PathFaults } from "../../../containers/contract/index.js";
import { holdInput, losePower, type StallableEnd } from "./stalls.js";

export interface NetworkPath {
  readonly client: string;
  /** The node that was dialled, and that passes the packets on. */
  readonly via?: string | undefined;
  readonly server: string;
}

export function isBroken(faults: PathFaults | undefined, { client, via, server }: NetworkPath): boolean {
  if (!faults || faults.isEmpty) return false;
  return (
    faults.drops(client, server) || (via !== undefined && (faults.drops(client, via) || faults.drops(via, server)))
  );
}

export class OpenPaths {
  /** By the client's end. */
  private readonly paths = new Map<StallableEnd, NetworkPath>();
  /** The functions that let each stalled connection continue. */
  private readonly stalled = new Map<StallableEnd, readonly (() => void)[]>();

  constructor(private readonly faults: PathFaults) {
    faults.onChange(() => {
      for (const [client, path] of this.paths) this.update(client, path);
    });
  }

  add(client: StallableEnd, path: NetworkPath): void {
    this.paths.set(client, path);
    const onClose = (): void => this.forgetIfClosed(client);
    client.on("close", onClose);
    client.peer.on("close", onClose);
    // A fault may have begun during the handshake.
    if (!this.faults.isEmpty) this.update(client, path);
  }

  private forgetIfClosed(client: StallableEnd): void {
    const closedEnds = Number(client.destroyed) + Number(client.peer.destroyed);
    // On a broken path, the other end has yet to learn of a close.
    if (closedEnds < (this.stalled.has(client) ? 2 : 1)) return;
    this.paths.delete(client);
    this.stalled.delete(client);
  }

  private update(client: StallableEnd, path: NetworkPath): void {
    const releases = this.stalled.get(client);
    if (!isBroken(this.faults, path)) {
      this.stalled.delete(client);
      for (const release of releases ?? []) release();
      this.forgetIfClosed(client);
      return;
    }
    if (!releases) this.stalled.set(client, [holdInput(client), holdInput(client.peer)]);
    if (this.faults.isPoweredOff(path.client)) losePower(client);
    if (this.faults.isPoweredOff(path.server)) losePower(client.peer);
  }
}
