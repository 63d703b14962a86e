/** Collects the findings for all objects in a namespace or cluster. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { formatDuration } from "../../api/kinds/time.js";
import { NAMESPACES } from "../../client/api.js";
import { say } from "../../client/explanations/phrase.js";
import { translatorFor } from "../../client/explanations/usage.js";
import { activeContainersOf } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { findDataProblems, withoutRivalFixes } from "../data/index.js";
import { listUnsilencedWarnings, withErasureWarnings } from "../erasures/warnings.js";
import { completeFinding } from "../evidence/log-excerpt.js";
import type { Finding, RawFinding } from "../findings/finding.js";
import { namesOf } from "../findings/finding.js";
import type { PhraseTranslator } from "../findings/sentence.js";
import { withNameCache } from "../objects/similar-names.js";
import { type CheckSubject, WORKLOADS } from "../objects/workloads.js";
import { isSilenced, listCustomSubjects, listSubjects, runCheckRules } from "../rules/index.js";
import { checkUnusedMappings } from "../rules/real-programs.js";
import { checkUnmatchedRealImages } from "../rules/simulated-images.js";
import { checkDeletedHooks } from "../rules/skipped.js";
import { findActiveFaults, nameFaults, noteFaults } from "../symptoms/faults.js";
import { findSymptoms, reportSymptoms } from "../symptoms/index.js";
import { findRefusedUpdates } from "../updates/index.js";
import { findWriteLoops } from "../updates/write-loops.js";
import { findNewlyReady, isYoung } from "./settle.js";

/** The result of `cluster.check`. */
export interface CheckReport {
  readonly apiVersion: "mockube.dev/v1";
  readonly kind: "CheckReport";
  /** How many workloads were checked. A standalone pod counts as one workload. */
  readonly workloads: number;
  /** Errors, then warnings, then notes. */
  readonly findings: readonly Finding[];
  /** If the timeout has ended the wait and more time can help, the line of the text that says how to raise it. */
  readonly timeoutHint?: string;
}

const SEVERITIES: readonly Finding["severity"][] = ["error", "warning", "note"];
/** How many objects to check before yielding to the event loop. */
export const BATCH_SIZE = 50;

/** Says that the wait ended before a workload's containers had run for the requested time. */
function checkUptime(context: CheckContext, subject: CheckSubject, minUptimeMs: number): RawFinding[] {
  const young = activeContainersOf(context, subject).find(({ status }) => isYoung(status, context.now(), minUptimeMs));
  if (!young) return [];
  const message = say`the timeout ended when container ${young.container.name} had run for less than ${formatDuration(minUptimeMs)}, the minimum uptime`;
  return [{ severity: "note", code: "Assumed", object: subject.ref, message }];
}

function checkQuietTime(context: CheckContext, subjects: readonly CheckSubject[], minUptimeMs: number): RawFinding[] {
  const young = subjects.flatMap((subject) => checkUptime(context, subject, minUptimeMs));
  const latest = young.length === 0 && findNewlyReady(context, subjects, minUptimeMs);
  if (!latest) return young;
  const message = say`the timeout ended when it had been ready for less than ${formatDuration(minUptimeMs)}, the minimum uptime`;
  return [{ severity: "note", code: "Assumed", object: latest.ref, message }];
}

interface CollectedFindings {
  readonly workloads: number;
  readonly findings: readonly RawFinding[];
  /** The context for `completeFinding`, which knows the files that are about to be erased. */
  readonly context: CheckContext;
}

interface CheckScope {
  readonly namespace?: string | undefined;
  readonly minUptimeMs?: number;
  /** Whether a test has just failed. Its cleanup may have ended a write loop. */
  readonly afterFailure?: boolean;
}

/** Returns the findings as data. `translate` is only for rules that quote another finding. */
export async function collectFindings(
  context: CheckContext,
  translate: PhraseTranslator,
  { namespace, minUptimeMs = 0, afterFailure }: CheckScope,
): Promise<CollectedFindings> {
  await context.localPorts.refresh();
  const { informers } = context;
  const checkContext = withNameCache(context);
  const rawFindings = [...checkUnusedMappings(context), ...checkUnmatchedRealImages(context)];
  const subjects = [...listSubjects(informers, namespace), ...listCustomSubjects(context, namespace)];
  for (const [i, subject] of subjects.entries()) {
    rawFindings.push(...runCheckRules(checkContext, subject, translate));
    if ((i + 1) % BATCH_SIZE === 0) await nextTurn();
  }
  for (const name of namespace ? [namespace] : namesOf(informers.informer(NAMESPACES).list()))
    rawFindings.push(...checkDeletedHooks(checkContext, name));
  const isInScope = (object: { readonly namespace?: string }): boolean => !namespace || object.namespace === namespace;
  rawFindings.push(...(await findWriteLoops(checkContext, isInScope, afterFailure)));
  rawFindings.push(...findRefusedUpdates(context, ({ ref }) => isInScope(ref)));
  rawFindings.push(...findDataProblems(context, namespace));
  const warned = withErasureWarnings(context);
  rawFindings.unshift(...listUnsilencedWarnings(warned, namespace));
  const faults = findActiveFaults(context);
  rawFindings.push(...noteFaults(faults, namespace));
  rawFindings.push(...reportSymptoms(checkContext, findSymptoms(checkContext, { namespace }), rawFindings));

  if (minUptimeMs > 0 && rawFindings.every(({ severity }) => severity !== "error"))
    rawFindings.push(...checkQuietTime(context, subjects, minUptimeMs));

  return {
    workloads: subjects.filter(({ ref }) => WORKLOADS.has(ref.kind)).length,
    findings: nameFaults(faults, withoutRivalFixes(rawFindings)).filter(
      (raw) => raw.code !== "InjectedFault" || !isSilenced(context, raw),
    ),
    context: warned,
  };
}

export async function checkCluster(context: CheckContext, namespace?: string, minUptimeMs = 0): Promise<CheckReport> {
  const translate = translatorFor(context);
  const collected = await collectFindings(context, translate, { namespace, minUptimeMs });
  // Remove duplicates. For example, workloads that share a Secret can each report the same problem with it.
  const unique = new Map<string, Finding>();
  for (const raw of collected.findings) {
    const finding = completeFinding(collected.context, raw, translate);
    unique.set(JSON.stringify(finding), finding);
  }
  return {
    apiVersion: "mockube.dev/v1",
    kind: "CheckReport",
    workloads: collected.workloads,
    findings: [...unique.values()].sort((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity)),
  };
}
