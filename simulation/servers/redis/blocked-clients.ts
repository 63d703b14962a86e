/**
 * Tracks Redis clients that are blocked in a command, for example until a list has an item or until replicas catch up.
 */

import { resultOrError } from "../../../api/machinery/unless-throws.js";
import type { Process } from "../../kernel/program.js";
import { NULL_ARRAY, RedisError, type RedisReply } from "./protocol.js";
import type { RedisSession } from "./session.js";

interface BlockedClient {
  readonly session: RedisSession;
  /** Tries the blocked command. Returns undefined if the client must keep waiting. */
  attempt(): RedisReply | undefined;
  resolve(reply: RedisReply): void;
}

/** An error is the reply to the waiting client, not to the one whose command has woken it. */
function retry(waiter: BlockedClient): RedisReply | undefined {
  return resultOrError(RedisError, () => (waiter.session.isClosed ? null : waiter.attempt()));
}

export class BlockedClients {
  private readonly waiters = new Set<BlockedClient>();
  private isRetrying = false;
  private needsAnotherPass = false;

  constructor(private readonly process: Process) {}

  get size(): number {
    return [...this.waiters].filter(({ session }) => !session.isClosed).length;
  }

  /**
   * Retries `attempt` until it has a result. Returns `onTimeout()` after `ms` milliseconds, or waits forever if `ms` is
   * 0.
   */
  block(
    session: RedisSession,
    ms: number,
    attempt: () => RedisReply | undefined,
    onTimeout: () => RedisReply = () => NULL_ARRAY,
  ): RedisReply | Promise<RedisReply> {
    const found = attempt();
    if (found !== undefined) return found;
    // Do not block inside a transaction, because no other client could run to unblock this one.
    if (session.isInTransaction) return onTimeout();
    return new Promise((resolve) => {
      const waiter: BlockedClient = {
        session,
        attempt,
        resolve(reply) {
          cancelTimeout?.();
          resolve(reply);
        },
      };
      const expire = (): void => {
        const wasWaiting = this.waiters.delete(waiter);
        if (wasWaiting) resolve(onTimeout());
      };
      const cancelTimeout = ms > 0 ? this.process.after(ms, expire) : undefined;
      this.waiters.add(waiter);
    });
  }

  /**
   * Retries all blocked clients, oldest first. A retried command can change data, and so call `retryAll` again. Such a
   * nested call only requests another pass.
   */
  retryAll(): void {
    this.needsAnotherPass = true;
    if (this.isRetrying || this.waiters.size === 0) return;
    this.isRetrying = true;
    try {
      while (this.needsAnotherPass) {
        this.needsAnotherPass = false;
        for (const waiter of this.waiters) {
          const reply = retry(waiter);
          if (reply === undefined) continue;
          this.waiters.delete(waiter);
          waiter.resolve(reply);
        }
      }
    } finally {
      this.isRetrying = false;
    }
  }
}
