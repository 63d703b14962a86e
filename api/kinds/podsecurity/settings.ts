/**
 * The cluster's settings for Pod Security. Sources: pod-security-admission admission/api/{types,helpers}.go and
 * validation.
 */
import { duplicate, type FieldError, invalid } from "../../machinery/field.js";
import { nameIsDNSLabel, nameIsDNSSubdomain } from "../../machinery/names.js";
import { aggregateMessages } from "../go-fmt.js";
import {
  LATEST,
  MODES,
  type ModeStandards,
  type PodSecurityLevel,
  type PodSecurityMode,
  type PodSecurityStandard,
  validateLevel,
  validateVersion,
} from "./standards.js";

/** The fields of PodSecurityConfiguration, pod-security.admission.config.k8s.io/v1. */
export interface PodSecuritySettings {
  /** The levels and versions for namespaces without labels. Default: `privileged` and `latest`. */
  readonly defaults?: { readonly [M in PodSecurityMode]?: PodSecurityLevel } & {
    readonly [M in `${PodSecurityMode}-version`]?: string;
  };
  /** Users, namespaces and RuntimeClasses whose pods are not checked. */
  readonly exemptions?: {
    /**
     * The users whose pods are not checked. Exempting a controller's user also exempts everyone who can create that
     * controller's workloads.
     */
    readonly usernames?: readonly string[];
    readonly namespaces?: readonly string[];
    readonly runtimeClasses?: readonly string[];
  };
}

/** The exemption lists. Each `validate` returns an error message, or "" if the name is valid. */
const EXEMPTIONS = [
  { field: "namespaces", validate: (name: string) => nameIsDNSLabel(name, false).join(", ") },
  { field: "runtimeClasses", validate: (name: string) => nameIsDNSSubdomain(name, false).join(", ") },
  { field: "usernames", validate: (name: string) => (name === "" ? "username must not be empty" : "") },
] as const;

/** Validates the default levels and versions. An empty string counts as unset. */
function validateDefaults(defaults: NonNullable<PodSecuritySettings["defaults"]>): string[] {
  const errors: string[] = [];
  for (const mode of MODES) {
    const level = defaults[mode];
    const levelError = level && validateLevel(level);
    if (levelError) errors.push(`${mode}: ${levelError}`);

    const version = defaults[`${mode}-version`];
    const versionError = version && validateVersion(version);
    if (versionError) errors.push(`${mode}-version: ${versionError}`);
  }
  return errors;
}

/** Returns an error message if the settings are invalid. */
export function validatePodSecuritySettings({
  defaults = {},
  exemptions = {},
}: PodSecuritySettings): string | undefined {
  const invalidDefaults = validateDefaults(defaults);
  if (invalidDefaults.length > 0) return `PodSecurity configuration error: ${aggregateMessages(invalidDefaults)}`;
  const errors = EXEMPTIONS.flatMap(({ field, validate }) =>
    validateExemptionList(exemptions[field] ?? [], `exemptions.${field}`, validate),
  );
  return errors.length > 0
    ? `PodSecurity invalid: ${aggregateMessages(errors.map(({ field, message }) => `${field}: ${message}`))}`
    : undefined;
}

function validateExemptionList(
  names: readonly string[],
  field: string,
  validate: (name: string) => string,
): FieldError[] {
  const seen = new Set<string>();
  return names.flatMap((name, i) => {
    const error = validate(name);
    if (error) return [invalid(`${field}[${i}]`, name, error)];
    if (seen.has(name)) return [duplicate(`${field}[${i}]`, name)];
    seen.add(name);
    return [];
  });
}

export function defaultPolicy({ defaults = {} }: PodSecuritySettings): ModeStandards {
  const standard = (mode: PodSecurityMode): [PodSecurityMode, PodSecurityStandard] => [
    mode,
    { level: defaults[mode] || "privileged", version: defaults[`${mode}-version`] || LATEST },
  ];
  return Object.fromEntries(MODES.map(standard)) as Record<PodSecurityMode, PodSecurityStandard>;
}
