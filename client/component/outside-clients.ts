/**
 * How a cluster waits for clients and servers outside of it. Their work cannot be counted, so this uses real time.
 *
 * A manual and a skipping clock share one rule: time does not jump while a client is *reacting*. A reaction begins with
 * a watch event or a write. Each request prolongs it, and it ends with a pause. Traffic that never ends does not count:
 * Leases, requests that only repeat, and the events of a watcher that never writes. A controller reads the same objects
 * in each reconciliation, so a client's reads are counted anew after each of its writes and events.
 * A reaction that has made no progress for a while is a loop, which does not count either (`reaction-progress.ts`).
 */

import type { EventEmitter } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { ReactionProgress } from "./reaction-progress.js";

/** None of these limits runs out on simulated work that can still go on. docs/clock.md states `pause`. */
export const OUTSIDE_CLIENT_WAIT_MS = {
  /** A call waits this long for a component whose request is held by a webhook or a fault. */
  response: 2000,
  /** The same, while a cluster starts. */
  responseAtStart: 10_000,
  /** The same, between two timers of a skipping clock. A slow webhook must not block all other timers. */
  responseBetweenTimers: 100,
  /** The pause that ends a reaction. Controllers are promised 100 ms, and the rest is for a busy machine. */
  pause: 250,
  /** A reaction without progress for this long is a loop, and no longer holds the clock (docs/clock.md). */
  reaction: 10_000,
} as const;

/** How often a waiting clock asks whether the reaction has ended. */
export const REACTION_POLL_MS = 10;

/** A request is polling once it has repeated this often and this long within one reaction, and until it has a gap. */
const POLLING = {
  reads: 4,
  // A controller may report its progress with many writes to one object.
  writes: 100,
  ms: 1500,
  gapMs: 1000,
};
/** Until its first write, a controller looks like a mere watcher. Such clients get this many chances to react. */
const MAX_UNUSED_CHANCES = 5;

/** Matches leader election, health checks and the control API. */
export const BACKGROUND_PATH = /^\/(apis\/coordination\.k8s\.io\/|healthz|livez|readyz|metrics|mockube\/)/;
const WATCH = /[?&]watch=(?!0|false)|^\/(api|apis\/[^/]+)\/[^/]+\/watch\//i;
/** Matches requests that a pod answers, which may need the clock to do so. */
const POD_PATH = /\/(pods|services|nodes)\/[^/]+\/(exec|attach|portforward|proxy|log)\b/;

interface Watch {
  readonly client: string;
  readonly socket: Pick<Socket, "bytesWritten">;
  /** The socket's `bytesWritten` at the last look. If it has grown, the client has got an event. */
  seenBytes: number;
}

interface Repeats {
  /** The count from which the request is polling. */
  readonly limit: number;
  readonly firstAt: number;
  lastAt: number;
  count: number;
  /** The value of `triggerCount` at the last request. */
  seenTriggers: number;
}

const isPolling = ({ firstAt, lastAt, count, limit }: Repeats): boolean =>
  count >= limit && lastAt - firstAt >= POLLING.ms;

/** A client has many connections. Each run of kubectl has its own session. */
const clientOf = ({ headers }: IncomingMessage): string => `${headers["user-agent"]} ${headers["kubectl-session"]}`;

export class OutsideClients {
  private readonly watches = new Set<Watch>();
  /** The clients that have written while they were watching. */
  private readonly controllers = new Set<string>();
  /** The requests of the current reaction and those that are polling, by client, method and path. */
  private readonly repeats = new Map<string, Repeats>();
  /** Numbers the writes and events, each of which gives a client a reason to read again. */
  private triggerCount = 0;
  /** The number of each client's last write or event. */
  private readonly lastTriggers = new Map<string, number>();
  private untimedWatchCount = 0;
  private readonly progress = new ReactionProgress();
  private reactionStart = Number.NEGATIVE_INFINITY;
  /** When the reaction began or last made progress. */
  private progressAt = Number.NEGATIVE_INFINITY;
  private reactionEnd = Number.NEGATIVE_INFINITY;
  private readonly runningRequests = new Set<symbol>();
  private runningPollingWrites = 0;
  private unusedChances = 0;
  /** How often the clock has not waited for a watcher, because that client had never written. */
  ignoredEventCount = 0;

