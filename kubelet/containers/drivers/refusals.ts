/** Remembers what a container was recently refused, as evidence for `mockube why` and `mockube check`. */

import { posix } from "node:path";
import { BoundedMap } from "../../../api/machinery/bounded-map.js";
import type {
  ApiAttempt,
  Attempt,
  CommandEvent,
  Containers,
  NetworkAttempt,
} from "../../../containers/contract/index.js";
import { resolveImage } from "../../pod/identity.js";
import { type ContainerRecord, isRunning, type PodRecord } from "../../pod/records.js";
import type { ObservedRun, RefusalEntry, RefusalHistory } from "../../pod/refusals.js";
import type { SkipSource } from "../../pod/skips.js";

/** The limit for each kind, so that routine HTTP errors cannot push out a rejected login. */
export const MAX_PER_KIND = 8;
const MAX_TEXT_LENGTH = 254;
/** Enough for the command, the probes and the hooks of the current run and the one before. */
const MAX_FAILED_RUNS = 12;
const MAX_PENDING_DENIALS = 256;
const MAX_SUCCESSES = 32;

const shorten = (attempt: Attempt): Attempt =>
  attempt.kind
    ? { ...attempt, target: attempt.target.slice(0, MAX_TEXT_LENGTH), error: attempt.error?.slice(0, MAX_TEXT_LENGTH) }
    : { ...attempt, host: attempt.host?.slice(0, MAX_TEXT_LENGTH), name: attempt.name?.slice(0, MAX_TEXT_LENGTH) };

const isRefused = (attempt: Attempt): boolean => (attempt.kind ? attempt.error : attempt.refusal) !== undefined;

/** A connection to `localhost` tries both of its addresses. */
const hostOf = ({ host }: NetworkAttempt): string | undefined => (host === "::1" ? "127.0.0.1" : host);

export const isSameTarget = (a: Attempt, b: Attempt): boolean =>
  a.kind ? a.kind === b.kind && a.target === b.target : !b.kind && hostOf(a) === hostOf(b) && a.port === b.port;

/** Attempts at the same instant count once, except those of a user's program, which may not follow the cluster's clock. */
const isRetry = (previous: RefusalEntry, at: number): boolean => previous.at < at || previous.kind === "api";

/** One name can lead to a primary and its replicas, which answer the same command differently. */
const isAtOtherServer = (a: Attempt, b: Attempt): boolean =>
  a.kind === "command" && b.kind === "command" && a.by?.pod !== b.by?.pod;

const repeat = (old: RefusalEntry, at: number): Partial<RefusalHistory> => ({
  since: old.since,
  count: old.count + Number(isRetry(old, at)),
  intervalMs: at - old.at || old.intervalMs,
  acceptedElsewhere: old.acceptedElsewhere && "between",
});

/** A connection is also known by the name that was dialled, because a Service that is created again has another address. */
function goalsOf(attempt: Attempt): string[] {
  if (attempt.kind) return [`${attempt.kind} ${attempt.target}`];
  const { host, name, port } = attempt;
  return name ? [`${host} ${port}`, `${name} ${port}`] : [`${host} ${port}`];
}

/** Returns the record after an attempt. A success clears the failures of every source with the same target. */
function update(
  c: ContainerRecord,
  source: SkipSource,
  attempt: Attempt,
  at: number,
  hasWorked: boolean,
): RefusalEntry[] {
  const hasFailed = isRefused(attempt);
  const record: RefusalEntry[] = [];
  let repeats: Partial<RefusalHistory> = { since: at, count: 1, intervalMs: 0 };
  for (const old of c.refusals ?? []) {
    const isOwn = old.source === source;
    if (!isSameTarget(old, attempt) || (hasFailed && !isOwn)) record.push(old);
    else if (isAtOtherServer(old, attempt))
      record.push(hasFailed ? old : { ...old, acceptedElsewhere: old.acceptedElsewhere ?? "afterwards" });
    else if (old.at >= c.runningSince) repeats = repeat(old, at);
  }
  if (!hasFailed) return record;
  const oldest = record.filter(({ kind }) => kind === attempt.kind).at(-MAX_PER_KIND);
  const refusal = {
    ...attempt,
    ...repeats,
    source,
    at,
    hasWorked,
    config: c.program?.inputs.snapshot.objects,
  } as RefusalEntry;
  return [...record.filter((old) => old !== oldest), refusal];
}

const isSameRun = (a: ObservedRun, b: ObservedRun): boolean => a.source === b.source && a.containerID === b.containerID;

