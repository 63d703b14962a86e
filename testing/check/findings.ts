/** Turns the findings of a cluster into those of a path: with files, and judged against the old revision. Pure. */

import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { FindingCode } from "../../diagnosis/findings/codes.js";
import { type Finding, keyOfObject, NOT_RUN } from "../../diagnosis/findings/finding.js";
import { helmHooksOf } from "../../diagnosis/objects/workloads.js";
import type { DefinedObject, FileFinding } from "./types.js";

export type FilePlace = Pick<FileFinding, "file" | "line">;

export const SELF_UPGRADE = "upgraded it to itself";

/** These warnings nearly always show a mistake. */
const FAILING_WARNINGS: readonly string[] = [
  "UnknownIngressBackend",
  "UnknownServiceName",
  "UnmountedClaim",
  "DataNotOnClaim",
  "ErasedClaim",
  "StrandedClaim",
  "HiddenData",
  "StaleSecret",
  "OutdatedPod",
  "OutdatedClaim",
] satisfies FindingCode[];

/** A refused upgrade, lost data and a changed password come from the upgrade itself. */
const NEVER_INHERITED: readonly string[] = [
  "RefusedUpdate",
  "HelmReleaseFailed",
  "ErasedClaim",
  "StrandedClaim",
  "HiddenData",
  "StaleSecret",
] satisfies FindingCode[];

export function createFinding(
  code: FindingCode,
  object: NamedObject,
  message: string,
  { file, line }: FilePlace,
): FileFinding {
  return { severity: "error", code, object, field: "", message, fix: "", hasFix: false, file, line };
}

/** For a file that has no object to name. */
export const invalidManifest = (message: string, place: FilePlace): FileFinding =>
  createFinding("InvalidManifest", { kind: "", name: "" }, message, place);

