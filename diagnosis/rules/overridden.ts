/** Reports the failures that skipping a command has hidden, and that are or may be the user's mistake. */
import { say } from "../../client/explanations/phrase.js";
import type { SkipSource } from "../../kubelet/pod/skips.js";
import type { MissingScript } from "../containers/missing-scripts.js";
import type { RawFinding } from "../findings/finding.js";
import { podSpecField } from "../objects/workloads.js";
import type { SkippedContainer } from "../records/skip-history.js";

/** The field of a container's command, probe or hook. */
export function sourceField({ workload, field }: SkippedContainer, source: SkipSource): string {
  if (source === "opaque" || source === "settings") return podSpecField(workload, field);
  const isHook = source === "postStart" || source === "preStop";
  return podSpecField(workload, isHook ? `${field}.lifecycle.${source}` : `${field}.${source}`);
}

const toFailureWarning = (skipped: SkippedContainer, source: SkipSource, failure: string): RawFinding => ({
  severity: "warning",
  code: "OverriddenFailure",
  object: skipped.workload,
  field: sourceField(skipped, source),
  message: say`mockube ignored an error in container ${skipped.container} that may also occur on a real cluster: ${failure}`,
});

function toScriptFinding(skipped: SkippedContainer, { source, path, configMap, mountedAt }: MissingScript): RawFinding {
  if (mountedAt)
    return {
      ...toFailureWarning(skipped, source, `${path}: No such file or directory`),
      facts: [say`ConfigMap ${configMap} is mounted so that the script is at ${mountedAt}`],
    };
  return {
    // Probes fail now. A command or hook runs at another time, when the ConfigMap may have other keys.
    severity: source.endsWith("Probe") ? "error" : "warning",
    code: "MissingScript",
    object: skipped.workload,
    field: sourceField(skipped, source),
    message: say`container ${skipped.container} runs ${path}, but the volume of ConfigMap ${configMap} has no such file`,
  };
}

/** Reports each failure once, although several pods or skips can have hidden it. */
export function reportOverriddenFailures(containers: readonly SkippedContainer[]): RawFinding[] {
  const findings = new Map<string, RawFinding>();
  for (const skipped of containers) {
    const { workload, container, skip, missingScripts = [] } = skipped;
    const key = `${workload.kind} ${workload.name} ${container}`;
    if (skip.failure) findings.set(`${key} ${skip.source}`, toFailureWarning(skipped, skip.source, skip.failure));
    for (const script of missingScripts)
      findings.set(`${key} ${script.source} ${script.path}`, toScriptFinding(skipped, script));
  }
  return [...findings.values()];
}
