/**
 * Pod Security Standards, and the labels with which a namespace selects them. Source: pod-security-admission
 * api/{constants,helpers}.go.
 */
import { type FieldError, invalid } from "../../machinery/field.js";

/** The Pod Security levels, from least to most strict. */
const LEVELS = ["privileged", "baseline", "restricted"] as const;
export type PodSecurityLevel = (typeof LEVELS)[number];

/** A Pod Security level, together with the Kubernetes version whose definition of that level applies. */
export interface PodSecurityStandard {
  readonly level: PodSecurityLevel;
  /** `latest` or `v1.MINOR`. */
  readonly version: string;
}

/**
 * The ways to handle a violation. `enforce` rejects the pod, `audit` adds an annotation to the audit log, and `warn`
 * sends the client a warning.
 */
export const MODES = ["enforce", "audit", "warn"] as const;
export type PodSecurityMode = (typeof MODES)[number];
export type ModeStandards = Readonly<Record<PodSecurityMode, PodSecurityStandard>>;

export const POD_SECURITY_LABEL_PREFIX = "pod-security.kubernetes.io/";
export const LATEST = "latest";
const LEVEL_TEXT = `must be one of ${LEVELS.join(", ")}`;
const VERSION_TEXT = 'must be "latest" or "v1.x"';

const PRIVILEGED: PodSecurityStandard = { level: "privileged", version: LATEST };
export const ALL_PRIVILEGED: ModeStandards = { enforce: PRIVILEGED, audit: PRIVILEGED, warn: PRIVILEGED };

/** Formats a standard for messages, as in `restricted:v1.30`. */
export const formatStandard = ({ level, version }: PodSecurityStandard): string => `${level}:${version}`;

export const isStricter = (a: PodSecurityLevel, b: PodSecurityLevel): boolean => LEVELS.indexOf(a) > LEVELS.indexOf(b);
export const isFullyPrivileged = (policy: ModeStandards): boolean =>
  MODES.every((mode) => policy[mode].level === "privileged");

/** Whether two policies have the same effect. The privileged level is the same in all versions. */
export const isEquivalent = (a: ModeStandards, b: ModeStandards): boolean =>
  MODES.every(
    (mode) =>
      (a[mode].level === "privileged" && b[mode].level === "privileged") ||
      formatStandard(a[mode]) === formatStandard(b[mode]),
  );

/** Returns an error message if the level is invalid. */
export const validateLevel = (text: string): string | undefined =>
  (LEVELS as readonly string[]).includes(text) ? undefined : LEVEL_TEXT;

/** Returns an error message if the version is invalid or its number exceeds 64 bits. */
export function validateVersion(text: string): string | undefined {
  if (text === LATEST) return undefined;
  const minor = /^v1\.(0|[1-9]\d{0,18})$/.exec(text)?.[1];
  return minor !== undefined && BigInt(minor) < 1n << 63n ? undefined : VERSION_TEXT;
}

const labelsOf = (mode: PodSecurityMode): { readonly level: string; readonly version: string } => ({
  level: POD_SECURITY_LABEL_PREFIX + mode,
  version: `${POD_SECURITY_LABEL_PREFIX}${mode}-version`,
});
/** The keys of the namespace labels that set each mode's level and version. */
export const MODE_LABEL_KEYS: Readonly<Record<PodSecurityMode, ReturnType<typeof labelsOf>>> = {
  enforce: labelsOf("enforce"),
  audit: labelsOf("audit"),
  warn: labelsOf("warn"),
};

export interface NamespacePolicy {
  readonly policy: ModeStandards;
  /**
   * Errors in the namespace labels. An invalid `enforce` level falls back to `restricted`, and an invalid
   * `audit` or `warn` level to `privileged`.
   */
  readonly errors: readonly FieldError[];
}

type PolicyLabels = Readonly<Record<string, string>>;

/**
 * If the namespace has an `enforce` label but no `warn` label, raises the warning level to the enforced level. Users
 * who create a workload are then warned that its pods will be rejected.
 */
function effectiveWarnStandard(
  labels: PolicyLabels,
  enforce: PodSecurityStandard,
  warn: PodSecurityStandard,
): PodSecurityStandard {
  const hasEnforceLevel = validateLevel(labels[MODE_LABEL_KEYS.enforce.level] ?? "") === undefined;
  const hasWarnLevel = MODE_LABEL_KEYS.warn.level in labels;
  if (!hasEnforceLevel || hasWarnLevel || !isStricter(enforce.level, warn.level)) return warn;
  const version = MODE_LABEL_KEYS.warn.version in labels ? warn.version : enforce.version;
  return { level: enforce.level, version };
}

/** Parses the Pod Security policy from a namespace's labels. If a label is missing, its value comes from `defaults`. */
export function parsePolicy(labels: PolicyLabels | undefined, defaults: ModeStandards): NamespacePolicy {
  const errors: FieldError[] = [];
  if (
    !labels ||
    !MODES.some((mode) => MODE_LABEL_KEYS[mode].level in labels || MODE_LABEL_KEYS[mode].version in labels)
  )
    return { policy: defaults, errors };

  /** Returns a label's value, or undefined if it is absent. For an invalid value, records an error and returns "". */
  const readLabel = (label: string, validate: typeof validateLevel): string | undefined => {
    const value = labels[label];
    const error = value === undefined ? undefined : validate(value);
    if (error === undefined) return value;
    errors.push(invalid(`metadata.labels[${label}]`, value, error));
    return "";
  };
  const readStandard = (mode: PodSecurityMode): PodSecurityStandard => {
    const level = readLabel(MODE_LABEL_KEYS[mode].level, validateLevel) ?? defaults[mode].level;
    const version = readLabel(MODE_LABEL_KEYS[mode].version, validateVersion) ?? defaults[mode].version;
    const levelIfInvalid = mode === "enforce" ? "restricted" : "privileged";
    return {
      level: (level || levelIfInvalid) as PodSecurityLevel,
      version: version || LATEST,
    };
  };

  const enforce = readStandard("enforce");
  const audit = readStandard("audit");
  const warn = effectiveWarnStandard(labels, enforce, readStandard("warn"));
  return { policy: { enforce, audit, warn }, errors };
}
