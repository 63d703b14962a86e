/** Remembers a container's recent failed lookups and connections, as evidence for `mockube why`. */
import type { NetworkAttempt, NetworkRefusal } from "../../containers/container.js";
import type { SkipSource } from "../logs/skipped.js";
import type { ContainerRuntime } from "../runtime-manager/runtime.js";
import type { StartSnapshot } from "./launch-config/start.js";

export interface NetworkFailure extends NetworkAttempt {
  readonly refusal: NetworkRefusal;
  /** The command, probe or hook that made the attempt. Those of `kubectl exec` are not recorded. */
  readonly source: SkipSource;
  /** The time of the latest attempt, in milliseconds. */
  readonly at: number;
  /** Whether it has failed before in the same run of the container. */
  readonly isRepeated: boolean;
  /** Whether the same source has made another connection since. */
  readonly hasMovedOn?: true;
  /** The objects that the container read at its start. The host may be part of a Secret that has since changed. */
  readonly config: StartSnapshot["objects"];
}

const MAX_FAILURES = 8;
const MAX_HOST_LENGTH = 254;

export function recordAttempt(c: ContainerRuntime, source: SkipSource, attempt: NetworkAttempt, at: number): void {
  const { port, refusal } = attempt;
  if (!refusal && !c.networkFailures) return;
  const host = attempt.host?.slice(0, MAX_HOST_LENGTH);
  const failures: NetworkFailure[] = [];
  let isRepeated = false;
  for (const failure of c.networkFailures ?? []) {
    const isOwn = failure.source === source;
    const isSameTarget = failure.host === host && failure.port === port;
    if (isSameTarget && (isOwn || !refusal)) isRepeated = failure.at >= c.runningSince && failure.at < at;
    else failures.push(isOwn && port !== undefined && !refusal ? { ...failure, hasMovedOn: true } : failure);
  }
  if (refusal) failures.push({ host, port, refusal, source, at, isRepeated, config: c.program?.snapshot.objects });
  c.networkFailures = failures.length > 0 ? failures.slice(-MAX_FAILURES) : undefined;
}
