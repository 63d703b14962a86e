/**
 * Type-checks a policy's expressions against the kinds that it matches. Problems are only warnings, and do not affect
 * admission. Source: apiserver pkg/admission/plugin/policy/validating/typechecking.go.
 */

import { admissionEnvironment } from "../../../cel/admission.js";
import type { CelEnvironment, Type } from "../../../cel/index.js";
import { DYN } from "../../../cel/types.js";
import { compareValues } from "../../../machinery/compare.js";
import { TypeNames } from "../../apiextensions/rules/types.js";
import type { KindCatalogue } from "../../catalogue.js";
import type { Kind } from "../../kind.js";
import type {
  ExpressionWarning,
  NamedRuleWithOperations,
  ValidatingAdmissionPolicySpec,
} from "../../schema/api/admissionregistration.v1.js";
import { variableType } from "../variables.js";
import { declaredObjectType } from "./declared-types.js";

/** The maximum number of kinds checked per rule. */
const MAX_KINDS_PER_RULE = 10;

/**
 * Limits the total length of the expressions checked across all kinds. Upstream runs these checks in a separate
 * controller and needs no limit. Here, a long check would block other requests.
 */
const MAX_CHECKED_LENGTH = 1_000_000;

/** Returns the kinds of a resource. The group "" matches every group, as in upstream's mapper. */
const kindsFor = (kinds: KindCatalogue, group: string, version: string, resource: string): readonly Kind[] =>
  kinds.all.filter(
    (kind) =>
      (group === "" || kind.group === group) &&
      kind.version === version &&
      [kind.resource, kind.singular].includes(resource),
  );

/** Returns the sorted items, or undefined if any contains a wildcard. */
const withoutWildcards = (items: readonly string[] | undefined): readonly string[] | undefined =>
  items?.some((item) => item.includes("*")) ? undefined : items?.toSorted();

function kindsOfRule(
  { apiGroups, apiVersions, resources }: NamedRuleWithOperations,
  kinds: KindCatalogue,
): readonly Kind[] {
  const groups = withoutWildcards(apiGroups) ?? [];
  const versions = withoutWildcards(apiVersions) ?? [];
  // Skip wildcards and subresources.
  const concreteResources = (resources ?? []).filter((resource) => !/[*/]/.test(resource)).toSorted();
  return groups.flatMap((group) =>
    versions.flatMap((version) => concreteResources.flatMap((resource) => kindsFor(kinds, group, version, resource))),
  );
}

const sortKey = ({ group, version, kind }: Kind): string => [group, version, kind].join("\n");

const byName = (a: Kind, b: Kind): number => compareValues(sortKey(a), sortKey(b));

/** Returns the distinct kinds that a policy's rules name. Stops after the first rule that names too many kinds. */
function kindsToCheck({ matchConstraints }: ValidatingAdmissionPolicySpec, kinds: KindCatalogue): readonly Kind[] {
  const matchedKinds = new Set<Kind>();
  for (const rule of matchConstraints?.resourceRules ?? []) {
    const ruleKinds = kindsOfRule(rule, kinds);
    for (const kind of ruleKinds.slice(0, MAX_KINDS_PER_RULE)) matchedKinds.add(kind);
    if (ruleKinds.length >= MAX_KINDS_PER_RULE) break;
  }
  return [...matchedKinds].sort(byName);
}

/**
 * Returns the environment in which the expressions of a policy are compiled for objects of one kind. `typeNameSuffix`
 * is appended to the kind to form its CEL type name.
 */
function environmentFor(
  kind: Kind,
  { paramKind, variables }: ValidatingAdmissionPolicySpec,
  kinds: KindCatalogue,
  typeNameSuffix: number,
): CelEnvironment {
  const names = new TypeNames();
  /** Registers the CEL type of a kind, and returns the type's name. */
  const declare = ({ kind: name, schema }: Kind): string => {
    const typeName = `${name}${typeNameSuffix}`;
    names.typeAtPath(typeName, declaredObjectType(schema));
    return typeName;
  };
  const [version = "", group = ""] = (paramKind?.apiVersion ?? "").split("/").reverse();
  const param = paramKind && kinds.findKind(group, version, paramKind.kind ?? "");
  const typeNames = { object: declare(kind), params: param ? declare(param) : "dyn", provider: names.provider };

  // The environment sees later additions to this map, so each variable can use those before it.
  const variableTypes = new Map<string, Type>();
  const environment = admissionEnvironment({
    hasParams: Boolean(paramKind),
    hasAuthorizer: true,
    variables: variableTypes,
    typeNames,
  });
  for (const { name, expression } of variables ?? []) {
    const compiled = environment.compile(expression);
    variableTypes.set(name, "error" in compiled ? DYN : variableType(compiled.type));
  }
  return environment;
}

/** Returns how many kinds can be checked within `MAX_CHECKED_LENGTH`, but at least one. */
function maxKindsFor(spec: ValidatingAdmissionPolicySpec): number {
  // The sum starts at 1 to avoid dividing by zero.
  const length = [...(spec.validations ?? []), ...(spec.variables ?? [])].reduce(
    (sum, item) => sum + JSON.stringify(item).length,
    1,
  );
  return Math.max(1, Math.floor(MAX_CHECKED_LENGTH / length));
}

/** Returns a warning for each validation or message expression that does not compile for one of the matched kinds. */
export function typeWarnings(
  spec: ValidatingAdmissionPolicySpec,
  kinds: KindCatalogue,
  typeNameSuffix: number,
): ExpressionWarning[] {
  const environments = kindsToCheck(spec, kinds)
    .slice(0, maxKindsFor(spec))
    .map((kind) => ({
      label: `${kind.group}/${kind.version}, Kind=${kind.kind}`,
      environment: environmentFor(kind, spec, kinds, typeNameSuffix),
    }));

  const check = (fieldRef: string, expression: string): ExpressionWarning[] => {
    const errors = environments.flatMap(({ label, environment }) => {
      const compiled = environment.compile(expression);
      return "error" in compiled ? [`${label}: ${compiled.error}\n`] : [];
    });
    return errors.length > 0 ? [{ fieldRef, warning: errors.join("\n") }] : [];
  };
  return (spec.validations ?? []).flatMap(({ expression, messageExpression }, i) => [
    ...check(`spec.validations[${i}].expression`, expression),
    ...(messageExpression ? check(`spec.validations[${i}].messageExpression`, messageExpression) : []),
  ]);
}
