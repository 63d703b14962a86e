/** Creates the findings of a path, and finds the files that they belong to. Pure. */
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { Classification, FindingCode } from "../../diagnosis/findings/codes.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { helmHooksOf } from "../../diagnosis/objects/workloads.js";
import type { DefinedObject, FileFinding } from "./types.js";

export type FilePlace = Pick<FileFinding, "file" | "line">;

/** What the judge has concluded from a record, before it is silenced or gets its file. */
export type Conclusion = Classification & {
  readonly object: NamedObject;
  readonly cause: string;
  readonly facts: readonly string[];
  readonly fix?: string | undefined;
  readonly silencedCodes: readonly string[];
};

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
