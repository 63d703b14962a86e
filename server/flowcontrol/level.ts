/**
 * The concurrency limit and queues of a priority level. A "seat" is the capacity for one concurrent request. Only
 * requests that wait for a webhook or another server hold a seat, because the event loop runs all others one at a time.
 * To serve its queues fairly, a level keeps a "virtual time": the seat time that each active queue would have had with
 * an equal share. A queue's virtual start time advances by the seat time that it uses, and the queue with the earliest
 * one goes next. Source: apiserver pkg/util/flowcontrol/fairqueuing/queueset.
 */
import type { PriorityLevelConfigurationSpec } from "../../api/kinds/schema/api/flowcontrol.v1.js";
import type { StreamClock } from "../transport/stream-clock.js";
import { Demand } from "./demand.js";
import { RetryAfter } from "./retry-after.js";
import { dealHand } from "./shuffle-sharding.js";

/** A 429 error. As upstream, it is sent as plain text instead of a Status object. */
export class TooManyRequests extends Error {
  constructor(readonly retryAfter: number) {
    super("Too many requests, please try again later.");
  }
}

/** Identifies a request's flow. Flows in one priority level are served fairly. */
export interface RequestFlow {
  readonly schema: string;
  /** Separates the flows of one flow schema, by user or by namespace. */
  readonly distinguisher: string;
  /** For the debug pages: user, verb, path, namespace, name, version, resource, subresource. */
  details(): readonly string[];
}

export interface FlowRequest {
  readonly flow: RequestFlow;
  /** The time at which the request arrived. */
  readonly arrivedAt: number;
}

interface QueuedRequest extends FlowRequest {
  /** The level's virtual time when the request arrived. */
  readonly virtualArrival: number;
  admit(seat: FlowSeat): void;
}

interface FlowQueue {
  readonly waiting: QueuedRequest[];
  readonly seated: Set<FlowSeat>;
  /** The virtual time at which the queue's next request starts. */
  nextVirtualStart: number;
}

/** A seat, which a request holds until it ends. */
export interface FlowSeat extends FlowRequest {
  readonly queue: FlowQueue | undefined;
  /** The time at which the request got the seat. */
  readonly dispatchedAt: number;
}

/**
 * The per-schema counters are reset when they exceed this many flow schemas, so that deleted schemas do not accumulate.
 */
const MAX_SCHEMAS = 200;

function incrementCount(counts: Map<string, number>, schema: string): void {
  if (counts.size >= MAX_SCHEMAS && !counts.has(schema)) counts.clear();
  counts.set(schema, (counts.get(schema) ?? 0) + 1);
}

function countBySchema(requests: readonly FlowRequest[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { flow } of requests) incrementCount(counts, flow.schema);
  return counts;
}

/** Counts a queue's waiting and executing requests. */
const countRequestsIn = ({ waiting, seated }: FlowQueue): number => waiting.length + seated.size;

/** The assumed duration of a request before it has ended. */
const ESTIMATED_DURATION_MS = 3;

export class PriorityLevel {
  private limit = 0;
  private readonly allocatedQueues: FlowQueue[] = [];
  /** Requests that got a seat without going through a queue. */
  readonly seated = new Set<FlowSeat>();
  readonly demand: Demand;
  /**
   * `held` and `waiting` are the current numbers of occupied seats and queued requests. The others are running totals.
   */
  readonly counts = { held: 0, waiting: 0, passed: 0, refused: 0, cancelled: 0 };
  /** The number of requests that passed, by flow schema. */
  readonly dispatchedBySchema = new Map<string, number>();
  /** The number of rejected requests, by flow schema. */
  readonly rejectedBySchema = new Map<string, number>();
  private readonly retryAfter = new RetryAfter();
  private spec: PriorityLevelConfigurationSpec = { type: "Limited" };
  private virtualTime = 0;
  private lastAdvanced = 0;
  private handOffset = 0;

  constructor(
    readonly name: string,
    private readonly clock: StreamClock,
    /** Called when a request needs a seat. */
    private readonly onDemand: () => void,
  ) {
    this.demand = new Demand(clock.now());
  }

