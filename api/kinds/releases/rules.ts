/** What older versions of Kubernetes drop from a write. Each rule names the feature gate that changed it. */
import { quote } from "../../machinery/field.js";
import type { Kind } from "../kind.js";
import type { ApiObject } from "../object.js";
import type { PodSpec } from "../schema/api/core.v1.js";
import type { KindSchema } from "../schema/schema.js";
import { type FieldSteps, podSpecIn, stepsText, withoutFields } from "./fields.js";
import { lacks, NEWEST, type Release } from "./index.js";

/** Removes the fields that the release does not know, and returns a strict decoding error for each. */
export function knownIn<T>(
  release: Release,
  schema: KindSchema,
  object: T,
): { readonly object: T; readonly strictErrors: readonly string[] } {
  if (release === NEWEST) return { object, strictErrors: [] };
  const { value, removed } = withoutFields(release.unknownFields, schema, object);
  return { object: value, strictErrors: removed.map((steps) => `unknown field ${quote(stepsText(steps))}`) };
}

type AnyContainer = Pick<PodSpec["containers"][number], "volumeMounts" | "restartPolicy">;

const withContainers = (
  spec: PodSpec,
  change: <T extends AnyContainer>(container: T, isInit: boolean) => T,
): PodSpec => ({
  ...spec,
  containers: spec.containers?.map((container) => change(container, false)),
  initContainers: spec.initContainers?.map((container) => change(container, true)),
  ephemeralContainers: spec.ephemeralContainers?.map((container) => change(container, false)),
});

/** Removes image volumes and their mounts. Source: pkg/api/pod/util.go dropImageVolumes. */
function withoutImageVolumes(spec: PodSpec): PodSpec {
  const names = new Set(spec.volumes?.flatMap(({ name, image }) => (image ? [name] : [])));
  const others = <T extends { readonly name: string }>(list: readonly T[] | undefined): T[] | undefined =>
    list?.filter(({ name }) => !names.has(name));
  return withContainers({ ...spec, volumes: others(spec.volumes) }, (container) => ({
    ...container,
    volumeMounts: others(container.volumeMounts),
  }));
}

/** Only sidecars keep a restart policy of their own. Source: dropContainerRestartRules. */
const withoutRestartPolicies = (spec: PodSpec): PodSpec =>
  withContainers(spec, (container, isInit) =>
    isInit && container.restartPolicy === "Always" ? container : { ...container, restartPolicy: undefined },
  );

const CONTAINER = "io.k8s.api.core.v1.Container";

/** Removes the parts of a pod spec that depend on disabled fields. */
function withoutDependents(release: Release, spec: PodSpec): PodSpec {
  const kept = lacks(release, "ImageVolume") ? withoutImageVolumes(spec) : spec;
  return release.disabledFields[CONTAINER]?.includes("restartPolicyRules") ? withoutRestartPolicies(kept) : kept;
}

/** A copy with another value at a path. */
const replacedAt = (value: unknown, [step, ...rest]: FieldSteps, by: unknown): unknown =>
  step === undefined
    ? by
    : { ...(value as object), [step]: replacedAt((value as Record<string, unknown>)[step], rest, by) };

/**
 * Drops the fields whose feature gates are off, and unknown ones that admission has added. Source: the strategies'
 * dropDisabledFields.
 */
export function dropDisabledFields(release: Release, { schema }: Kind, object: ApiObject): void {
  if (release === NEWEST) return;
  const known = knownIn(release, schema, object).object;
  const pod = podSpecIn(schema, known);
  const whole = pod ? replacedAt(known, pod.steps, withoutDependents(release, pod.spec)) : known;
  Object.assign(object, withoutFields(release.disabledFields, schema, whole).value);
}
