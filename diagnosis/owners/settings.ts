/** Says which fields a command of a fix writes, and who has last set them. Pure. */
import { parse } from "yaml";
import type { ManagedFieldsEntry } from "../../api/kinds/schema/api/meta.v1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import type { ApiObject } from "../../client/api.js";
import type { FixWrite } from "../../client/explanations/phrase.js";
import { type CheckSubject, podSpecField, podSpecOf } from "../objects/workloads.js";

/** The members and the indexes that lead to a field. */
type FieldSteps = readonly string[];

export interface FieldSetting {
  readonly path: FieldSteps;
  /** `null` removes the field. Omitted if the step's own words say what to set. */
  readonly value?: unknown;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

function flatten(value: unknown, path: FieldSteps = []): FieldSetting[] {
  if (!isObject(value) || Array.isArray(value)) return [{ path, value }];
  return Object.entries(value).flatMap(([key, member]) => flatten(member, [...path, key]));
}

function listDifferences(a: unknown, b: unknown, path: FieldSteps): FieldSetting[] {
  if (!isObject(a) || !isObject(b)) return semanticEqual(a, b) ? [] : [{ path }];
  return Object.keys({ ...a, ...b }).flatMap((key) => listDifferences(a[key], b[key], [...path, key]));
}

/** YAML includes JSON, and a patch for Windows is YAML. */
function readPatch(args: readonly string[]): FieldSetting[] {
  const patch: unknown = parse(args[args.indexOf("-p") + 1]);
  if (!Array.isArray(patch)) return flatten(patch);
  return patch.map(({ path }: { path: string }) => ({ path: path.split("/").slice(1) }));
}

/** `KEY=VALUE` sets a label or an annotation, and `KEY-` removes it. */
function readMarks(map: "labels" | "annotations", args: readonly string[]): FieldSetting[] {
  return args
    .filter((arg) => !arg.startsWith("-"))
    .map((arg) => {
      const [key, value = null] = arg.replace(/-$/, "").split("=");
      return { path: ["metadata", map, key], value };
    });
}

function readImage(subject: CheckSubject, [assignment]: readonly string[]): FieldSetting[] {
  const [container] = assignment.split("=");
  return (["initContainers", "containers"] as const).flatMap((list) => {
    const index = podSpecOf(subject)[list]?.findIndex(({ name }) => name === container) ?? -1;
    return index < 0 ? [] : { path: podSpecField(subject.ref, `${list}.${index}.image`).split(".") };
  });
}

export function listSettings(subject: CheckSubject, { verb, args = [], template }: FixWrite): FieldSetting[] {
  switch (verb) {
    case "patch":
      return readPatch(args);
    case "label":
      return readMarks("labels", args);
    case "annotate":
      return readMarks("annotations", args);
    case "set image":
      return readImage(subject, args);
    case "scale":
      return [{ path: ["spec", "replicas"], value: Number(args[0].split("=")[1]) }];
    case "rollout resume":
      return [{ path: ["spec", "paused"], value: false }];
    case "rollout undo":
      return listDifferences(subject.object.spec?.template, template, ["spec", "template"]);
    default:
      return [];
  }
}

/** An item of a list is named by its key fields. Source: "Server-Side Apply" in the documentation. */
function selectItem(fields: Readonly<Record<string, unknown>>, item: unknown): unknown {
  const isItem = (key: string): boolean =>
    key.startsWith("k:") && Object.entries(JSON.parse(key.slice(2))).every(([name, id]) => Object(item)[name] === id);
  return Object.entries(fields).find(([key]) => isItem(key))?.[1];
}

/** A value without members in the field set is atomic, so its manager has all of it. */
function hasField(fields: unknown, value: unknown, [step, ...rest]: FieldSteps): boolean {
  if (!isObject(fields) || value === undefined) return false;
  if (step === undefined) return true;
  const member = isObject(value) ? value[step] : undefined;
  if (Object.keys(fields).length === 0) return hasField(fields, member, rest);
  return hasField(Array.isArray(value) ? selectItem(fields, member) : fields[`f:${step}`], member, rest);
}

const OWNERS_MANAGERS = /^(helm|kustomize-controller|argocd)/;
const RELEASE_MARK = ["metadata", "annotations", "meta.helm.sh/release-name"];

/** Returns the client that has set these fields, unless the object's owner has set any of them. */
export function findOtherManager(object: ApiObject, settings: readonly FieldSetting[]): string | undefined {
  const manages = ({ fieldsV1 }: ManagedFieldsEntry, path: FieldSteps): boolean => hasField(fieldsV1, object, path);
  // A program with Helm's library writes under its own name.
  const isOfOwner = (entry: ManagedFieldsEntry): boolean =>
    OWNERS_MANAGERS.test(entry.manager ?? "") || manages(entry, RELEASE_MARK);
  const { managedFields = [] } = object.metadata;
  const deployers = managedFields.filter(isOfOwner);
  const writers = managedFields.filter((entry) => settings.some(({ path }) => manages(entry, path)));
  // Without the owner's own entry, its manifests were applied by some other client, as in a rehearsal.
  if (deployers.length === 0 || writers.some(isOfOwner)) return undefined;
  return writers.at(-1)?.manager;
}