  get isExempt(): boolean {
    return this.spec.type === "Exempt";
  }

  private get queuing() {
    return this.spec.limited?.limitResponse?.queuing;
  }

  get seats(): number {
    return this.limit;
  }

  /** The number of queued requests per flow schema. */
  get queuedBySchema(): ReadonlyMap<string, number> {
    return countBySchema(this.allocatedQueues.flatMap(({ waiting }) => waiting));
  }

  /** The number of requests that hold a seat, per flow schema. */
  get executingBySchema(): ReadonlyMap<string, number> {
    return countBySchema([...this.seated, ...this.allocatedQueues.flatMap(({ seated }) => [...seated])]);
  }

  /** Counts a request. */
  countRequest(schema: string): void {
    this.counts.passed++;
    incrementCount(this.dispatchedBySchema, schema);
  }

  get isIdle(): boolean {
    return this.counts.held + this.counts.waiting === 0;
  }

  /** Applies a new spec and concurrency limit, then dispatches waiting requests. */
  configure(spec: PriorityLevelConfigurationSpec, seats: number): void {
    this.spec = spec;
    this.limit = seats;
    this.dispatch();
  }

  /** The level's queues, created lazily. Waiting requests keep their queue even if the queue count is reduced. */
  get queues(): readonly FlowQueue[] {
    const { allocatedQueues } = this;
    const queueCount = this.queuing?.queues ?? 0;
    while (allocatedQueues.length < queueCount)
      allocatedQueues.push({ waiting: [], seated: new Set(), nextVirtualStart: 0 });

    // Drop surplus queues from the end, but only those that are empty.
    while (allocatedQueues.length > queueCount) {
      const lastQueue = allocatedQueues.at(-1);
      if (!lastQueue || countRequestsIn(lastQueue) > 0) break;
      allocatedQueues.pop();
    }
    return allocatedQueues;
  }

  /** Whether a request may begin at once. */
  get hasFreeSeat(): boolean {
    const { held, waiting } = this.counts;
    if (this.isExempt || (held < this.limit && waiting === 0)) return true;
    // A level without queues always admits one request at a time, even if its limit is 0.
    return !this.queuing && held === 0;
  }

  /**
   * Acquires a concurrency seat, queueing if none is free. `onWait` receives a function that cancels the wait. Throws
   * TooManyRequests.
   */
  async acquireSeat(flow: RequestFlow, maxWaitMs: number, onWait?: (cancel: () => void) => void): Promise<FlowSeat> {
    this.onDemand();
    const now = this.clock.now();
    const { queuing } = this;
    if (!queuing) {
      if (!this.hasFreeSeat) throw this.recordRejection(flow);
      return this.occupySeat(flow, undefined, now);
    }

    this.advanceVirtualTime(now);
    const queue = this.chooseQueue(flow);
    if (this.counts.held >= this.limit && queue.waiting.length >= (queuing.queueLengthLimit ?? 0))
      throw this.recordRejection(flow);
    if (countRequestsIn(queue) === 0) queue.nextVirtualStart = this.virtualTime;
    return this.waitInQueue(queue, { flow, arrivedAt: now }, maxWaitMs, onWait);
  }

  /** Queues a request, and resolves when it gets a seat. Rejects if the wait times out or is cancelled. */
  private waitInQueue(
    queue: FlowQueue,
    { flow, arrivedAt }: FlowRequest,
    maxWaitMs: number,
    onWait: ((cancel: () => void) => void) | undefined,
  ): Promise<FlowSeat> {
    return new Promise((resolve, reject) => {
      let timer: unknown;
      const waiter: QueuedRequest = {
        flow,
        arrivedAt,
        virtualArrival: this.virtualTime,
        admit: (seat) => {
          this.clock.clearTimeout(timer);
          resolve(seat);
        },
      };
      const cancel = (): void => {
        const index = queue.waiting.indexOf(waiter);
        if (index < 0) return;
        this.clock.clearTimeout(timer);
        queue.waiting.splice(index, 1);
        this.counts.waiting--;
        this.counts.cancelled++;
        this.reportDemand();
        reject(this.recordRejection(flow));
      };

      timer = this.clock.setTimeout(cancel, maxWaitMs);
      onWait?.(cancel);
      queue.waiting.push(waiter);
      this.counts.waiting++;
      this.reportDemand();
      this.dispatch();
    });
  }

