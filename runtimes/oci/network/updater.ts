/** Keeps the router's rules in step with the cluster, and repairs them after a failure. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { NO_RULES, planRules, planUpdate, type Ruleset, toBatches } from "./rules.js";
import type { RouterState } from "./state.js";
import { createTable } from "./table.js";

const FIRST_RETRY_MS = 200;
const LAST_RETRY_MS = 10_000;
/** How nft reports an expression or a type of chain that the kernel lacks. */
const UNSUPPORTED =
  /Could not process rule: (No such file or directory|(Operation|Protocol) not supported)|kernel support is missing/;

interface UpdaterOptions {
  readState(): RouterState;
  /** Runs an nft script as one transaction. */
  apply(script: string): Promise<unknown>;
  /** Makes mockube decide about every new connection, until the table is replaced. */
  suspend(): Promise<void>;
  warn(notice: string): void;
}

export class RuleUpdater {
  /** The rules that are in the kernel. Undefined while the table's content is not known. */
  private installed: Ruleset | undefined;
  /** Whether the kernel can forward. Undefined until it has accepted a table. */
  private forwards: boolean | undefined;
  private queued: Promise<void> | undefined;
  private settled: Promise<void> = Promise.resolve();
  private failures = 0;
  private retryTimer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(private readonly options: UpdaterOptions) {}

  /** Resolves once the current state is in effect. Changes that arrive during an update share the next update. */
  update(): Promise<void> {
    if (this.queued) return this.queued;
    this.queued = this.settled.then(async () => {
      await nextTurn();
      this.queued = undefined;
      clearTimeout(this.retryTimer);
      if (!this.isClosed) await this.install(this.options.readState());
      this.failures = 0;
    });
    this.settled = this.queued.catch((error: Error) => this.recover(error));
    return this.queued;
  }

  /** Resolves once the updates that were requested so far have ended. */
  whenSettled(): Promise<void> {
    return this.settled;
  }

  /** Like `update`, but leaves a failing table to its next retry. */
  schedule(): void {
    if (this.failures === 0 || !this.retryTimer) void this.update();
  }

  private async install(state: RouterState): Promise<void> {
    this.retryTimer = undefined;
    try {
      await this.write(state, this.forwards ?? true);
    } catch (error) {
      if (this.forwards !== undefined || !UNSUPPORTED.test((error as Error).message)) throw error;
      await this.write(state, false);
      this.options.warn(
        "this kernel lacks NAT or conntrack for nftables, so mockube relays all traffic between real pods, which is slower",
      );
    }
  }

  private async write(state: RouterState, forwards: boolean): Promise<void> {
    const rules = planRules(state, forwards);
    const steps = this.installed
      ? planUpdate(this.installed, rules)
      : [createTable(forwards), ...planUpdate(NO_RULES, rules)];
    for (const batch of toBatches(steps)) await this.options.apply(batch);
    this.installed = rules;
    this.forwards = forwards;
  }

  /**
   * Recovers from a failed update. The old rules may allow what a new policy forbids, so they must no longer decide.
   */
  private async recover({ message }: Error): Promise<void> {
    const { suspend, warn } = this.options;
    this.installed = undefined;
    await suspend().catch((error: Error) => warn(`cannot suspend the network rules of real pods: ${error.message}`));
    if (this.failures === 0)
      warn(
        `cannot update the network rules of real pods, so mockube decides about new connections until a retry succeeds: ${message}`,
      );
    const delay = Math.min(FIRST_RETRY_MS * 2 ** this.failures++, LAST_RETRY_MS);
    this.retryTimer = setTimeout(() => void this.update(), delay).unref();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.settled;
    clearTimeout(this.retryTimer);
  }
}
