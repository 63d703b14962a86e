/** Reports the references in ../../references/table.ts that lead nowhere. */
import type { Fix } from "../../../client/explanations/phrase.js";
import type { CheckContext } from "../../context.js";
import { causeIdOf } from "../../findings/cause-id.js";
import type { Classification } from "../../findings/codes.js";
import type { RawFinding } from "../../findings/finding.js";
import { fixPodReference, fixRoleReference } from "../../fixes/references.js";
import { type CheckSubject, podSpecField, WORKLOADS } from "../../objects/workloads.js";
import { CUSTOM_GROUPS } from "../../references/custom-kinds.js";
import { locate, resolveName } from "../../references/names.js";
import type { Dangling, Reference } from "../../references/reference.js";
import { resolveSelector } from "../../references/selectors.js";
import { resolveSubPath } from "../../references/sub-paths.js";
import { referencesOf } from "../../references/table.js";
import { type DanglingFinding, withGatewayConditions } from "./gateway-conditions.js";
import { resolveServedPort, resolveTargets } from "./ports.js";
import { findLateVariables } from "./variables.js";

/** A target may be installed separately, so only a near miss makes its absence a warning. */
function classify(
  context: CheckContext,
  { ref }: CheckSubject,
  reference: Reference,
  { miss, key }: Dangling,
): Classification | undefined {
  const severity = miss === "near" ? "warning" : "note";
  if ("targetPort" in reference) return { code: "ClosedTargetPort", severity: "warning" };
  if ("subPath" in reference || ("targetKind" in reference && reference.port))
    return { code: "DanglingReference", severity };
  if (!("name" in reference))
    return ref.kind === "Service" && severity === "warning"
      ? { code: "MisspeltSelector", severity }
      : { code: "UnmatchedSelector", severity };
  const { kind, isOptional, reportedAs } = reference;
  if (isOptional && miss !== "near") return undefined;
  const mayBeCreated = kind === "Secret" && !key && context.skipHistory.hasSecretCreator(ref.namespace ?? "");
  return reportedAs ?? { code: "DanglingReference", severity: isOptional || mayBeCreated ? "note" : severity };
}

function resolve(context: CheckContext, subject: CheckSubject, reference: Reference): Dangling | undefined {
  const { namespace = "" } = subject.ref;
  if ("name" in reference) return resolveName(context, subject, reference);
  if ("subPath" in reference) return resolveSubPath(context, namespace, reference);
  if ("targetPort" in reference) return resolveServedPort(context, reference);
  if ("targetKind" in reference) return resolveTargets(context, reference);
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

function findDanglingReferences(context: CheckContext, subject: CheckSubject): DanglingFinding[] {
  const { ref } = subject;
  const findings = new Map<string, DanglingFinding>();
  for (const reference of referencesOf(subject)) {
    const dangling = resolve(context, subject, reference);
    const classification = dangling && classify(context, subject, reference, dangling);
    if (!classification) continue;
    const { message } = dangling;
    const facts = "effect" in reference && reference.effect ? [...dangling.facts, reference.effect] : dangling.facts;
    const danglingId = causeIdOf([message]);
    // A Service without endpoints has a reason that says the same.
    const repeatsReasons = ref.kind === "Service" && classification.code === "UnmatchedSelector";
    if (!findings.has(danglingId))
      findings.set(danglingId, {
        ...classification,
        object: ref,
        ...locate(reference, dangling),
        referenceField: reference.field,
        message,
        facts,
        fix: fixFor(context, subject, reference, dangling),
        danglingId,
        repeatsReasons,
      });
  }
  const rank = ({ severity }: RawFinding): number => Number(severity === "note");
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
