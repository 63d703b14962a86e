/** Parses the load description file of `mockube load`. */
import path from "node:path";
import { isKind } from "../../api/kinds/conventions.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { parseDuration } from "../../api/kinds/time.js";
import { isRecord } from "../../api/machinery/exact.js";
import { createClusterLookup } from "../../cluster/copies/import-export/lookup.js";
import { toPortable } from "../../cluster/copies/import-export/portable.js";
import { readYamlFile } from "../../cluster/manifests/documents.js";
import { prefixError } from "../../host/user-error.js";
import type { LoadRamp, LoadRate } from "./rate.js";
import { type CompiledLoadTemplate, compileTemplate } from "./template.js";

/**
 * The objects generated from one template. `scale`, `update` and `delete` are fractions of `count`, so 0.3 means 30%.
 */
export interface LoadObjects {
  readonly apiVersion: string;
  readonly kind: string;
  readonly count: number;
  readonly scale: number;
  readonly update: number;
  readonly delete: number;
  readonly template: CompiledLoadTemplate;
  /** The patch template for updates. */
  readonly patch: CompiledLoadTemplate;
}

export interface LoadDescription {
  /** The load's name, which prefixes its namespaces: `NAME-1`, `NAME-2`, and so on. */
  readonly name: string;
  readonly seed: number;
  readonly namespaceCount: number;
  readonly rounds: number;
  readonly rate: LoadRate;
  readonly objects: readonly LoadObjects[];
}

type LoadFields = Readonly<Record<string, unknown>>;

/** The label of all objects that a description makes. */
export const LOAD_LABEL = "mockube.dev/load";
const MAX_COUNT = 1_000_000;

export async function readDescription(file: string): Promise<LoadDescription> {
  const origin = { folder: path.dirname(file), name: path.basename(file).replace(/\.\w+$/, "") };
  const value = await readYamlFile(file);
  try {
    return await parseLoadDescription(value, origin);
  } catch (error) {
    const isSystemError = (error as NodeJS.ErrnoException).code !== undefined;
    if (isSystemError) throw error;
    throw prefixError(file, error as Error);
  }
}

/** Turns a file name such as `My_Test` into a load's name such as `my-test`. */
function toLoadName(fileName: string): string {
  const dashed = fileName.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  return dashed.replace(/^-|-$/g, "") || "load";
}

/**
 * Parses a load description. `origin` has the base folder for template paths, and the default name. Throws an error
 * that names the invalid field.
 */
export async function parseLoadDescription(
  value: unknown,
  origin: { readonly folder: string; readonly name: string },
): Promise<LoadDescription> {
  const spec = requireObject(value, "the description", [
    "name",
    "seed",
    "namespaces",
    "rounds",
    "rate",
    "burst",
    "stages",
    "objects",
  ]);
  const name = spec.name ?? toLoadName(origin.name);
  if (typeof name !== "string" || !/^[a-z0-9]([-a-z0-9]{0,48}[a-z0-9])?$/.test(name))
    throw new Error("name: must be at most 50 lowercase letters, digits and dashes");
  const objects = requireList(spec.objects, "objects");
  if (objects.length === 0) throw new Error("objects: name at least one template");
  return {
    name,
    seed: requireInteger(spec.seed ?? 1, "seed", [0, 0xffff_ffff]),
    namespaceCount: requireInteger(spec.namespaces ?? 1, "namespaces", [1, 10_000]),
    rounds:
      spec.rounds === "forever" ? Number.POSITIVE_INFINITY : requireInteger(spec.rounds ?? 1, "rounds", [1, MAX_COUNT]),
    rate: parseRate(spec),
    objects: await Promise.all(
      objects.map((entry, i) => parseObjects(entry, `objects[${i}]`, { name, folder: origin.folder })),
    ),
  };
}

function parseStage(stage: unknown, fieldPath: string): LoadRamp {
  const { duration, target } = requireObject(stage, fieldPath, ["duration", "target"]);
  const seconds = typeof duration === "string" ? parseDuration(duration) / 1000 : Number.NaN;
  if (!(seconds > 0)) throw new Error(`${fieldPath}.duration: must be a duration such as 30s or 5m`);
  return { seconds, target: requireInteger(target, `${fieldPath}.target`, [0, MAX_COUNT]) };
}

function parseRate({ rate, burst, stages }: LoadFields): LoadRate {
  const ramps = requireList(stages ?? [], "stages").map((stage, i) => parseStage(stage, `stages[${i}]`));
  // As in k6, ramps start at a rate of 0 by default.
  const initialRate = rate ?? (ramps.length > 0 ? 0 : 10);
  const isInRange = typeof initialRate === "number" && initialRate >= 0 && initialRate <= MAX_COUNT;
  const staysAtZero = initialRate === 0 && ramps.length === 0;
  if (!isInRange || staysAtZero) throw new Error("rate: must be a number of requests per second");
  return { rate: initialRate, burst: requireInteger(burst ?? 1, "burst", [1, MAX_COUNT]), stages: ramps };
}

