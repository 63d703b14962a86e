/** Reads the file that says what `mockube load` does. */
import path from "node:path";
import { isKind } from "../../api/kinds/conventions.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { parseDuration } from "../../api/kinds/time.js";
import { prefixError } from "../../client/user-error.js";
import { readYamlFile } from "../../cluster/copies/import-export/documents.js";
import { toPortable } from "../../cluster/copies/import-export/portable.js";
import type { LoadRamp, LoadRate } from "./rate.js";
import { compileTemplate, type Filler } from "./template.js";

/** The objects of one template. Shares are fractions: 0.3 is 30%. */
export interface LoadObjects {
  readonly apiVersion: string;
  readonly kind: string;
  readonly count: number;
  readonly scale: number;
  readonly update: number;
  readonly delete: number;
  readonly template: Filler;
  /** What an update changes. */
  readonly patch: Filler;
}

export interface LoadDescription {
  /** Its namespaces are `NAME-1`, `NAME-2`, … */
  readonly name: string;
  readonly seed: number;
  readonly namespaces: number;
  readonly rounds: number;
  readonly rate: LoadRate;
  readonly objects: readonly LoadObjects[];
}

type LoadFields = Readonly<Record<string, unknown>>;

/** The label of all objects that a description makes. */
export const LOAD_LABEL = "mockube.dev/load";
const MOST = 1_000_000;

export async function readDescription(file: string): Promise<LoadDescription> {
  const at = { folder: path.dirname(file), name: path.basename(file).replace(/\.\w+$/, "") };
  const value = await readYamlFile(file);
  try {
    return await describeLoad(value, at);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== undefined) throw error;
    throw prefixError(file, error as Error);
  }
}

/**
 * `at`: the folder from which paths of templates begin, and the name if the description has none. Throws an Error that
 * names the wrong field.
 */
export async function describeLoad(
  value: unknown,
  at: { readonly folder: string; readonly name: string },
): Promise<LoadDescription> {
  const all = fieldsOf(value, "the description", [
    "name",
    "seed",
    "namespaces",
    "rounds",
    "rate",
    "burst",
    "stages",
    "objects",
  ]);
  const name =
    all.name ??
    (at.name
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, "-")
      .replace(/^-|-$/g, "") ||
      "load");
  if (typeof name !== "string" || !/^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$/.test(name))
    throw new Error("name: must be at most 50 lowercase letters, digits and dashes");
  const objects = listOf(all.objects, "objects");
  if (objects.length === 0) throw new Error("objects: name at least one template");
  return {
    name,
    seed: numberOf(all.seed ?? 1, "seed", [0, 0xffff_ffff]),
    namespaces: numberOf(all.namespaces ?? 1, "namespaces", [1, 10_000]),
    rounds: all.rounds === "forever" ? Number.POSITIVE_INFINITY : numberOf(all.rounds ?? 1, "rounds", [1, MOST]),
    rate: rateOf(all),
    objects: await Promise.all(objects.map((one, i) => objectsOf(one, `objects[${i}]`, { name, folder: at.folder }))),
  };
}

function rateOf({ rate, burst, stages }: LoadFields): LoadRate {
  const ramps = listOf(stages ?? [], "stages").map((stage, i): LoadRamp => {
    const place = `stages[${i}]`;
    const { duration, target } = fieldsOf(stage, place, ["duration", "target"]);
    const seconds = typeof duration === "string" ? parseDuration(duration) / 1000 : Number.NaN;
    if (!(seconds > 0)) throw new Error(`${place}.duration: must be a duration such as 30s or 5m`);
    return { seconds, target: numberOf(target, `${place}.target`, [0, MOST]) };
  });
  // k6 begins its ramps at 0, too
  const first = rate ?? (ramps.length > 0 ? 0 : 10);
  if (typeof first !== "number" || !(first >= 0 && first <= MOST) || (first === 0 && ramps.length === 0))
    throw new Error("rate: must be a number of requests per second");
  return { rate: first, burst: numberOf(burst ?? 1, "burst", [1, MOST]), stages: ramps };
}

