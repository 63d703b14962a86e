/** Compares what a failing container has read with what its spec provides. */

import { correctTypo } from "../../api/kinds/nearest.js";
import { isWithin } from "../../api/machinery/paths.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { RunEvidence } from "../../containers/contract/index.js";
import type { InspectedContainer } from "../containers/inspected.js";
import { maskSecrets } from "../containers/secret-masking.js";
import { findInnermostMount } from "../containers/server-directory.js";
import type { CheckContext } from "../context.js";
import { findServiceLinks, findUnexpandedVariables, variablesOf } from "../evidence/injected.js";
import { readLog } from "../evidence/log-excerpt.js";
import type { Advice } from "../findings/advice.js";
import { causeIdOf } from "../findings/cause-id.js";
import { resolveSubPath } from "../references/sub-paths.js";
import { subPathReferences } from "../references/table.js";
import { evidenceOf } from "./containers.js";
import { describeIgnoredListeners } from "./ignored-settings.js";

/** Limits the cost for each container. */
const MAX_NAMES = 100;

/** `output` is the end of the run's log, and the errors of its probes. */
type RunWithOutput = RunEvidence & Pick<Advice, "isRefusal"> & { readonly output: string };

/** Finds a name that was missing, and a similar one that is provided. */
function findNearMiss(missing: readonly string[], provided: readonly string[]): [string, string] | undefined {
  const candidates = provided.slice(0, MAX_NAMES);
  for (const name of missing.filter((other) => !provided.includes(other)).slice(0, MAX_NAMES)) {
    // The longer name sets how many edits count as a typo.
    const similar = correctTypo(name, candidates) ?? candidates.find((other) => correctTypo(other, [name]));
    if (similar) return [name, similar];
  }
  return undefined;
}

function describeVariables(
  context: CheckContext,
  { pod, container }: InspectedContainer,
  run: RunWithOutput,
): Phrase[] {
  const { variables = new Map<string, boolean>(), output, isRefusal } = run;
  const read = [...variables.keys()];
  const usedFields = ["command", "args", ...read.map((name) => `env[${name}]`)];
  // A refusal has explained the failure, so a value is only of interest if the program complains about it.
  const isUsed = (name: string, field: string): boolean =>
    output.includes(`$(${name})`) || output.includes(` ${name}: `) || (!isRefusal && usedFields.includes(field));
  const facts = findUnexpandedVariables(context, pod, container, { isUsed });

  const defined = [...variablesOf(context, { pod, container }).keys()];
  const unset = read.filter((name) => /^[A-Za-z_]\w/.test(name) && !variables.get(name));
  const [name, similar] =
    findNearMiss(
      unset,
      defined.filter((other) => !variables.has(other)),
    ) ?? [];
  if (name) facts.push(say`it refers to the variable ${name}, but its spec defines ${similar}`);

  if (!isRefusal || output.includes("tcp:")) facts.push(...findServiceLinks(context, pod, container, read));
  return facts;
}

function describePaths(
  context: CheckContext,
  { pod, container, field }: InspectedContainer,
  run: RunWithOutput,
): Phrase[] {
  const { volumeMounts = [] } = container;
  const missing = [...(run.missingPaths ?? [])].filter((path) => !run.isRefusal || run.output.includes(path));
  const outside = missing.filter((path) => !findInnermostMount(container, path));
  const facts: Phrase[] = [];
  for (const { mountPath, subPath, name } of volumeMounts.slice(0, MAX_NAMES)) {
    const depth = mountPath.split("/").length;
    const folders = outside.map((path) => path.split("/", depth).join("/"));
    // Folders at the top, such as /bin and /in, resemble each other by chance.
    const [typo] = (depth > 2 && findNearMiss(folders, [mountPath])) || [];
    if (typo)
      facts.push(
        say`it refers to ${maskSecrets(context.informers, pod, typo)}, but its volume is mounted at ${mountPath}`,
      );

    // BusyBox does not name the directory that it could not read.
    const isMentioned = run.output.includes(mountPath) || run.output.includes("read error: Is a directory");
    if (!subPath || !(isMentioned || missing.some((path) => isWithin(path, mountPath)))) continue;
    const reference = subPathReferences(pod.spec).find(
      (other) => other.field.startsWith(field) && other.volume.name === name && other.subPath === subPath,
    );
    const dangling = reference && resolveSubPath(context, pod.metadata.namespace ?? "", reference);
    if (dangling) facts.push(dangling.message);
  }
  if (run.hasFilledRoot && /no space left/i.test(run.output))
    facts.push(
      say`it reached mockube's own limit for files outside volumes, which does not apply to an emptyDir or a claim`,
    );
  return facts;
}

/** Returns the facts about the variables and files that the failed run has used. */
export function findMismatches(context: CheckContext, target: InspectedContainer, advice: Advice): Phrase[] {
  const { endCause, run: current, probeFailures } = evidenceOf(context, target);
  const log = advice.failedContainer ? readLog(context, target.pod, advice.failedContainer) : "";
  const run: RunWithOutput = {
    ...(endCause?.containerID === advice.run?.containerID ? endCause?.run : current),
    isRefusal: advice.isRefusal,
    output: [log, ...probeFailures.map(({ output }) => output)].join("\n"),
  };
  const ignored = probeFailures.some(({ closed }) => closed) ? describeIgnoredListeners(context, target) : [];
  const variables = describeVariables(context, target, run).filter((fact) => causeIdOf([fact]) !== advice.danglingId);
  return [...variables, ...describePaths(context, target, run), ...ignored];
}
