/**
 * Decides which cluster a request reaches, or whether it waits or is refused. The forwarder's state is its last
 * `TargetSelection`, at first `default`:
 *
 * | `serve`   | Is selected                        | A request                                                       |
 * | --------- | ---------------------------------- | --------------------------------------------------------------- |
 * | `cluster` | in a test or suite with a cluster  | reaches that cluster                                            |
 * | `default` | outside of those                   | reaches a default cluster, which the first request starts       |
 * | `later`   | while a cluster starts or stops    | waits; after MAX_WAIT_MS, the state becomes `nothing`           |
 * | `nothing` | in a test without a cluster, and   | is refused: a write at once, and a read if the state lasts for  |
 * |           | in concurrent tests                | DELAY_MS. A resumed watch waits for the next cluster.           |
 *
 * Two flags modify a state:
 *
 * - `delayed` is set on the return to an enclosing cluster. Requests wait for DELAY_MS first, within which the next test
 *   usually replaces the selection. Background clients therefore seldom reach the base cluster.
 * - `betweenTests` refuses writes, also those that are already waiting. A helper sets it only if its runner reports every
 *   suite hook and shared fixture, and none of them is running.
 *
 * When a cluster is deselected, its watches fall silent after a complete event, and its unanswered reads wait. When the
 * next one is served, those watches expire, and it gets all waiting requests.
 */
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import { createLimiter } from "../../client/helpers/limiter.js";
import type { Confirmation, Endpoint, ServedEndpoint, StallNotice, TargetSelection } from "./messages.js";
import { printDirectly } from "./stall.js";
import { Target } from "./target.js";
import { Watches } from "./watches.js";

/** A request that has not been sent to a cluster yet. */
export interface PendingRequest {
  readonly path: string;
  readonly isRead: boolean;
  /** Whether it is a watch from a resourceVersion, which its client must have got from an earlier cluster. */
  readonly isResumedWatch: boolean;
  forward(target: Target): void;
  refuse(reason: string): void;
}

/** Longer than a runner takes from one of mockube's hooks to the next. */
const DELAY_MS = 200;
const MAX_HANDSHAKE_MS = 2000;
/** A command that blocks the test's thread would otherwise wait for ever, for a cluster that this thread must start. */
const MAX_WAIT_MS = 30_000;
const NOT_STARTED = `the next cluster has not started within ${MAX_WAIT_MS / 1000} seconds. It cannot start while a synchronous command blocks the tests`;
const BETWEEN_TESTS =
  "this write arrived between tests, outside any suite hook or shared fixture. Wait for background work before its test ends";
/** The resourceVersions that are set aside for each selection. No test writes this often. */
const REVISIONS_PER_SELECTION = 1_000_000;

export class Router {
  readonly watches = new Watches();
  /** The client ports of the connections that have not sent a request yet. */
  readonly newConnections = new Set<number | undefined>();
  readonly #serialize = createLimiter();
  readonly #waiting = new Set<PendingRequest>();
  #selection: TargetSelection = { serve: "default" };
  /** Counts the selections that changed more than the reason of a refusal. */
  #switchCount = 0;
  #timer: NodeJS.Timeout | undefined;
  /** The last selection whose stall notice was scheduled. */
  #timedSelection: TargetSelection | undefined;
  #served: Target | undefined;
  #lastServed: Target | undefined;
  #defaultCluster: Promise<Endpoint> | undefined;
  /** The revision at which the last cluster began to be served. */
  #revision = 0;
  #hasHadRequests = false;
  #isBetweenTests = false;

  constructor(
    private readonly startDefaultCluster: () => Promise<Endpoint>,
    private readonly print = printDirectly,
  ) {}

  isServing(target: Target): boolean {
    return target === this.#served;
  }