  releaseSeat(seat: FlowSeat): void {
    const now = this.clock.now();
    this.advanceVirtualTime(now);
    this.counts.held--;
    const { queue } = seat;
    const seated = queue ? queue.seated : this.seated;
    seated.delete(seat);
    // The queue was charged an estimated duration when the request started. Replace that with the actual duration.
    if (queue) queue.nextVirtualStart += now - seat.dispatchedAt - ESTIMATED_DURATION_MS;
    this.reportDemand();
    this.dispatch();
  }

  /** Dispatches waiting requests while seats are free. */
  private dispatch(): void {
    while (this.counts.waiting > 0 && this.counts.held < this.limit) {
      const queue = this.queues
        .filter((candidate) => candidate.waiting.length > 0)
        .reduce((a, b) => (this.virtualStart(b) < this.virtualStart(a) ? b : a));
      const waiter = queue.waiting.shift() as QueuedRequest;
      queue.nextVirtualStart = Math.max(queue.nextVirtualStart, waiter.virtualArrival) + ESTIMATED_DURATION_MS;
      this.counts.waiting--;
      waiter.admit(this.occupySeat(waiter.flow, queue, waiter.arrivedAt));
    }
  }

  /**
   * Returns the virtual time at which a queue's first request would start. This is never before that request's arrival,
   * so a queue gains no advantage from having been idle.
   */
  private virtualStart({ nextVirtualStart, waiting }: FlowQueue): number {
    return Math.max(nextVirtualStart, waiting[0]?.virtualArrival ?? 0);
  }

  private occupySeat(flow: RequestFlow, queue: FlowQueue | undefined, arrivedAt: number): FlowSeat {
    const seat: FlowSeat = { flow, queue, arrivedAt, dispatchedAt: this.clock.now() };
    const seated = queue ? queue.seated : this.seated;
    seated.add(seat);
    this.counts.held++;
    this.reportDemand();
    return seat;
  }

  /** Counts a rejected request, and returns the error to throw for it. */
  private recordRejection({ schema }: RequestFlow): TooManyRequests {
    this.counts.refused++;
    incrementCount(this.rejectedBySchema, schema);
    this.retryAfter.recordRejection(this.clock.now());
    return new TooManyRequests(this.retryAfter.seconds);
  }

  private reportDemand(): void {
    this.demand.set(this.counts.held + this.counts.waiting, this.clock.now());
  }

  /**
   * Picks the shortest of the few queues that shuffle sharding assigns to the flow (its "hand"). Each call starts at a
   * different one, so that ties do not always go to the same queue.
   */
  private chooseQueue({ schema, distinguisher }: RequestFlow): FlowQueue {
    const { queues = 1, handSize = 1 } = this.queuing ?? {};
    const hand = dealHand(schema, queues > 1 ? distinguisher : "", queues, handSize);
    const first = this.handOffset++ % hand.length;
    const candidates = [...hand.slice(first), ...hand.slice(0, first)].map((index) => this.queues[index]);
    return candidates.reduce((a, b) => (b.waiting.length < a.waiting.length ? b : a));
  }

  /** Advances the virtual time of fair queuing. */
  private advanceVirtualTime(now: number): void {
    const active = this.queues.filter((queue) => countRequestsIn(queue) > 0);
    const requestCount = active.reduce((sum, queue) => sum + countRequestsIn(queue), 0);
    const usedSeats = Math.min(requestCount, this.limit);
    if (active.length > 0) this.virtualTime += ((now - this.lastAdvanced) * usedSeats) / active.length;
    this.lastAdvanced = now;
  }
}
