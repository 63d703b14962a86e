/** Source: apiserver pkg/admission/plugin/policy/validating/dispatcher.go. */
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
import type { DecisionServices, RequestContext } from "../../types.js";
import { admissionForbidden } from "../errors.js";
import { createExpressionScope, createMatchConditionScope, RequestValues } from "../scope.js";
import type { AdmissionAttributes, AdmissionPlugin, ObjectType } from "../types.js";
import { addAuditAnnotation } from "../webhooks/audit-annotations.js";
import type { WebhookRequest } from "../webhooks/matching.js";
import { toVersionedAttributes, webhookObjectType } from "../webhooks/versioned-attributes.js";
import { getRequestNamespace, matchConstraints, toPolicyRequest } from "./matching.js";
import { collectParams, PolicyConfigError, resolveParamKind } from "./params.js";
import { type AdmissionPolicy, createPolicySource, type PolicyBinding } from "./policies.js";

type ValidatingPolicy = AdmissionPolicy<ValidatingAdmissionPolicySpec, PolicyValidator>;

const FAILURE = "validation.policy.admission.k8s.io/validation_failure";
const MAX_ANNOTATION = 10 * 1024;

/** Policies that can refuse a request. All of them run, and the first refusal is returned. */
export function validatingPolicies(store: Store): AdmissionPlugin {
  const policies = createPolicySource(
    store,
    validatingAdmissionPolicy,
    validatingAdmissionPolicyBinding,
    (spec: ValidatingAdmissionPolicySpec) => new PolicyValidator(spec),
  );
  return {
    name: "ValidatingAdmissionPolicy",
    hasWebhooks: () => policies().length > 0,
    validate(attributes, ctx, services) {
      const all = policies();
      if (all.length === 0 || ctx.starting) return;
      const asked = toPolicyRequest(attributes);
      if (!asked) return;
      const inquiry = new ValidatingPolicyDispatch(asked, ctx, services);
      for (const policy of all) inquiry.ask(policy);
      if (inquiry.refused) throw inquiry.refused;
    },
  };
}

/** The 403 of a policy, or the code and reason that the policy sets. */
function policyDeniedError(
  attributes: AdmissionAttributes,
  who: string,
  { message, reason }: Pick<PolicyViolation, "message" | "reason">,
): ApiError {
  const text = `ValidatingAdmissionPolicy ${who} denied request: ${message}`;
  const { status } = admissionForbidden(attributes, text);
  const code = { Forbidden: 403, RequestEntityTooLarge: 413 }[reason] ?? 422;
  return new ApiError({
    ...status,
    reason: reason || "Invalid",
    details: { ...status.details, causes: [{ message: text }] },
    code,
  });
}

/** One request that all policies check. */
class ValidatingPolicyDispatch {
  refused: ApiError | undefined;
  readonly #told = new Map<string, RequestValues>();

  constructor(
    private readonly asked: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
  ) {}

  ask(policy: ValidatingPolicy): void {
    const { definition, bindings } = policy;
    const { spec, name } = definition;
    this.#configured(policy, undefined, () => {
      const form = matchConstraints(definition.constraints, this.asked, this.services);
      if (!form) return;
      const paramKind = spec.paramKind && resolveParamKind(spec.paramKind, this.services);
      const annotations = new Map<string, Set<string>>();
      for (const binding of bindings)
        this.#configured(policy, binding, () => {
          if (binding.constraints && !matchConstraints(binding.constraints, this.asked, this.services)) return;
          for (const param of collectParams(paramKind, binding.paramRef, this.asked.subject.namespace, this.services)) {
            const judgement = this.#judge(definition.evaluator, form, param);
            this.#act(name, binding, judgement);
            for (const [key, value] of judgement.annotations)
              annotations.set(key, (annotations.get(key) ?? new Set()).add(shortenValue(value)));
          }
        });
      for (const [key, values] of annotations) addAuditAnnotation(this.ctx, `${name}/${key}`, [...values].join(", "));
    });
  }

  /**
   * A policy or binding with an invalid configuration refuses matching requests, unless its failurePolicy is Ignore.
   */
  #configured({ definition }: ValidatingPolicy, binding: PolicyBinding | undefined, run: () => void): void {
    try {
      run();
    } catch (error) {
      if (!(error instanceof PolicyConfigError || error instanceof ApiError)) throw error;
      const message = `failed to configure ${binding ? "binding" : "policy"}: ${error.message}`;
      if (definition.spec.failurePolicy !== "Ignore") this.#refuse(definition.name, binding, { message, reason: "" });
    }
  }

  #judge(validator: PolicyValidator, form: Kind, param: ApiObject | undefined): PolicyResult {
    const told = this.#toldAs(webhookObjectType(this.asked.attributes, form));
    return validator.judge(
      createExpressionScope(told, form, () => getRequestNamespace(this.asked, this.services), param),
      createMatchConditionScope(told, this.asked.attributes.kind, param),
    );
  }

  /** The request in another version, converted once. */
  #toldAs(type: ObjectType): RequestValues {
    const key = `${type.group}/${type.version}`;
    let told = this.#told.get(key);
    if (told) return told;
    try {
      const { attributes } = this.asked;
      // the object of a resource itself is in its final form by now
      const shown =
        type === attributes.kind
          ? { type, object: attributes.object, old: attributes.old }
          : toVersionedAttributes(this.services, attributes, type);
      told = new RequestValues(this.asked, this.ctx, this.services, shown);
    } catch (error) {
      throw error instanceof ApiError
        ? new PolicyConfigError(`failed to convert object version: ${error.message}`)
        : error;
    }
    this.#told.set(key, told);
    return told;
  }

  /** Executes the binding's actions for refusals. */
  #act(policy: string, binding: PolicyBinding, { refusals, faults }: PolicyResult): void {
    for (const refused of refusals)
      for (const action of binding.validationActions) {
        const { message, index } = refused;
        if (action === "Deny") this.#refuse(policy, binding, refused);
        else if (action === "Warn")
          this.ctx.warn(
            `Validation failed for ValidatingAdmissionPolicy '${policy}' with binding '${binding.name}': ${message}`,
          );
        else
          addAuditAnnotation(
            this.ctx,
            FAILURE,
            goJson([
              {
                message,
                policy,
                binding: binding.name,
                expressionIndex: index,
                validationActions: binding.validationActions,
              },
            ]),
          );
      }
    for (const message of faults) this.#refuse(policy, binding, { message, reason: "" });
  }

  #refuse(policy: string, binding: PolicyBinding | undefined, why: Pick<PolicyViolation, "message" | "reason">): void {
    this.refused ??= policyDeniedError(
      this.asked.attributes,
      binding ? `'${policy}' with binding '${binding.name}'` : `'${policy}'`,
      why,
    );
  }
}

const shortenValue = (value: string): string =>
  value.length > MAX_ANNOTATION / 4 ? Buffer.from(value).subarray(0, MAX_ANNOTATION).toString() : value;
