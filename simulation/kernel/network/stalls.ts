/** Connections that carry nothing for a while, because their packets are dropped or their reader is frozen. */
import type { Duplex } from "node:stream";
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

/** A machine forgets what it has not delivered. After its reboot, it answers the peer with a reset. */
export function losePower(end: StallableEnd): void {
  end.peer.inbox?.discard();
  end.resetAndDestroy();
}

/** Powers the other end of a connection off. This end notices nothing until the returned function is called. */
export function silencePeer(end: Duplex): () => void {
  if (!isStallable(end)) return () => {};
  const releases = [holdInput(end), holdInput(end.peer)];
  losePower(end.peer);
  return () => {
    for (const release of releases) release();
  };
}

/** Whether the peer would miss a heartbeat right now. */
export const isStalled = (connection: Duplex): boolean =>
  isStallable(connection) && connection.peer.inbox?.isHeld === true;

/**
 * Closes a connection whose peer could not have answered a heartbeat for `ms`. Simulated servers use this instead of
 * sending heartbeats, so that a healthy cluster stays idle.
 */
export function closeWhenSilent(
  process: { after(ms: number, run: () => void): () => void },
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
    if (isStalled(connection) && !connection.destroyed) cancel ??= process.after(ms(), close);
    else {
      cancel?.();
      cancel = undefined;
    }
  };
  connection.on(STALL_CHANGED, check).once("close", check);
  check();
}
