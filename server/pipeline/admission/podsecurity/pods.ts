/** Checks pods and pod templates against their namespace's policy. Source: pod-security-admission admission. */
import type { TemplateOwner } from "../../../../api/kinds/core/podtemplate/workload.js";
import { aggregateMessages } from "../../../../api/kinds/go-fmt.js";
import type { Kind, KindHook } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { evaluatePodSecurity, formatViolationDetails } from "../../../../api/kinds/podsecurity/evaluate.js";
import {
  formatStandard,
  MODES,
  type NamespacePolicy,
  POD_SECURITY_LABEL_PREFIX,
  type PodSecurityStandard,
  parsePolicy,
} from "../../../../api/kinds/podsecurity/standards.js";
import type { Release } from "../../../../api/kinds/releases/types.js";
import { NAMESPACES, PODS } from "../../../../api/kinds/resources.js";
import type { CronJob } from "../../../../api/kinds/schema/api/batch.v1.js";
import type { Container, PodTemplate, PodTemplateSpec } from "../../../../api/kinds/schema/api/core.v1.js";
import { internalError } from "../../../errors.js";
import type { AdmissionAttributes } from "../../contracts/admission.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
import { admissionForbidden } from "../errors.js";
import { lookupObject, lookupObjectAt } from "../lookup.js";
import { isWriteOf } from "../request.js";
import type { PodSecurityRules } from "./rules.js";

type PodTemplateExtractor = KindHook<[object: ApiObject], PodTemplateSpec | undefined>;
const templateInSpec: PodTemplateExtractor = ({ spec }: TemplateOwner) => spec?.template;

/** For each `group/resource` that has a pod template, the function that extracts the template. */
const TEMPLATE_EXTRACTORS: Readonly<Record<string, PodTemplateExtractor>> = {
  "/replicationcontrollers": templateInSpec,
  "/podtemplates": ({ template }: PodTemplate) => template,
  "apps/replicasets": templateInSpec,
  "apps/deployments": templateInSpec,
  "apps/statefulsets": templateInSpec,
  "apps/daemonsets": templateInSpec,
  "batch/jobs": templateInSpec,
  "batch/cronjobs": ({ spec }: CronJob) => spec?.jobTemplate?.spec?.template,
};

export const getTemplateExtractor = ({ group, resource }: Kind): PodTemplateExtractor | undefined =>
  group === "" || group === "apps" || group === "batch" ? TEMPLATE_EXTRACTORS[`${group}/${resource}`] : undefined;

/** Subresources that cannot change a pod's spec. */
const IGNORED_SUBRESOURCES = new Set([
  "exec",
  "attach",
  "binding",
  "eviction",
  "log",
  "portforward",
  "proxy",
  "status",
]);

const addAuditAnnotation = (ctx: RequestContext, key: string, value: string): void =>
  ctx.annotate?.(POD_SECURITY_LABEL_PREFIX + key, value);

/** Rejects a pod that its namespace does not allow. */
export function validatePod(
  rules: PodSecurityRules,
  attributes: AdmissionAttributes,
  ctx: RequestContext,
  services: DecisionServices,
): void {
  const { subresource } = attributes;
  if (IGNORED_SUBRESOURCES.has(subresource) || !isWriteOf(attributes, PODS, subresource)) return;
  review({ isPod: true, content: attributes.object, before: attributes.oldObject }, rules, attributes, ctx, services);
}

/**
 * Checks a workload's pod template against its namespace's policy. Violations cause warnings and audit annotations, but
 * never a rejection.
 */
export function validatePodController(
  rules: PodSecurityRules,
  attributes: AdmissionAttributes,
  template: PodTemplateSpec | undefined,
  ctx: RequestContext,
  services: DecisionServices,
): void {
  const hasAudience = !ctx.trusted || ctx.annotate !== undefined;
  if (hasAudience) review({ isPod: false, content: template }, rules, attributes, ctx, services);
}

/** A pod, or the template of a workload. */
interface PodSecurityCandidate {
  readonly isPod: boolean;
  readonly content: PodTemplateSpec | undefined;
  /** The stored pod, if this is an update. */
  readonly before?: PodTemplateSpec;
}

/** The policy to evaluate, or else the audit annotation, if any, that says why there is none. */
interface PodSecurityTriage {
  readonly applicable?: NamespacePolicy;
  readonly note?: readonly [key: string, value: string];
}