/** The temporary cluster is gone when the report is read, and the fix belongs in the files. Recipes stay. */
export function withoutCommands(finding: Finding, kubeconfig: string): Finding {
  const clean = (text: string): string =>
    text
      .replace(/(`mockube help [\w-]+) --kubeconfig[^`]*/g, "$1")
      .replace(/: `[^`]*`(?=$|[;.])/g, (command) => (command.includes(kubeconfig) ? "" : command));
  const fix = clean(finding.fix);
  const message = finding.message
    .split("\n")
    .map(clean)
    .filter((line, i) => i === 0 || !line.includes(kubeconfig))
    .join("\n");
  if (fix.includes(kubeconfig)) return { ...finding, message, fix: "", hasFix: false, steps: undefined };
  return { ...finding, message, fix, steps: fix === finding.fix ? finding.steps : undefined };
}

const OWNER_KINDS = ["Deployment", "StatefulSet", "DaemonSet", "CronJob", "Job"];

/** A generated name has the owner's name before a suffix, and that of a claim also after its template's name. */
function* possibleOwners({ kind, namespace, name }: NamedObject): Generator<NamedObject> {
  if (!/^(Pod|ReplicaSet|Job|PersistentVolumeClaim)$/.test(kind)) return;
  const words = name.split("-");
  for (let start = 0; start < (kind === "PersistentVolumeClaim" ? words.length : 1); start++)
    for (let end = words.length - 1; end > start; end--) {
      const stem = words.slice(start, end).join("-");
      yield* OWNER_KINDS.flatMap((owner) => [stem, `${stem}-`].map((each) => ({ kind: owner, namespace, name: each })));
    }
}

/** Returns a function that finds the definition of an object, or of the workload that has created it. */
export function createLocator(...indexes: readonly ReadonlyMap<string, DefinedObject>[]) {
  const defined = new Map(indexes.toReversed().flatMap((index) => [...index]));
  const find = (object: NamedObject) => defined.get(keyOfObject(object));
  // The name of a hook often has a suffix that differs at each rendering.
  const stemOf = (key: string): string => key.replace(/-[^-/]*$/, "");
  const hooks = new Map(
    [...defined].flatMap(([key, item]) => (helmHooksOf(item.object).length > 0 ? [[stemOf(key), item]] : [])),
  );
  return (object: NamedObject): DefinedObject | undefined =>
    find(object) ?? hooks.get(stemOf(keyOfObject(object))) ?? possibleOwners(object).map(find).find(Boolean);
}

/** Finds the object that an error of Helm or kubectl is about. */
export const findMentioned = (text: string, objects: readonly DefinedObject[]): DefinedObject | undefined =>
  objects.find(
    ({ object: { kind, metadata } }) =>
      [JSON.stringify(String(metadata.name)), `/${metadata.name} `].some((name) => text.includes(name)) &&
      text.includes(kind),
  );

/**
 * Joins the errors of Helm or kubectl with the cluster's own findings, which win because they name the refused fields
 * and mask the values of Secrets.
 */
export function withoutRepetitions(refusals: readonly FileFinding[], found: readonly FileFinding[]): FileFinding[] {
  const causes = found.filter(
    ({ severity, code }) => severity === "error" && /^(RefusedUpdate|Failed|HelmTestFailed)$/.test(code),
  );
  const explained = new Set(causes.map(({ object }) => keyOfObject(object)));
  const isOfHelm = ({ code }: Finding): boolean => code === "HelmReleaseFailed";
  const isRefused = causes.some(({ code }) => code === "RefusedUpdate");
  const isRepeated = (finding: Finding): boolean =>
    isOfHelm(finding)
      ? isRefused || found.some(isOfHelm)
      : explained.has(keyOfObject(finding.object)) || (finding.code === "Failed" && causes.length > 0);
  // The objects of a refused upgrade no longer fit each other, which is no mistake of its own.
  const isEffect = (each: Finding): boolean =>
    isOfHelm(each) || !(each.severity === "error" || each.isAboutFiles || each.code === NOT_RUN);
  return [...refusals.filter((each) => !isRepeated(each)), ...found.filter((each) => !(isRefused && isEffect(each)))];
}

/** Adds the advice that only a path's check has. */
export function withPathAdvice(finding: FileFinding, kinds: readonly Kind[]): FileFinding {
  const { code, message } = finding;
  if (code === "RefusedUpdate") {
    const refusal = message.replace(/ from \S+ \(.* ago\)/, "");
    // No replacement helps a chart that refuses its own next version.
    if (message.includes(SELF_UPGRADE))
      return {
        ...finding,
        message: refusal,
        fix: "give that field a value that stays the same",
        hasFix: true,
        steps: undefined,
      };
    const hint =
      "if you will delete the object yourself before the upgrade, tell this check with the annotation mockube.dev/replace and any new value";
    return { ...finding, message: `${refusal}\n${hint}` };
  }
  const [, name] = /no matches for kind "(\w+)"/.exec(message) ?? [];
  const served = kinds.find(({ kind }) => kind === name);
  const fix = served && `use the apiVersion ${apiVersionOf(served)}, and the fields of that version`;
  return fix
    ? { ...finding, message: message.replace("\nensure CRDs are installed first", ""), fix, hasFix: true }
    : finding;
}

/** The same problem has the same identity at every step, although the names of pods, counts and times change. */
export const identityOf = ({ code, object, field, message }: Finding): string =>
  [code, keyOfObject(object), field, message.split("\n", 1)[0]]
    .join(" ")
    .replace(/(-[bcdfghj-np-tv-xz2-9]{5,10}){1,2}\b/g, "")
    .replace(/\b\d+(\.\d+)? ?(s|m|h|min|times)\b|\b(once|twice)\b/g, "");

export const raiseSeverity = <T extends Finding>(finding: T): T =>
  (finding.severity === "warning" && FAILING_WARNINGS.includes(finding.code)) || finding.code === "RefusedUpdate"
    ? { ...finding, severity: "error" }
    : finding;

/** `oldErrors` has the identities of the old revision's errors. */
export function excuseInherited(finding: FileFinding, oldErrors: ReadonlySet<string>, against: string): FileFinding {
  const isInherited =
    finding.severity === "error" && !NEVER_INHERITED.includes(finding.code) && oldErrors.has(identityOf(finding));
  return isInherited
    ? { ...finding, severity: "warning", message: `${finding.message}\n${against} has this error too` }
    : finding;
}
