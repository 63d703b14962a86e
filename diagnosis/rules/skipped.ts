/** Reports the commands that were skipped instead of simulated. */

import { isKind } from "../../api/kinds/conventions.js";
import { incidental, type Phrase, say } from "../../client/explanations/phrase.js";
import { incompleteDataOf } from "../../kubelet/logs/skipped.js";
import { affectsCommand } from "../../kubelet/pod/skips.js";
import { findMissingScripts } from "../containers/missing-scripts.js";
import { maskSecretsInSkip } from "../containers/secret-masking.js";
import type { CheckContext, CheckRule } from "../context.js";
import { NOT_RUN, type RawFinding } from "../findings/finding.js";
import { isIgnored } from "../findings/ignored.js";
import {
  type CheckSubject,
  containerFieldsOf,
  findWorkload,
  isHelmTest,
  podSpecField,
  podsOf,
} from "../objects/workloads.js";
import type { SkippedContainer } from "../records/skip-history.js";
import { reportOverriddenFailures, sourceField } from "./overridden.js";

function describeSkip({ pod: name, container, skip }: SkippedContainer): Phrase {
  const pod = incidental(name);
  if (skip.source === "opaque")
    return say`container ${container} of pod ${pod} was not really run: mockube was set to report its status without running any program`;
  if (skip.source === "settings")
    return say`the server in container ${container} of pod ${pod} ignored what mockube does not simulate: ${skip.missing ?? ""}`;
  if (skip.missing?.startsWith("$"))
    return say`container ${container} of pod ${pod} uses ${skip.missing}, which is unset unless the real image defines it`;
  const what = skip.missing ?? (affectsCommand(skip) ? say`the command` : skip.source);
  return say`${what} in container ${container} of pod ${pod} was not really run: it is not simulated by mockube`;
}

const toNote = (skipped: SkippedContainer): RawFinding => ({
  severity: "note",
  code: NOT_RUN,
  object: skipped.workload,
  field: sourceField(skipped, skipped.skip.source),
  message: describeSkip(skipped),
  ...(skipped.skip.source === "settings" ? { isAboutSettings: true } : { skippedIn: skipped.container }),
});

function toFinding(skipped: SkippedContainer): RawFinding {
  const tables = incompleteDataOf(skipped.skip);
  if (!tables) return toNote(skipped);
  return {
    object: skipped.workload,
    severity: "warning",
    code: "IncompleteData",
    field: podSpecField(skipped.workload, skipped.field),
    message: say`the database in pod ${skipped.pod} has missing or outdated rows, because mockube skipped statements of its init scripts: ${tables}`,
    facts: [say`the log of its first start lists these statements`],
  };
}

/** This is a warning only for a Helm test. Other containers get a note from assumptions.ts. */
const isPlaceholderAnswer = ({ skip }: SkippedContainer): boolean => skip.source === "placeholder";

const toTestWarning = (skipped: SkippedContainer): RawFinding => ({
  object: skipped.workload,
  severity: "warning",
  code: "HelmTestNotRun",
  field: podSpecField(skipped.workload),
  message:
    skipped.skip.source === "placeholder"
      ? say`this Helm test passed, but a placeholder answered it on port ${skipped.skip.missing}, because mockube did not run the server`
      : say`this Helm test passed without really running`,
});

/**
 * Lists a workload's skipped commands. The pods of a workload are alike, so each command is listed for only one of
 * them.
 */
function findSkippedCommands(context: CheckContext, subject: CheckSubject): SkippedContainer[] {
  const skipsByCommand = new Map<string, SkippedContainer>();
  for (const pod of podsOf(context.informers, subject)) {
    const { metadata, spec } = pod;
    for (const [name, field] of containerFieldsOf(spec)) {
      for (const skip of context.skippedCommands(metadata.uid ?? "", name)) {
        const key = `${name} ${skip.missing ?? skip.source}`;
        // Prefer a pod in which the skip has hidden a failure.
        if (skipsByCommand.has(key) && (!skip.failure || skipsByCommand.get(key)?.skip.failure)) continue;
        skipsByCommand.set(key, {
          workload: subject.ref,
          pod: metadata.name ?? "",
          container: name,
          field,
          skip: maskSecretsInSkip(context.informers, pod, skip),
          // After an upgrade, a terminating pod may refer to scripts of the previous ConfigMap.
          missingScripts: metadata.deletionTimestamp ? [] : findMissingScripts(context.informers, pod, name, skip),
        });
      }
    }
  }
  return [...skipsByCommand.values()];
}

export function isPassedHelmTest({ ref, object }: CheckSubject): boolean {
  if (!isHelmTest(object)) return false;
  return isKind(object, "Job", ref.kind)
    ? Boolean(object.status?.completionTime)
    : object.status?.phase === "Succeeded";
}

/** Reports a workload's skipped commands, and warns if a Helm test passed although its main process was skipped. */
export const checkSkipped: CheckRule = (context, subject) => {
  const all = findSkippedCommands(context, subject);
  const skipped = all.filter((entry) => !isPlaceholderAnswer(entry));
  const skippedTest =
    isPassedHelmTest(subject) && (all.find(({ skip }) => affectsCommand(skip)) ?? all.find(isPlaceholderAnswer));
  return [
    ...(skippedTest ? [toTestWarning(skippedTest)] : []),
    ...reportOverriddenFailures(skipped),
    ...skipped.map(toFinding),
  ];
};

/** Reports skipped commands of deleted Helm hooks. Helm usually deletes a hook as soon as it succeeds. */
export const checkDeletedHooks = ({ informers, skipHistory }: CheckContext, namespace: string): RawFinding[] =>
  skipHistory.forNamespace(namespace).hooks.flatMap((hook) => {
    const workload = findWorkload(informers, { ...hook.workload, namespace })?.object;
    if (workload && !workload.metadata.deletionTimestamp) return [];
    const notes = isPlaceholderAnswer(hook) ? [] : [toNote(hook)];
    const findings = [...(hook.isTest ? [toTestWarning(hook)] : []), ...reportOverriddenFailures([hook]), ...notes];
    return findings.filter((finding) => !isIgnored(finding, hook.ignoredCodes ?? []));
  });
