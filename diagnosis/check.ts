/** Collects the findings for all objects in a namespace or cluster. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { NAMESPACES, PODS, type Pod } from "../client/api.js";
import { inEnglish } from "../client/component/phrase.js";
import type { CheckContext } from "./context.js";
import { type Finding, type RawFinding, translateFinding } from "./finding.js";
import { isSilenced, listSubjects, runCheckRules } from "./inspect.js";
import { findFailingLivenessProbes } from "./liveness.js";
import { checkDeletedHooks } from "./rules/skipped.js";
import { maskSecrets } from "./secret-masking.js";
import { withNameCache } from "./similar-names.js";
import { containerStatusesOf, WORKLOADS } from "./workloads.js";
import { findWriteLoops } from "./write-loop-findings.js";

export interface CheckReport {
  readonly apiVersion: "mockube.dev/v1";
  readonly kind: "CheckReport";
  /** How many workloads were checked. A standalone pod counts as one workload. */
  readonly workloads: number;
  /** Errors, then warnings, then notes. */
  readonly findings: readonly Finding[];
}

const SEVERITIES: readonly Finding["severity"][] = ["error", "warning", "note"];
const LOG_LINES = 5;
const MAX_LOG_LINE_LENGTH = 300;
/** How many objects to check before yielding to the event loop. */
const BATCH_SIZE = 50;

/**
 * Reads the last log lines of a finding's failed container. The report includes them because `mockube exec` deletes the
 * cluster before the user can read its logs.
 */
async function readLogTail(
  { informers, readLog }: CheckContext,
  { object, failedContainer }: RawFinding,
): Promise<string[]> {
  const { namespace = "" } = object;
  const pod = failedContainer && informers.informer<Pod>(PODS).get(namespace, failedContainer.pod);
  if (!pod) return [];
  const { container } = failedContainer;
  // If the container has restarted since the failure, read the log of its previous run.
  const previous = containerStatusesOf(pod).some(
    ({ name, state, lastState }) => name === container && state?.running && lastState?.terminated,
  );
  const text = await readLog(pod, container, { previous, tail: LOG_LINES });
  return maskSecrets(informers, pod, text)
    .split("\n")
    .filter(Boolean)
    .map((line) => line.slice(0, MAX_LOG_LINE_LENGTH));
}

export async function checkCluster(context: CheckContext, namespace?: string): Promise<CheckReport> {
  const { informers } = context;
  const checkContext = withNameCache(context);
  const subjects = listSubjects(informers, namespace);
  const failingProbes = await findFailingLivenessProbes(checkContext, namespace);
  const rawFindings = failingProbes.filter((finding) => !isSilenced(informers, finding));
  for (const [i, subject] of subjects.entries()) {
    rawFindings.push(...runCheckRules(checkContext, subject, inEnglish));
    if ((i + 1) % BATCH_SIZE === 0) await nextTurn();
  }
  for (const { metadata } of informers.informer(NAMESPACES).list()) {
    if (!namespace || metadata.name === namespace)
      rawFindings.push(...checkDeletedHooks(checkContext, metadata.name ?? ""));
  }
  const writeLoops = await findWriteLoops(checkContext);
  rawFindings.push(...writeLoops.filter(({ object }) => !namespace || object.namespace === namespace));

  // Remove duplicates. For example, workloads that share a Secret can each report the same problem with it.
  const unique = new Map<string, Finding>();
  for (const raw of rawFindings) {
    const finding = translateFinding(raw, inEnglish);
    const log = await readLogTail(context, raw);
    unique.set(JSON.stringify(finding), log.length > 0 ? { ...finding, log } : finding);
  }
  return {
    apiVersion: "mockube.dev/v1",
    kind: "CheckReport",
    workloads: subjects.filter(({ ref }) => WORKLOADS.has(ref.kind)).length,
    findings: [...unique.values()].sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity)),
  };
}
