/** Reports the references in ../../references/table.ts that lead nowhere. */
import { isKind } from "../../../api/kinds/conventions.js";
import type { RoleBinding } from "../../../api/kinds/schema/api/rbac.v1.js";
import { type Fix, say } from "../../../client/explanations/phrase.js";
import type { CheckContext } from "../../context.js";
import { causeIdOf } from "../../findings/cause-id.js";
import type { Classification, Severity } from "../../findings/codes.js";
import type { RawFinding } from "../../findings/finding.js";
import { fixPodReference, fixRoleReference } from "../../fixes/references.js";
import { type CheckSubject, podSpecField, templateOf, WORKLOADS } from "../../objects/workloads.js";
import { CUSTOM_GROUPS } from "../../references/custom-kinds.js";
import { findMeant, locate, namespacesWith, resolveName } from "../../references/names.js";
import { resolveServiceSelector } from "../../references/namesakes.js";
import type { Dangling, NameReference, Reference } from "../../references/reference.js";
import { resolveSelector } from "../../references/selectors.js";
import { resolveSubPath } from "../../references/sub-paths.js";
import { referencesOf } from "../../references/table.js";
import { type DanglingFinding, withGatewayConditions } from "./gateway-conditions.js";
import { resolveTargets } from "./ports.js";
import { findLateVariables } from "./variables.js";

/** A binding may list the accounts of several installations, of which only one is here. */
function classifyAccount(
  context: CheckContext,
  { object: { subjects = [] } }: CheckSubject<RoleBinding>,
  account: NameReference,
  { miss }: Dangling,
): Classification | undefined {
  const meant = findMeant(context, account);
  const isMeantBound = subjects.some(
    ({ name, namespace }) => (name === account.name && namespace !== account.namespace) || name === meant?.name,
  );
  const isNear = miss === "near" && !isMeantBound;
  // A real cluster has more accounts in kube-system, whose names resemble each other.
  if (account.namespace === "kube-system" && !(isNear && namespacesWith(context, account).length > 0)) return undefined;
  return { code: "UnknownServiceAccount", severity: isNear ? "warning" : "note" };
}

/** Other workloads get their error from a pod that cannot start, but a CronJob may have no pod for months. */
function gradeName(
  { skipHistory }: CheckContext,
  subject: CheckSubject,
  { kind, field, isOptional, blocksStart }: NameReference,
  { miss, key, hasCreator }: Dangling,
): Severity {
  const { ref, object } = subject;
  const mayBeWritten = kind === "Secret" && skipHistory.hasSecretCreator(ref.namespace ?? "");
  if (isOptional || hasCreator || (mayBeWritten && !key)) return "note";
  const isBlocked = blocksStart && !mayBeWritten;
  if (!isBlocked || ref.kind !== "CronJob" || object.spec?.suspend)
    return miss === "near" || (isBlocked && key) ? "warning" : "note";
  // A claim is often made by hand, and an init container with an account may write what a later container reads.
  const { initContainers, serviceAccountName } = templateOf(subject)?.spec ?? {};
  const followsWriter = initContainers?.length && serviceAccountName && field.includes(".containers[");
  return kind.endsWith("Claim") || followsWriter ? "warning" : "error";
}

/** A target may be installed separately, so only a near miss makes its absence a warning. */
function classify(
  context: CheckContext,
  subject: CheckSubject,
  reference: Reference,
  dangling: Dangling,
): Classification | undefined {
  const { ref } = subject;
  const { miss } = dangling;
  const severity = miss === "near" ? "warning" : "note";
  if ("subPath" in reference || ("targetKind" in reference && reference.port))
    return { code: "DanglingReference", severity };
  if (!("name" in reference))
    return ref.kind === "Service" && severity === "warning"
      ? { code: "MisspeltSelector", severity }
      : { code: "UnmatchedSelector", severity };
  if (reference.reportedAs?.code === "UnknownServiceAccount")
    return classifyAccount(context, subject as CheckSubject<RoleBinding>, reference, dangling);
  if (reference.isOptional && miss !== "near") return undefined;
  return (
    reference.reportedAs ?? { code: "DanglingReference", severity: gradeName(context, subject, reference, dangling) }
  );
}