export class RefusalRecorder {
  /** An entry lasts for as long as a program holds its attempt as a cause, even if it has left the container's record. */
  private readonly entries = new WeakMap<Attempt, RefusalEntry>();
  /** The entries whose target has since accepted an attempt. A loop learns that only when its condition ends. */
  private readonly overcome = new WeakSet<RefusalEntry>();
  private readonly runningCommands = new WeakMap<ContainerRecord, CommandEvent & { readonly kind: "start" }>();
  /** The latest goals that each container has reached, with the ID of the run that did. */
  private readonly successes = new WeakMap<ContainerRecord, Map<string, ContainerRecord["id"]>>();
  /** The API server's latest denials by audit ID, until the client reports the response. */
  private readonly denials = new BoundedMap<string, ApiAttempt>(MAX_PENDING_DENIALS);

  constructor(
    private readonly containers: Pick<Containers, "lookUpFolder" | "hasUserProgram">,
    private readonly now: () => number,
  ) {}

  record(c: ContainerRecord, source: SkipSource, report: Attempt | CommandEvent): void {
    if (report.kind === "exit") this.recordExit(c, source, report.cause);
    else if (report.kind !== "start") this.recordAttempt(c, source, report);
    else if (source === "command") this.runningCommands.set(c, report);
  }

  findCause(c: ContainerRecord, run: ObservedRun): RefusalEntry | undefined {
    const isCurrentCommand = isSameRun(run, { source: "command", containerID: c.id });
    const awaited = isCurrentCommand && this.runningCommands.get(c)?.findAwaited();
    const entry = awaited && this.entries.get(awaited);
    if (entry) return this.overcome.has(entry) ? undefined : entry;
    return c.failedRuns?.find((failed) => isSameRun(failed, run))?.cause;
  }

  private recordExit(c: ContainerRecord, source: SkipSource, attempt: Attempt | undefined): void {
    const cause = attempt && this.entries.get(attempt);
    if (!cause && !c.failedRuns) return;
    const run = { source, containerID: c.id };
    const others = c.failedRuns?.filter((failed) => !isSameRun(failed, run)) ?? [];
    c.failedRuns = cause ? [...others, { ...run, cause }].slice(-MAX_FAILED_RUNS) : others;
  }

  private recordAttempt(c: ContainerRecord, source: SkipSource, attempt: Attempt): void {
    if (!isRefused(attempt)) this.rememberSuccess(c, attempt);
    if (!c.refusals && !isRefused(attempt)) return;
    // A probe's own output says which file it lacks.
    if (attempt.kind === "file" && source !== "command") return;
    const shortened = shorten(this.complete(c, attempt));
    const hasWorked =
      c.id !== undefined && goalsOf(shortened).some((goal) => this.successes.get(c)?.get(goal) === c.id);
    const record = update(c, source, shortened, this.now(), hasWorked);
    if (isRefused(attempt)) this.entries.set(attempt, record[record.length - 1]);
    else for (const old of c.refusals ?? []) if (!record.includes(old)) this.overcome.add(old);
    c.refusals = record.length > 0 ? record : undefined;
  }

  private rememberSuccess(c: ContainerRecord, attempt: Attempt): void {
    const successes = this.successes.getOrInsertComputed(c, () => new BoundedMap(MAX_SUCCESSES));
    for (const goal of goalsOf(shorten(attempt))) successes.set(goal, c.id);
  }

  /** Adds what the program cannot know. */
  private complete({ spec }: ContainerRecord, attempt: Attempt): Attempt {
    if (attempt.kind === "file" && attempt.code === "ENOENT") {
      const lookUp = (path: string) => this.containers.lookUpFolder(resolveImage(spec.image).reference, path);
      const isInImage = lookUp(posix.dirname(attempt.target)) === "folder" && lookUp(attempt.target) !== "missing";
      return { ...attempt, isInImage };
    }
    if (attempt.kind !== "http" || !attempt.auditId) return attempt;
    const denied = this.denials.get(attempt.auditId);
    this.denials.delete(attempt.auditId);
    return { ...attempt, auditId: undefined, denied };
  }

  /**
   * Takes a decision of the API server's authorizer. `podRecord` is the pod that the request's token is bound to. A
   * simulated client reports the response itself, which tells the container and the source. A user's program does not.
   */
  recordDecision(podRecord: PodRecord | undefined, request: ApiAttempt, isAllowed: boolean, auditId: string): void {
    if (!isAllowed) this.denials.set(auditId, request);
    const running = podRecord?.containers.filter(isRunning) ?? [];
    const c =
      running.find(({ program }) => program?.isSimulated === false) ??
      running.find(({ spec }) => this.containers.hasUserProgram(resolveImage(spec.image).reference));
    if (!c || (isAllowed && !c.refusals)) return;
    const target = JSON.stringify({ ...request, user: undefined });
    this.record(c, "command", { kind: "api", target, denied: request, error: isAllowed ? undefined : "403 Forbidden" });
  }
}
