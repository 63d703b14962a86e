import { inEnglish } from "../../../client/component/phrase.js";
import { isNotFound } from "../../../client/index.js";
import { formatFinding, formatObject } from "../../check/finding.js";
import { listSubjects } from "../../check/inspect.js";
import { WORKLOADS } from "../../check/workloads.js";
import type { CallContext } from "../context.js";

/** The errors that `mockube check` finds in workloads and Services that wait for nothing. */
export async function describeOtherErrors({ informers, why }: CallContext): Promise<string[]> {
  const entries: string[] = [];
  for (const { ref, object } of listSubjects(informers)) {
    // `why` connects to the pods of a Service, so it is asked only if a port name could be wrong
    const ports: readonly { targetPort?: string | number }[] = object.spec?.ports ?? [];
    if (!WORKLOADS.has(ref.kind) && !ports.some(({ targetPort }) => typeof targetPort === "string")) continue;
    const explanation = await why(formatObject(ref), { namespace: ref.namespace }).catch((error) => {
      if (!isNotFound(error)) throw error;
    });
    if (!explanation || explanation.reasons.length > 0) continue;
    for (const finding of explanation.findings ?? [])
      if (finding.severity === "error" && finding.code !== "NotReady")
        entries.push(formatFinding(finding, inEnglish).join("\n"));
  }
  return entries;
}
