/**
 * Validation and printing shared by validating and mutating admission policies. Source:
 * pkg/apis/admissionregistration/validation, apiserver pkg/admission/plugin/cel/composition.go.
 */

import { type AdmissionVariables, admissionEnvironment } from "../../cel/admission.js";
import type { Type } from "../../cel/index.js";
import { DYN } from "../../cel/types.js";
import { type FieldError, forbidden, invalid, required } from "../../machinery/field.js";
import { isDNS1035Label, isDNS1123Subdomain } from "../../machinery/names.js";
import { CEL_RESERVED_WORDS } from "../apiextensions/rules/escape.js";
import { builtInKind } from "../builtin.js";
import type { Kind } from "../kind.js";
import type { ParamKind, ParamRef, Variable } from "../schema/api/admissionregistration.v1.js";
import { validateOneOf, validatePathSegment } from "../validation/core.js";
import { semanticEqual } from "../validation/equality.js";
import { validateLabelSelector } from "../validation/metadata.js";
import { expressionErrors } from "./expressions.js";
import { staticSuffixWarnings } from "./static-names.js";
import type { PolicyBindingObject, PolicyObject } from "./types.js";
import { variableType } from "./variables.js";

/** Returns the part of a Kind that all admissionregistration.k8s.io kinds share. */
export const admissionKind = (kind: string) =>
  ({
    ...builtInKind("admissionregistration.k8s.io/v1", kind),
    categories: ["api-extensions"],
    namespaced: false,
    metadataRules: "plain",
    warnings: staticSuffixWarnings,
    generation: "spec",
    allowUnconditionalUpdate: false,
  }) as const satisfies Partial<Kind>;

function validateKindName(kind: string, path: string): FieldError[] {
  if (kind === "") return [required(path)];
  const kindErrors = isDNS1035Label(kind.toLowerCase());
  if (kindErrors.length === 0) return [];
  return [invalid(path, kind, `may have mixed case, but should otherwise match: ${kindErrors.join(",")}`)];
}

function validateApiVersion(text: string | undefined, path: string): FieldError[] {
  if (!text) return [required(path)];
  const [version, group = "", excess] = text.split("/", 3).reverse();
  if (excess !== undefined) return [invalid(path, text, `unexpected GroupVersion string: ${text}`)];
  const results: [value: string, messages: string[]][] = [
    [group, group ? isDNS1123Subdomain(group) : []],
    version ? [version, isDNS1035Label(version)] : [text, ["version must be specified"]],
  ];
  return results.flatMap(([value, messages]) =>
    messages.length > 0 ? [invalid(path, value, messages.join(","))] : [],
  );
}

export function validateParamKind(paramKind: ParamKind | null | undefined, path: string): FieldError[] {
  if (!paramKind) return [];
  return [
    ...validateApiVersion(paramKind.apiVersion, `${path}.apiVersion`),
    ...validateKindName(paramKind.kind ?? "", `${path}.kind`),
  ];
}

const isIdentifier = (name: string): boolean => /^[_a-zA-Z][_a-zA-Z0-9]*$/.test(name) && !CEL_RESERVED_WORDS.has(name);

/**
 * Compiles the expressions of one policy. A variable can refer only to earlier variables, and all other expressions can
 * use all variables.
 */
export class PolicyCompiler {
  /** The types of the variables that have been validated so far. */
  private readonly variables: Map<string, Type> | undefined;

  /** `hasVariables` is true if the expressions may refer to `variables`. */
  constructor(
    private readonly available: AdmissionVariables,
    hasVariables: boolean,
  ) {
    this.variables = hasVariables ? new Map() : undefined;
  }

  private environment(overrides: AdmissionVariables) {
    return admissionEnvironment({
      hasAuthorizer: true,
      ...this.available,
      ...overrides,
      ...(this.variables ? { variables: this.variables } : {}),
    });
  }

  /**
   * Validates an expression, whose type must be in `expectedTypes`. `overrides` changes which variables are available.
   */
  validateExpression(
    expression: string,
    expectedTypes: readonly string[],
    path: string,
    overrides: AdmissionVariables = {},
    badValue = expression,
  ): FieldError[] {
    return expressionErrors(this.environment(overrides), expression, expectedTypes, path, badValue);
  }

  /** Validates the variables in order, and makes each one available to the expressions that are compiled later. */
  validateVariables(variables: readonly Variable[] | null | undefined, path: string): FieldError[] {
    return (variables ?? []).flatMap((variable, i) => {
      const itemPath = `${path}[${i}]`;
      const { name = "", expression = "" } = variable;
      const errors: FieldError[] = [];
      if (name.trim() === "") errors.push(required(`${itemPath}.name`, "name is not specified"));
      else if (!isIdentifier(name)) errors.push(invalid(`${itemPath}.name`, name, "must be a valid CEL identifier"));
      if (expression.trim() === "")
        return [...errors, required(`${itemPath}.expression`, "expression is not specified")];

      const environment = this.environment({});
      const result = environment.compile(expression);
      errors.push(...expressionErrors(environment, expression, [], `${itemPath}.expression`));
      this.variables?.set(name, "error" in result ? DYN : variableType(result.type));
      return errors;
    });
  }
}

/** Whether an update changes the match conditions or their parameters, which requires revalidating the conditions. */
export const conditionsChanged = (object: PolicyObject, old: PolicyObject): boolean =>
  !semanticEqual(object.spec?.paramKind, old.spec?.paramKind) ||
  !semanticEqual(object.spec?.matchConditions, old.spec?.matchConditions);

export function validateParamRef(ref: ParamRef | null | undefined, path: string): FieldError[] {
  if (!ref) return [];
  const { name, selector } = ref;
  const conflictAt = (field: string): FieldError[] =>
    name && selector ? [forbidden(`${path}.${field}`, "name and selector are mutually exclusive")] : [];
  return [
    ...(name ? validatePathSegment(name, `${path}.name`) : []),
    ...conflictAt("name"),
    ...validateLabelSelector(selector, {}, `${path}.selector`),
    ...conflictAt("selector"),
    ...(name || selector ? [] : [required(path, "one of name or selector must be specified")]),
    ...validateOneOf(ref.parameterNotFoundAction, ["Deny", "Allow"], `${path}.parameterNotFoundAction`),
  ];
}

export const paramKindCell = (object: PolicyObject): string => {
  const { paramKind } = object.spec ?? {};
  return paramKind ? `${paramKind.apiVersion ?? ""}/${paramKind.kind ?? ""}` : "<unset>";
};

/** Formats a metav1.LabelSelector as Go does. Source: its generated String. */
function selectorText({ matchLabels = {}, matchExpressions = [] }: NonNullable<ParamRef["selector"]>): string {
  const labels = Object.keys(matchLabels)
    .sort()
    .map((key) => `${key}: ${matchLabels[key]},`);
  const terms = matchExpressions.map(
    (requirement) =>
      `LabelSelectorRequirement{Key:${requirement.key ?? ""},Operator:${requirement.operator ?? ""},Values:[${(requirement.values ?? []).join(" ")}],},`,
  );
  return `&LabelSelector{MatchLabels:map[string]string{${labels.join("")}},MatchExpressions:[]LabelSelectorRequirement{${terms.join("")}},}`;
}

export function paramRefCell(object: PolicyBindingObject): string {
  const ref = object.spec?.paramRef;
  if (ref?.name) return `${ref.namespace || "*"}/${ref.name}`;
  return ref?.selector ? selectorText(ref.selector) : "<unset>";
}