  select(selection: TargetSelection): Promise<Confirmation> {
    return this.#serialize(() => this.#apply(selection)).then(
      () => ({}),
      (error: Error) => ({ error: error.message }),
    );
  }

  /** Handles a new request. */
  accept(request: PendingRequest): void {
    const selection = this.#selection;
    this.#hasHadRequests = true;
    if (request.isRead) this.watches.noteRead(request.path);
    if (this.#isBetweenTests && !request.isRead) request.refuse(BETWEEN_TESTS);
    else if (selection.serve !== "nothing" || request.isResumedWatch) this.deliver(request);
    else if (request.isRead) this.#refuseSoon(request, selection.reason);
    else request.refuse(selection.reason);
  }

  /** In JavaScript, a test begins a moment before it asks for its cluster. An informer must not fail because of that. */
  #refuseSoon(request: PendingRequest, reason: string): void {
    const switchCount = this.#switchCount;
    this.#waiting.add(request);
    setTimeout(() => {
      if (this.#switchCount === switchCount && this.#waiting.delete(request)) request.refuse(reason);
    }, DELAY_MS);
  }

  /** Sends a request to the served cluster, or else to the next one. */
  deliver(request: PendingRequest): void {
    if (this.#served) {
      request.forward(this.#served);
      return;
    }
    this.#waiting.add(request);
    const selection = this.#selection;
    if (selection.serve === "default") void this.#serialize(() => this.#serveDefault(selection));
    if (selection.serve === "later" && selection.stallNotice) this.#printIfStalled(selection, selection.stallNotice);
  }

  #printIfStalled(selection: TargetSelection, { afterMs, text }: StallNotice): void {
    if (this.#timedSelection === selection) return;
    this.#timedSelection = selection;
    setTimeout(() => {
      if (this.#selection === selection) this.print(text);
    }, afterMs).unref();
  }

  cancel(request: PendingRequest): void {
    this.#waiting.delete(request);
  }

  #updateWriteRefusal(selection: TargetSelection): void {
    this.#isBetweenTests = "betweenTests" in selection && selection.betweenTests === true;
    if (!this.#isBetweenTests) return;
    for (const request of this.#waiting) {
      if (request.isRead) continue;
      this.#waiting.delete(request);
      request.refuse(BETWEEN_TESTS);
    }
  }

  async #apply(selection: TargetSelection): Promise<void> {
    this.#updateWriteRefusal(selection);
    if (selection.serve === "cluster" && selection.url === this.#served?.endpoint.url) return;
    if (selection.serve === "nothing" && this.#selection.serve === "nothing") {
      this.#selection = selection;
      return;
    }
    this.#switchCount++;
    if (this.#selection.serve === "default") await this.#finishImports();
    const pause: TargetSelection = { serve: "later" };
    clearTimeout(this.#timer);
    this.#selection = pause;
    this.#served = undefined;
    this.watches.detachAll();

    if ("delayed" in selection && selection.delayed) {
      const resume = async (): Promise<void> => {
        if (this.#selection === pause) await this.#apply({ ...selection, delayed: false });
      };
      // If the cluster has stopped meanwhile, requests report that.
      this.#timer = setTimeout(() => this.#serialize(resume).catch(() => {}), DELAY_MS);
      return;
    }

    // After a short test, an informer's list may still be on its way. It then waits for the next cluster.
    if (selection.serve === "nothing") await this.watches.awaitLists();
    this.#selection = selection;
    if (selection.serve === "later") this.#timer = setTimeout(() => this.#stopWaiting(), MAX_WAIT_MS);
    if (selection.serve === "cluster") await this.#serve(selection);
    if (selection.serve === "default") await this.#serveDefault(selection);
  }

  /** A module may send a request on import without waiting for it. That request must not count as the first test's. */
  async #finishImports(): Promise<void> {
    const deadline = performance.now() + MAX_HANDSHAKE_MS;
    // Two turns of the event loop accept the connections that are already queued.
    await setImmediate();
    await setImmediate();
    while (this.newConnections.size > 0 && performance.now() < deadline) await sleep(1);
    this.newConnections.clear();
    await this.#serveDefault(this.#selection);
  }

  #stopWaiting(): void {
    this.#selection = { serve: "nothing", reason: NOT_STARTED };
    for (const request of this.#takeWaiting()) this.accept(request);
  }

  async #serveDefault(selection: TargetSelection): Promise<void> {
    if (this.#selection !== selection || this.#waiting.size === 0) return;
    try {
      this.#defaultCluster ??= this.startDefaultCluster();
      await this.#serve(await this.#defaultCluster);
    } catch (error) {
      for (const request of this.#takeWaiting()) request.refuse(`the default cluster did not start: ${error}`);
    }
  }

  async #serve(endpoint: ServedEndpoint): Promise<void> {
    const previous = this.#lastServed;
    const target = new Target(endpoint, previous);
    try {
      if (previous && this.#hasHadRequests) await this.#renumber(target, previous);
    } finally {
      this.#served = target;
      this.#lastServed = target;
      this.watches.expireAll();
      for (const request of this.#takeWaiting()) request.forward(target);
    }
  }

  /**
   * To a client, all clusters at this address are one, whose resourceVersions never repeat. Otherwise an informer would
   * keep an earlier test's object that has the same name and version, or resume a watch without listing again.
   */
  async #renumber(target: Target, previous: Target): Promise<void> {
    // Forks of one cluster agree on the objects that they inherited. Unrelated clusters do not.
    const isUnrelated = target.endpoint.ca !== previous.endpoint.ca;
    this.#revision += REVISIONS_PER_SELECTION;
    const revision = await target.renumber(this.#revision, isUnrelated && this.watches.hasHadAny);
    this.#revision = Math.max(this.#revision, revision);
  }

  #takeWaiting(): PendingRequest[] {
    const requests = [...this.#waiting];
    this.#waiting.clear();
    return requests;
  }
}
