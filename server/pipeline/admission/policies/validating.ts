/**
 * The admission plugin that enforces ValidatingAdmissionPolicies. Source: apiserver
 * pkg/admission/plugin/policy/validating/dispatcher.go.
 */
import { validatingAdmissionPolicy } from "../../../../api/kinds/admissionregistration/validatingadmissionpolicy/index.js";
import {
  type PolicyResult,
  PolicyValidator,
  type PolicyViolation,
} from "../../../../api/kinds/admissionregistration/validatingadmissionpolicy/validator.js";
import { validatingAdmissionPolicyBinding } from "../../../../api/kinds/admissionregistration/validatingadmissionpolicybinding/index.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { ValidatingAdmissionPolicySpec } from "../../../../api/kinds/schema/api/admissionregistration.v1.js";
import { goJson } from "../../../../api/machinery/go-json.js";
import type { Store } from "../../../../storage/store.js";
import { ApiError } from "../../../errors.js";
import type { AdmissionAttributes, AdmissionPlugin, ObjectType } from "../../contracts/admission.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
import { admissionForbidden } from "../errors.js";
import { createExpressionScope, createMatchConditionScope, RequestCelValues } from "../scope.js";
import { addAuditAnnotation } from "../webhooks/audit-annotations.js";
import type { WebhookRequest } from "../webhooks/matching.js";
import { toVersionedAttributes, webhookObjectType } from "../webhooks/versioned-attributes.js";
import { getRequestNamespace, matchConstraints, toPolicyRequest } from "./matching.js";
import { collectParams, PolicyConfigError, resolveParamKind } from "./params.js";
import { type AdmissionPolicy, createPolicySource, type PolicyBinding } from "./policies.js";

type ValidatingPolicy = AdmissionPolicy<ValidatingAdmissionPolicySpec, PolicyValidator>;

const FAILURE_ANNOTATION = "validation.policy.admission.k8s.io/validation_failure";
const MAX_AUDITED_FAILURES = 50;
const MAX_ANNOTATION_BYTES = 10 * 1024;

/** Runs all ValidatingAdmissionPolicies, and reports the first denial. */
export function validatingPolicies(store: Store): AdmissionPlugin {
  const getPolicies = createPolicySource(
    store,
    validatingAdmissionPolicy,
    validatingAdmissionPolicyBinding,
    (spec: ValidatingAdmissionPolicySpec) => new PolicyValidator(spec),
  );
  return {
    name: "ValidatingAdmissionPolicy",
    hasWebhooks: () => getPolicies().length > 0,
    validate(attributes, ctx, services) {
      const activePolicies = getPolicies(ctx.policiesAt);
      if (activePolicies.length === 0 || ctx.isBootstrap) return;
      const request = toPolicyRequest(attributes);
      if (!request) return;

      const dispatch = new ValidatingPolicyDispatch(request, ctx, services);
      for (const policy of activePolicies) dispatch.evaluatePolicy(policy);

      const limit = services.kinds.release.features.AuditAllPolicyFailures ? MAX_AUDITED_FAILURES : 1;
      if (dispatch.auditedFailures.length > 0)
        addAuditAnnotation(ctx, FAILURE_ANNOTATION, goJson(dispatch.auditedFailures.slice(0, limit)));
      if (dispatch.denial) throw dispatch.denial;
    },
  };
}

/** Creates the error for a denied request. The default is 422 Invalid, unless the policy sets another reason. */
function policyDeniedError(
  attributes: AdmissionAttributes,
  policyLabel: string,
  { message, reason }: Pick<PolicyViolation, "message" | "reason">,
): ApiError {
  const text = `ValidatingAdmissionPolicy ${policyLabel} denied request: ${message}`;
  const { status } = admissionForbidden(attributes, text);
  const code = { Forbidden: 403, RequestEntityTooLarge: 413 }[reason] ?? 422;
  return new ApiError({
    ...status,
    reason: reason || "Invalid",
    details: { ...status.details, causes: [{ message: text }] },
    code,
  });
}

/** Evaluates all validating policies for one request. */
class ValidatingPolicyDispatch {
  denial: ApiError | undefined;
  readonly auditedFailures: object[] = [];
  readonly #valuesByVersion = new Map<string, RequestCelValues>();

  constructor(
    private readonly request: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
  ) {}

