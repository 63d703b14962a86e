/** Connections that carry nothing for a while, because their packets are dropped or their reader is frozen. */
import type { Duplex } from "node:stream";
import type { Process } from "../program.js";
import { Backlog } from "./backlog.js";

/** One end of a connection in the simulated network. */
export interface StallableEnd extends Duplex {
  readonly peer: StallableEnd;
  /** What the peer has sent, including its close. */
  inbox: Backlog | undefined;
  resetAndDestroy(): unknown;
}

const STALL_CHANGED = Symbol("stall changed");

const isStallable = (connection: Duplex): connection is StallableEnd => "peer" in connection;

/** Keeps everything from arriving at this end, until the returned function is called. */
export function holdInput(end: Duplex): () => void {
  if (!isStallable(end)) return () => {};
  end.inbox ??= new Backlog();
  end.inbox.hold();
  end.peer.emit(STALL_CHANGED);
  return () => {
    end.inbox?.release();
    end.peer.emit(STALL_CHANGED);
  };
}

/**
 * Closes a connection whose peer could not have answered a heartbeat for `ms`. Simulated servers use this instead of
 * sending heartbeats, so that a healthy cluster stays idle.
 */
export function closeWhenSilent(
  process: Pick<Process, "after">,
  connection: Duplex,
  ms: () => number,
  onTimeout?: () => void,
): void {
  if (!isStallable(connection)) return;
  let cancel: (() => void) | undefined;
  const close = (): void => {
    onTimeout?.();
    connection.destroy();
  };
  const check = (): void => {
    if (connection.peer.inbox?.isHeld && !connection.destroyed) cancel ??= process.after(ms(), close);
    else {
      cancel?.();
      cancel = undefined;
    }
  };
  connection.on(STALL_CHANGED, check).once("close", check);
  check();
}
