import { internalEqual } from "../../api/kinds/core/pod/internal.js";
import {
  AUTO_UPDATE_SPEC_ANNOTATION,
  MANDATORY_LEVELS,
  MANDATORY_SCHEMAS,
  SUGGESTED_LEVELS,
  SUGGESTED_SCHEMAS,
} from "../../api/kinds/flowcontrol/bootstrap.js";
import type { ApiObject, SpecAndStatus } from "../../api/kinds/object.js";
import type { PriorityLevelConfigurationSpec } from "../../api/kinds/schema/api/flowcontrol.v1.js";

/** A write that restores one of the default flow control objects. */
type FlowControlWrite =
  | { readonly action: "create"; readonly object: SpecAndStatus }
  | { readonly action: "update"; readonly object: SpecAndStatus }
  | { readonly action: "delete"; readonly name: string };

type FlowControlKindName = "FlowSchema" | "PriorityLevelConfiguration";
type FlowControlObject = ApiObject & { spec?: object & Pick<PriorityLevelConfigurationSpec, "exempt"> };

/** Accepts the same spellings as Go's strconv.ParseBool. Returns undefined for any other text. */
const parseBool = (text: string | undefined): boolean | undefined => {
  if (["1", "t", "T", "TRUE", "true", "True"].includes(text ?? "")) return true;
  return ["0", "f", "F", "FALSE", "false", "False"].includes(text ?? "") ? false : undefined;
};

/** Returns a default object with its spec and auto-update annotation corrected, or undefined if it is up to date. */
function correctedObject(
  kind: FlowControlKindName,
  current: FlowControlObject,
  defaultSpec: object,
  isMandatory: boolean,
): SpecAndStatus | undefined {
  const autoUpdateAnnotation = parseBool(current.metadata.annotations?.[AUTO_UPDATE_SPEC_ANNOTATION]);
  // Without the annotation, a suggested object is updated only if its spec was never edited (generation 1).
  const shouldAutoUpdate = isMandatory || (autoUpdateAnnotation ?? current.metadata.generation === 1);

  // Preserve the exempt level's settings, which an administrator may change.
  const isExemptLevel = current.metadata.name === "exempt" && kind === "PriorityLevelConfiguration";
  const wantedSpec = isExemptLevel ? { ...defaultSpec, exempt: current.spec?.exempt } : defaultSpec;
  const isSpecStale = shouldAutoUpdate && !internalEqual(`${kind}Spec`, wantedSpec, current.spec);
  const isAnnotationCurrent = autoUpdateAnnotation === shouldAutoUpdate;
  if (!isSpecStale && isAnnotationCurrent) return undefined;

  const annotations = { ...current.metadata.annotations, [AUTO_UPDATE_SPEC_ANNOTATION]: String(shouldAutoUpdate) };
  return {
    ...current,
    metadata: { ...current.metadata, annotations },
    spec: isSpecStale ? wantedSpec : current.spec,
  };
}

/**
 * Plans the writes that maintain the default objects of one kind. Mandatory objects are always restored. Suggested
 * objects are restored unless a user has opted out of automatic updates. Objects that are marked for automatic updates
 * but are no longer defaults are deleted. Source: pkg/registry/flowcontrol/ensurer.
 */
export function planDefaultObjects(
  kind: FlowControlKindName,
  existing: readonly FlowControlObject[],
): FlowControlWrite[] {
  const [mandatory, suggested] =
    kind === "FlowSchema" ? [MANDATORY_SCHEMAS, SUGGESTED_SCHEMAS] : [MANDATORY_LEVELS, SUGGESTED_LEVELS];
  const byName = new Map(existing.map((object) => [object.metadata.name ?? "", object]));
  const writes: FlowControlWrite[] = [];
  for (const [name, spec] of Object.entries({ ...suggested, ...mandatory })) {
    const current = byName.get(name);
    if (!current) {
      writes.push({
        action: "create",
        object: { metadata: { name, annotations: { [AUTO_UPDATE_SPEC_ANNOTATION]: "true" } }, spec },
      });
      continue;
    }
    const corrected = correctedObject(kind, current, spec, Object.hasOwn(mandatory, name));
    if (corrected) writes.push({ action: "update", object: corrected });
  }

  for (const [name, object] of byName) {
    const isDefault = Object.hasOwn(mandatory, name) || Object.hasOwn(suggested, name);
    if (!isDefault && parseBool(object.metadata.annotations?.[AUTO_UPDATE_SPEC_ANNOTATION]))
      writes.push({ action: "delete", name });
  }
  return writes;
}