function triage(
  { isPod, content, before }: PodSecurityCandidate,
  rules: PodSecurityRules,
  namespaceName: string,
  ctx: RequestContext,
  services: DecisionServices,
): PodSecurityTriage {
  if (rules.exemptNamespaces.has(namespaceName)) return { note: ["exempt", "namespace"] };
  if (rules.exemptUsers.has(ctx.user.name)) return { note: ["exempt", "user"] };

  const applicable = findPolicy(rules, namespaceName, isPod ? ctx.policiesAt : undefined, services);
  if (!applicable) {
    const problem = `failed to lookup namespace "${namespaceName}"`;
    if (isPod) throw internalError(problem);
    return { note: ["error", `${problem}: namespaces "${namespaceName}" not found`] };
  }
  if (allowsEverything(applicable, isPod)) return isPod ? { note: ["enforce-policy", "privileged:latest"] } : {};
  if (!content || (before && runsSameImages(content, before))) return {};
  return rules.exemptRuntimeClasses.has(content.spec?.runtimeClassName)
    ? { note: ["exempt", "runtimeClass"] }
    : { applicable };
}

/** Returns a namespace's policy, as of the revision `at` if given. Undefined if there is no such namespace. */
function findPolicy(
  { defaults }: PodSecurityRules,
  name: string,
  at: number | undefined,
  services: DecisionServices,
): NamespacePolicy | undefined {
  const latest = lookupObject(services, NAMESPACES, name);
  if (!latest) return undefined;
  // A namespace that did not exist yet had no labels.
  const namespace = at === undefined ? latest : lookupObjectAt(services, NAMESPACES, latest.metadata, at);
  return parsePolicy(namespace?.metadata.labels, defaults);
}

const allowsEverything = ({ policy, errors }: NamespacePolicy, isPod: boolean): boolean =>
  errors.length === 0 && MODES.every((mode) => policy[mode].level === "privileged" || (mode === "enforce" && !isPod));

const haveSameImages = (a: readonly Container[], b: readonly Container[]): boolean =>
  a.length === b.length && a.every(({ image }, i) => image === b[i].image);

const runsSameImages = ({ spec }: PodTemplateSpec, { spec: old }: PodTemplateSpec): boolean =>
  haveSameImages(spec?.containers ?? [], old?.containers ?? []) &&
  haveSameImages(spec?.initContainers ?? [], old?.initContainers ?? []) &&
  (spec?.ephemeralContainers ?? []).every(({ name, image }) =>
    old?.ephemeralContainers?.some((known) => known.name === name && known.image === image),
  );

/** Returns a function that describes the violations of a standard ("" for none), and evaluates each standard once. */
function createViolationLookup(
  { metadata, spec }: PodTemplateSpec,
  release: Release,
): (standard: PodSecurityStandard) => string {
  const known: Record<string, string> = {};
  return (standard) => {
    const name = formatStandard(standard);
    known[name] ??= formatViolationDetails(
      evaluatePodSecurity(standard, metadata ?? {}, spec ?? { containers: [] }, release),
    );
    return known[name] && `PodSecurity "${name}": ${known[name]}`;
  };
}

function review(
  candidate: PodSecurityCandidate,
  rules: PodSecurityRules,
  attributes: AdmissionAttributes,
  ctx: RequestContext,
  services: DecisionServices,
): void {
  const { applicable, note } = triage(candidate, rules, attributes.namespace, ctx, services);
  if (note) addAuditAnnotation(ctx, ...note);
  if (!applicable) return;

  const { isPod, content = {} } = candidate;
  const { enforce, audit, warn } = applicable.policy;
  const errors = applicable.errors.map(({ field, message }) => `${field}: ${message}`);
  // A mode is evaluated only if somebody gets its result.
  const violationsOf = createViolationLookup(content, services.kinds.release);
  const audited = ctx.annotate && violationsOf(audit);
  const denial = isPod && violationsOf(enforce);
  const warning = !denial && !ctx.trusted && violationsOf(warn);

  if (errors.length > 0) addAuditAnnotation(ctx, "error", `Failed to parse policy: ${aggregateMessages(errors)}`);
  if (isPod) addAuditAnnotation(ctx, "enforce-policy", formatStandard(enforce));
  if (audited) addAuditAnnotation(ctx, "audit-violations", `would violate ${audited}`);
  if (warning) ctx.warn(`would violate ${warning}`);
  if (denial) throw admissionForbidden(attributes, `violates ${denial}`);
}
