/** Says which containers run something real in place of a simulated program. */
import { say } from "../../client/component/phrase.js";
import type { CheckContext, CheckRule } from "../context.js";
import type { RawFinding } from "../finding.js";
import { podsOf } from "../workloads.js";

function describeProgram(
  context: CheckContext,
  uid: string,
  name: string,
): Pick<RawFinding, "message" | "facts"> | undefined {
  const realRun = context.realRunOf(uid, name);
  if (realRun) {
    const ignored = realRun.ignoredFields.join(", ");
    return {
      message: say`container ${name} runs its real image`,
      facts: ignored ? [say`mockube ignores its ${ignored}`] : [],
    };
  }
  const standIn = context.standInOf(uid, name);
  if (!standIn?.mapping) return undefined;
  const { image, command, network } = standIn.mapping;
  // The arguments are left out, because they may have a password.
  const [program = "mockube run"] = command;
  return {
    message: say`container ${name} is a local process, because image ${image} is mapped to ${program} (network: ${network})`,
    facts: [say`the image's entry point did not run`],
  };
}

export const checkRealPrograms: CheckRule = (context, subject) => {
  const findings = new Map<string, RawFinding>();
  for (const { metadata, spec } of podsOf(context.informers, subject)) {
    for (const { name } of [...(spec.initContainers ?? []), ...spec.containers]) {
      const description = describeProgram(context, metadata.uid ?? "", name);
      if (!description) continue;
      findings.set(name, {
        severity: "note",
        code: "RealProgram",
        object: subject.ref,
        field: "",
        ...description,
      });
    }
  }
  return [...findings.values()];
};

export const checkUnusedMappings = (context: CheckContext): RawFinding[] =>
  context.unusedMappings().map((image) => ({
    severity: "note",
    code: "UnusedMapping",
    object: { kind: "Image", name: image },
    field: "",
    message: say`it is mapped to a local program, but no container has started with it since then`,
  }));