  /**
   * Evaluates a policy once for each matching binding and parameter. Audit annotations with the same key are joined
   * into one.
   */
  evaluatePolicy(policy: ValidatingPolicy): void {
    const { definition, bindings } = policy;
    const { spec, name } = definition;
    this.#catchConfigError(policy, undefined, () => {
      const matchedKind = matchConstraints(definition.constraints, this.request, this.services);
      if (!matchedKind) return;
      const paramKind = spec.paramKind && resolveParamKind(spec.paramKind, this.services);

      const annotations = new Map<string, Set<string>>();
      for (const binding of bindings) {
        this.#catchConfigError(policy, binding, () => {
          if (binding.constraints && !matchConstraints(binding.constraints, this.request, this.services)) return;
          const params = collectParams(paramKind, binding.paramRef, this.request.subject.namespace, this.services);
          for (const param of params) {
            const result = this.#evaluate(definition.evaluator, matchedKind, param);
            this.#applyActions(name, binding, result);
            collectAnnotations(result, annotations);
          }
        });
      }

      for (const [key, values] of annotations) addAuditAnnotation(this.ctx, `${name}/${key}`, [...values].join(", "));
    });
  }

  /** Calls `run`, and turns a configuration error into a denial unless the failurePolicy is Ignore. */
  #catchConfigError({ definition }: ValidatingPolicy, binding: PolicyBinding | undefined, run: () => void): void {
    try {
      run();
    } catch (error) {
      if (!(error instanceof PolicyConfigError || error instanceof ApiError)) throw error;
      const message = `failed to configure ${binding ? "binding" : "policy"}: ${error.message}`;
      if (definition.spec.failurePolicy !== "Ignore") this.#deny(definition.name, binding, { message, reason: "" });
    }
  }

  #evaluate(validator: PolicyValidator, matchedKind: Kind, param: ApiObject | undefined): PolicyResult {
    const values = this.#valuesFor(webhookObjectType(this.request.attributes, matchedKind));
    return validator.evaluate(
      createExpressionScope(values, matchedKind, () => getRequestNamespace(this.request, this.services), param),
      createMatchConditionScope(values, this.request.attributes.kind, param),
    );
  }

  /** Returns the request's CEL values in an API version, caching the conversion. */
  #valuesFor(objectType: ObjectType): RequestCelValues {
    const key = `${objectType.group}/${objectType.version}`;
    let values = this.#valuesByVersion.get(key);
    if (values) return values;
    try {
      const { attributes } = this.request;
      // An object that already has the request's own type is canonical, and needs no conversion.
      const versioned =
        objectType === attributes.kind
          ? { objectType, object: attributes.object, oldObject: attributes.oldObject }
          : toVersionedAttributes(this.services, attributes, objectType);
      values = new RequestCelValues(this.request, this.ctx, this.services, versioned);
    } catch (error) {
      throw error instanceof ApiError
        ? new PolicyConfigError(`failed to convert object version: ${error.message}`)
        : error;
    }
    this.#valuesByVersion.set(key, values);
    return values;
  }

  /** Applies the binding's validationActions to each violation. */
  #applyActions(policy: string, binding: PolicyBinding, { violations, annotationErrors }: PolicyResult): void {
    for (const violation of violations) {
      for (const action of binding.validationActions) this.#applyAction(action, policy, binding, violation);
    }
    for (const message of annotationErrors) this.#deny(policy, binding, { message, reason: "" });
  }

  #applyAction(action: string, policy: string, binding: PolicyBinding, violation: PolicyViolation): void {
    const { message, index } = violation;
    if (action === "Deny") {
      this.#deny(policy, binding, violation);
    } else if (action === "Warn") {
      this.ctx.warn(
        `Validation failed for ValidatingAdmissionPolicy '${policy}' with binding '${binding.name}': ${message}`,
      );
    } else {
      this.auditedFailures.push({
        message,
        policy,
        binding: binding.name,
        expressionIndex: index,
        validationActions: binding.validationActions,
      });
    }
  }

  /** Records a denial, which is thrown after all policies have run. Only the first denial is kept. */
  #deny(
    policy: string,
    binding: PolicyBinding | undefined,
    violation: Pick<PolicyViolation, "message" | "reason">,
  ): void {
    this.denial ??= policyDeniedError(
      this.request.attributes,
      binding ? `'${policy}' with binding '${binding.name}'` : `'${policy}'`,
      violation,
    );
  }
}

/** Adds the audit annotations of one evaluation to `annotations`, which holds the distinct values of each key. */
function collectAnnotations(result: PolicyResult, annotations: Map<string, Set<string>>): void {
  for (const [key, value] of result.auditAnnotations) {
    const values = annotations.get(key) ?? new Set<string>();
    values.add(shortenValue(value));
    annotations.set(key, values);
  }
}

/**
 * Truncates a value to the byte limit. A character takes at most four bytes, so a string of up to a quarter of the
 * limit always fits.
 */
const shortenValue = (value: string): string =>
  value.length > MAX_ANNOTATION_BYTES / 4 ? Buffer.from(value).subarray(0, MAX_ANNOTATION_BYTES).toString() : value;