async function parseObjects(
  value: unknown,
  fieldPath: string,
  { name, folder }: { readonly name: string; readonly folder: string },
): Promise<LoadObjects> {
  const spec = requireObject(value, fieldPath, ["count", "scale", "update", "delete", "patch", "template"]);
  const template = requireObject(
    typeof spec.template === "string" ? await readYamlFile(path.resolve(folder, spec.template)) : spec.template,
    `${fieldPath}.template`,
  );
  const { apiVersion, kind } = template;
  if (typeof apiVersion !== "string" || typeof kind !== "string")
    throw new Error(`${fieldPath}.template: needs an apiVersion and a kind`);

  const rawMetadata = requireObject(template.metadata ?? {}, `${fieldPath}.template.metadata`);
  // Only a template that was exported from a cluster has a UID. Strip the server-set fields from such a template.
  const { metadata: portableMetadata, ...fields } =
    rawMetadata.uid === undefined ? { ...template, metadata: rawMetadata } : withoutServerFields(template as ApiObject);
  const { namespace: _, ownerReferences: __, ...metadata } = portableMetadata as LoadFields;
  // Each generated object needs a name of its own, so the name must contain `{{index}}`.
  const baseName = String(metadata.name ?? kind.toLowerCase());
  const nameTemplate = /\{\{\s*index\s*\}\}/.test(baseName) ? baseName : `${baseName}-{{index}}`;

  const deleteShare = parsePercentage(spec.delete, `${fieldPath}.delete`);
  if (deleteShare > 1) throw new Error(`${fieldPath}.delete: an object can be deleted only once: use 100% or less`);
  const labels = {
    ...requireObject(metadata.labels ?? {}, `${fieldPath}.template.metadata.labels`),
    [LOAD_LABEL]: name,
  };
  return {
    apiVersion,
    kind,
    count: requireInteger(spec.count ?? 1, `${fieldPath}.count`, [1, MAX_COUNT]),
    scale: parsePercentage(spec.scale, `${fieldPath}.scale`),
    update: parsePercentage(spec.update, `${fieldPath}.update`),
    delete: deleteShare,
    template: compile({ ...fields, metadata: { ...metadata, name: nameTemplate, labels } }, fieldPath),
    patch: compile(
      spec.patch ?? { metadata: { annotations: { "mockube.dev/load-update": "update {{1..999999}}" } } },
      `${fieldPath}.patch`,
    ),
  };
}

/** Strips server-set fields, so that the output of `kubectl get -o yaml` works as a template. */
function withoutServerFields(template: ApiObject): ApiObject {
  const object = toPortable(template, createClusterLookup([]));
  // Drop node ports, because each generated Service needs different ones.
  if (object.apiVersion === "v1" && isKind(object, "Service"))
    for (const port of object.spec.ports ?? []) delete port.nodePort;
  return object;
}

function compile(value: unknown, fieldPath: string): CompiledLoadTemplate {
  try {
    return compileTemplate(value);
  } catch (error) {
    throw new Error(`${fieldPath}: ${(error as Error).message}`);
  }
}

/** Checks that a value is an object. If `allowedFields` is given, other fields are rejected. */
function requireObject(value: unknown, fieldPath: string, allowedFields?: readonly string[]): LoadFields {
  if (!isRecord(value)) throw new Error(`${fieldPath}: needs fields, such as ${allowedFields?.at(-1) ?? "kind"}`);
  const unknownField = allowedFields && Object.keys(value).find((key) => !allowedFields.includes(key));
  if (unknownField !== undefined)
    throw new Error(`${fieldPath}: unknown field ${unknownField}; valid fields: ${allowedFields?.join(", ")}`);
  return value as LoadFields;
}

function requireList(value: unknown, fieldPath: string): readonly unknown[] {
  if (!Array.isArray(value)) throw new Error(`${fieldPath}: must be a list`);
  return value;
}

function requireInteger(value: unknown, fieldPath: string, [min, max]: readonly [number, number]): number {
  if (typeof value !== "number" || !Number.isInteger(value) || value < min || value > max)
    throw new Error(`${fieldPath}: must be a whole number from ${min} to ${max}`);
  return value;
}

/** Converts a percentage such as `30%` to a fraction such as 0.3. */
function parsePercentage(value: unknown, fieldPath: string): number {
  if (value === undefined) return 0;
  const percent = typeof value === "string" ? /^(\d{1,5}(?:\.\d+)?)%$/.exec(value)?.[1] : undefined;
  if (percent === undefined) throw new Error(`${fieldPath}: must be a percentage of the objects, such as 30%`);
  return Number(percent) / 100;
}