function resolve(context: CheckContext, subject: CheckSubject, reference: Reference): Dangling | undefined {
  const { namespace = "" } = subject.ref;
  if ("name" in reference) return resolveName(context, subject, reference);
  if ("subPath" in reference) return resolveSubPath(context, namespace, reference);
  if ("targetKind" in reference) return resolveTargets(context, reference);
  const { ref, object } = subject;
  if (isKind(object, "Service", ref.kind)) return resolveServiceSelector(context, object);
  return resolveSelector(context, namespace, reference);
}

function fixFor(
  context: CheckContext,
  subject: CheckSubject,
  reference: Reference,
  dangling: Dangling,
): Fix | undefined {
  if (!("name" in reference) || reference.isOptional) return dangling.fix;
  if (reference.field === "roleRef.name") return fixRoleReference(subject, reference, dangling);
  if (!WORKLOADS.has(subject.ref.kind) || !/^(ConfigMap|Secret)$/.test(reference.kind)) return dangling.fix;
  const field = reference.field.slice(podSpecField(subject.ref).length + 1);
  // A program that mockube has skipped may create any Secret.
  const mayBeCreated = reference.kind === "Secret" && context.skipHistory.hasSecretCreator(subject.ref.namespace ?? "");
  return mayBeCreated ? dangling.fix : fixPodReference(context, subject, { ...reference, field }, dangling);
}

const MAX_FINDINGS = 10;
const rank = (finding: Classification | undefined): number =>
  ["error", "warning", "note", undefined].indexOf(finding?.severity);

function findDanglingReferences(context: CheckContext, subject: CheckSubject): DanglingFinding[] {
  const { ref } = subject;
  const findings = new Map<string, DanglingFinding>();
  for (const reference of referencesOf(subject)) {
    const dangling = resolve(context, subject, reference);
    const classification = dangling && classify(context, subject, reference, dangling);
    if (!classification) continue;
    const { message } = dangling;
    const effect =
      classification.severity === "error" ? say`none of its runs can start` : "effect" in reference && reference.effect;
    const facts = effect ? [...dangling.facts, effect] : dangling.facts;
    const danglingId = causeIdOf([message]);
    // A Service without endpoints has a reason that says the same.
    const repeatsReasons = ref.kind === "Service" && classification.code === "UnmatchedSelector";
    // A pod may name one object both where it is optional and where it is required.
    if (rank(classification) < rank(findings.get(danglingId)))
      findings.set(danglingId, {
        ...classification,
        object: ref,
        ...locate(reference, dangling),
        referenceField: reference.field,
        subject: dangling.missing,
        message,
        facts,
        fix: fixFor(context, subject, reference, dangling),
        danglingId,
        repeatsReasons,
      });
  }
  return [...findings.values()].sort((a, b) => rank(a) - rank(b)).slice(0, MAX_FINDINGS);
}

/** Adds an object's dangling references to its other findings, unless one of those already states it. */
export function withReferences(
  context: CheckContext,
  subject: CheckSubject,
  others: readonly RawFinding[],
): RawFinding[] {
  const reported = others.flatMap(({ danglingId, facts = [] }) => [
    danglingId,
    ...facts.map((fact) => causeIdOf([fact])),
  ]);
  const isNew = ({ danglingId }: RawFinding): boolean => !reported.includes(danglingId);
  try {
    return [
      ...others,
      ...findLateVariables(context, subject).filter(isNew),
      ...withGatewayConditions(context, subject, findDanglingReferences(context, subject).filter(isNew)),
    ];
  } catch (error) {
    // A CustomResourceDefinition without the project's schema admits objects of any shape.
    if (error instanceof TypeError && CUSTOM_GROUPS.has(subject.ref.kind)) return [...others];
    throw error;
  }
}