  constructor(private readonly now = (): number => performance.now()) {}

  get hasWatches(): boolean {
    return this.watches.size > 0 || this.untimedWatchCount > 0;
  }

  /** Whether the clock must not jump now. */
  isReacting(): boolean {
    this.noticeEvents();
    // An event cannot be told from the echo of a polling write, so the clock must not cause any meanwhile.
    return (this.isInReaction && !this.isLoop) || this.runningPollingWrites > 0;
  }

  /** Whether only its progress lets the current reaction hold the clock. */
  get isProlongedByProgress(): boolean {
    return this.isReacting() && this.now() - this.reactionStart > OUTSIDE_CLIENT_WAIT_MS.reaction;
  }

  /** Call this when a test begins to wait for something new, to which a watcher may react for the first time. */
  renewChances(): void {
    this.unusedChances = 0;
  }

  /** `response` is the socket if the request upgrades its connection. */
  observe(request: IncomingMessage, response: EventEmitter & { readonly statusCode?: number }): void {
    const { method, url = "", socket } = request;
    if (BACKGROUND_PATH.test(url) || POD_PATH.test(url) || this.isPlainKubectl(request)) return;
    const client = clientOf(request);
    const key = `${client} ${method} ${url.split("?")[0]}`;
    let onClose: (() => void) | undefined;
    if (method !== "GET") onClose = this.beginWrite(client, method === "POST" ? undefined : key);
    else if (WATCH.test(url)) onClose = this.beginWatch({ client, socket, seenBytes: socket.bytesWritten });
    else onClose = this.beginRead(client, key);
    if (!onClose) return;
    response.once("close", () => {
      const hasSucceeded = (response.statusCode ?? 200) < 400 && !WATCH.test(url);
      // A loop stays one until it pauses. Otherwise, each step of any other client would stall the clock anew.
      if (hasSucceeded && !this.isLoop && this.progress.note(method, url)) this.progressAt = this.now();
      onClose();
    });
  }

  /** Like `observe`, for a real clock, which waits for nobody. It only keeps `hasWatches` true. */
  observeUntimed(request: IncomingMessage, response: EventEmitter): void {
    const { url = "" } = request;
    if (!WATCH.test(url) || BACKGROUND_PATH.test(url) || this.isPlainKubectl(request)) return;
    this.untimedWatchCount++;
    response.once("close", () => this.untimedWatchCount--);
  }

  /** kubectl is part of a controller only beside a watch such as `kubectl get --watch`. Other scripts keep their speed. */
  private isPlainKubectl({ headers, method, url = "" }: IncomingMessage): boolean {
    const command = headers["kubectl-command"];
    if (!command) return false;
    if (method === "GET")
      return WATCH.test(url) ? command !== "kubectl get" : command === "kubectl get" && !this.hasWatches;
    // If a pod's replacement appeared before kubectl watches its name, kubectl would wait forever.
    const deletesPod = method === "DELETE" && url.includes("/pods/");
    return !deletesPod && !this.hasWatches;
  }

  private get isInReaction(): boolean {
    return this.now() < this.reactionEnd || (this.runningRequests.size > 0 && !this.isLoop);
  }

  private get isLoop(): boolean {
    return this.now() - this.progressAt > OUTSIDE_CLIENT_WAIT_MS.reaction;
  }

  private beginWatch(watch: Watch): () => void {
    this.watches.add(watch);
    this.renewChances();
    return () => this.watches.delete(watch);
  }