async function objectsOf(
  value: unknown,
  place: string,
  { name, folder }: { readonly name: string; readonly folder: string },
): Promise<LoadObjects> {
  const all = fieldsOf(value, place, ["count", "scale", "update", "delete", "patch", "template"]);
  const template = fieldsOf(
    typeof all.template === "string" ? await readYamlFile(path.resolve(folder, all.template)) : all.template,
    `${place}.template`,
  );
  const { apiVersion, kind } = template;
  if (typeof apiVersion !== "string" || typeof kind !== "string")
    throw new Error(`${place}.template: needs an apiVersion and a kind`);
  const given = fieldsOf(template.metadata ?? {}, `${place}.template.metadata`);
  const { metadata: kept, ...fields } =
    given.uid === undefined ? { ...template, metadata: given } : withoutPast(template as ApiObject);
  const { namespace: _, ownerReferences: __, ...metadata } = kept as LoadFields;
  const base = String(metadata.name ?? kind.toLowerCase());
  const remove = shareOf(all.delete, `${place}.delete`);
  if (remove > 1) throw new Error(`${place}.delete: an object can be deleted only once: use 100% or less`);
  const labels = { ...fieldsOf(metadata.labels ?? {}, `${place}.template.metadata.labels`), [LOAD_LABEL]: name };
  return {
    apiVersion,
    kind,
    count: numberOf(all.count ?? 1, `${place}.count`, [1, MOST]),
    scale: shareOf(all.scale, `${place}.scale`),
    update: shareOf(all.update, `${place}.update`),
    delete: remove,
    template: compile(
      {
        ...fields,
        metadata: { ...metadata, name: /\{\{\s*index\s*\}\}/.test(base) ? base : `${base}-{{index}}`, labels },
      },
      place,
    ),
    patch: compile(
      all.patch ?? { metadata: { annotations: { "mockube.dev/load-update": "update {{1..999999}}" } } },
      `${place}.patch`,
    ),
  };
}

/** `kubectl get -o yaml` prints fields that no new object may have. */
function withoutPast(template: ApiObject): ApiObject {
  const object = toPortable(template, () => false);
  // each Service needs ports of its own
  if (object.apiVersion === "v1" && isKind(object, "Service"))
    for (const port of object.spec.ports ?? []) delete port.nodePort;
  return object;
}

function compile(value: unknown, place: string): Filler {
  try {
    return compileTemplate(value);
  } catch (error) {
    throw new Error(`${place}: ${(error as Error).message}`);
  }
}

/** `known` lists the allowed fields. By default, all are allowed. */
function fieldsOf(value: unknown, place: string, known?: readonly string[]): LoadFields {
  if (typeof value !== "object" || value === null || Array.isArray(value))
    throw new Error(`${place}: needs fields, such as ${known?.at(-1) ?? "kind"}`);
  const other = known && Object.keys(value).find((key) => !known.includes(key));
  if (other !== undefined) throw new Error(`${place}: unknown field ${other}; valid fields: ${known?.join(", ")}`);
  return value as LoadFields;
}

function listOf(value: unknown, place: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new Error(`${place}: must be a list`);
  return value;
}

function numberOf(value: unknown, place: string, [least, most]: readonly [number, number]): number {
  if (typeof value !== "number" || !Number.isInteger(value) || value < least || value > most)
    throw new Error(`${place}: must be a whole number from ${least} to ${most}`);
  return value;
}

function shareOf(value: unknown, place: string): number {
  if (value === undefined) return 0;
  const [, percent] = (typeof value === "string" && /^(\d{1,5}(?:\.\d+)?)%$/.exec(value)) || [];
  if (percent === undefined) throw new Error(`${place}: must be a percentage of the objects, such as 30%`);
  return Number(percent) / 100;
}
