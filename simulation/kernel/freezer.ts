/** Suspends a container. Whatever would wake its processes waits in a backlog, and is delivered in order at the thaw. */
import type { Duplex } from "node:stream";
import { Backlog } from "./network/backlog.js";
import { holdInput } from "./network/stalls.js";
import { peerOf } from "./network/virtual-network.js";

/** Beyond this backlog, a frozen container loses datagrams, as with a full receive buffer. */
const MAX_BACKLOG = 1000;

export class ContainerFreezer {
  /** Set while the container is frozen. */
  private backlog: Backlog | undefined;

  get isFrozen(): boolean {
    return this.backlog !== undefined;
  }

  freeze(processes: readonly { freeze(backlog: Backlog): void }[], connections: readonly Duplex[]): void {
    if (this.backlog) return;
    this.backlog = new Backlog();
    this.backlog.hold();
    for (const process of processes) process.freeze(this.backlog);
    for (const connection of connections) this.backlog.add(holdInput(connection));
  }

  thaw(): void {
    const { backlog } = this;
    this.backlog = undefined;
    backlog?.release();
  }

  /** The handshake with a frozen server succeeds, because that is the kernel's work. Not even a greeting follows. */
  stallIfFrozen(accepted: Duplex): void {
    if (this.backlog) for (const end of [accepted, peerOf(accepted) ?? accepted]) this.backlog.add(holdInput(end));
  }

  holdDatagram(deliver: () => void): void {
    if (this.backlog && this.backlog.size < MAX_BACKLOG) this.backlog.add(deliver);
  }
}