  private beginRead(client: string, key: string): (() => void) | undefined {
    if (!this.isInReaction) this.noticeEvents();
    if (!this.isInReaction) this.forgetRepeats();
    const repeats = this.countRepeat(key, POLLING.reads, this.lastTriggers.get(client));
    // Without a watch, the only reason to read something twice is to see whether it has changed.
    const isIgnored = isPolling(repeats) || (repeats.count > 1 && !this.hasWatches);
    return isIgnored || !this.isInReaction ? undefined : this.beginRequest();
  }

  /** A POST has no `key`, because it creates another object each time. */
  private beginWrite(client: string, key: string | undefined): () => void {
    if (!this.isInReaction) this.forgetRepeats();
    if (key && isPolling(this.countRepeat(key, POLLING.writes))) return this.beginPollingWrite();
    if (!this.controllers.has(client) && [...this.watches].some((watch) => watch.client === client))
      this.controllers.add(client);
    this.renewChances();
    this.noteTrigger(client);
    return this.beginRequest();
  }

  /** The event of a heartbeat or a write loop is sent before the response, and is ignored like the write itself. */
  private beginPollingWrite(): () => void {
    this.noticeEvents();
    this.runningPollingWrites++;
    return () => {
      this.runningPollingWrites--;
      this.takeWatchesWithEvents();
    };
  }

  private beginRequest(): () => void {
    this.prolongReaction();
    const request = Symbol();
    this.runningRequests.add(request);
    return () => {
      this.prolongReaction();
      this.runningRequests.delete(request);
    };
  }

  private noteTrigger(client: string): void {
    this.lastTriggers.set(client, ++this.triggerCount);
  }

  private countRepeat(key: string, limit: number, lastTrigger = 0): Repeats {
    const now = this.now();
    const known = this.repeats.get(key);
    const repeats =
      known && now - known.lastAt < POLLING.gapMs
        ? known
        : { limit, firstAt: now, lastAt: now, count: 0, seenTriggers: 0 };
    // `firstAt` stays, so that a client that really polls is recognized again after a few requests.
    if (lastTrigger > repeats.seenTriggers) repeats.count = 0;
    repeats.seenTriggers = this.triggerCount;
    repeats.lastAt = now;
    repeats.count++;
    // A load test would fill the map.
    if (!this.isInReaction || !this.isLoop) this.repeats.set(key, repeats);
    return repeats;
  }

  private forgetRepeats(): void {
    this.lastTriggers.clear();
    for (const [key, repeats] of this.repeats) {
      if (!isPolling(repeats) || this.now() - repeats.lastAt >= POLLING.gapMs) this.repeats.delete(key);
    }
  }

  private prolongReaction(): void {
    if (!this.isInReaction) {
      this.reactionStart = this.now();
      this.progressAt = this.reactionStart;
      this.progress.clear();
      // A request that hangs must not hold up every later reaction.
      this.runningRequests.clear();
    }
    this.reactionEnd = this.now() + OUTSIDE_CLIENT_WAIT_MS.pause;
  }

  private takeWatchesWithEvents(): Watch[] {
    const watches = [...this.watches].filter(({ socket, seenBytes }) => socket.bytesWritten > seenBytes);
    for (const watch of watches) watch.seenBytes = watch.socket.bytesWritten;
    return watches;
  }

  private noticeEvents(): void {
    const watches = this.runningPollingWrites > 0 ? [] : this.takeWatchesWithEvents();
    if (watches.length === 0) return;
    const hasController = watches.some(({ client }) => this.controllers.has(client));
    if (!hasController && this.unusedChances >= MAX_UNUSED_CHANCES) {
      if (!this.isInReaction) this.ignoredEventCount++;
      return;
    }
    if (!this.isInReaction) {
      this.unusedChances++;
      this.forgetRepeats();
    }
    for (const { client } of watches) this.noteTrigger(client);
    this.prolongReaction();
  }
}
