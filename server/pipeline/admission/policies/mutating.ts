/** Sources: apiserver pkg/admission/plugin/policy/{generic/policy_dispatcher.go,mutating/dispatcher.go}. */
import { mutatingAdmissionPolicy } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicy/index.js";
import { MutationError, Mutator } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicy/mutator.js";
import { mutatingAdmissionPolicyBinding } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicybinding/index.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { MutatingAdmissionPolicySpec } from "../../../../api/kinds/schema/api/admissionregistration.v1.js";
import type { Store } from "../../../../storage/store.js";
import { ApiError } from "../../../errors.js";
import type { DecisionServices, RequestContext } from "../../types.js";
import { admissionForbidden } from "../errors.js";
import { ReinvocationState } from "../reinvocation.js";
import { createExpressionScope, createMatchConditionScope, RequestValues } from "../scope.js";
import type { AdmissionAttributes, AdmissionPlugin, ReinvocationContext } from "../types.js";
import { isSameType } from "../webhooks/call.js";
import type { WebhookRequest } from "../webhooks/matching.js";
import { VersionedAccessor, webhookObjectType } from "../webhooks/versioned-attributes.js";
import { getRequestNamespace, matchConstraints, toPolicyRequest } from "./matching.js";
import { collectParams, PolicyConfigError, resolveParamKind } from "./params.js";
import { applyPolicyPatch } from "./patching.js";
import { type AdmissionPolicy, createPolicySource, type PolicyBinding } from "./policies.js";

const NAME = "MutatingAdmissionPolicy";

type MutatingPolicy = AdmissionPolicy<MutatingAdmissionPolicySpec, Mutator>;

/** Policies that can change the object. They run one after the other; each gets the changes of those before it. */
export function mutatingPolicies(store: Store): AdmissionPlugin {
  const policies = createPolicySource(
    store,
    mutatingAdmissionPolicy,
    mutatingAdmissionPolicyBinding,
    (spec: MutatingAdmissionPolicySpec) => new Mutator(spec),
  );
  return {
    name: NAME,
    hasWebhooks: () => policies().length > 0,
    admit(attributes, ctx, services, rounds) {
      const all = policies();
      if (all.length === 0 || ctx.starting || attributes.operation === "DELETE") return;
      const asked = toPolicyRequest(attributes);
      if (asked) new PolicyDispatch(asked, ctx, services, rounds).run(all);
    },
  };
}

/** A policy that matches the request, with one of its bindings and parameters. */
interface Invocation {
  readonly policy: MutatingPolicy;
  readonly binding: PolicyBinding;
  readonly form: Kind;
  readonly param: ApiObject | undefined;
}

/** One round of policies for one request. */
class PolicyDispatch {
  readonly #changing: VersionedAccessor;
  /** Why the request is refused. Only errors in mutations have a reason. */
  readonly #faults: { readonly message: string; readonly reason: string }[] = [];

  constructor(
    private readonly asked: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
    private readonly rounds: ReinvocationContext,
  ) {
    this.#changing = new VersionedAccessor(services, asked.attributes, rounds.isReinvoke, (text) => ctx.warn(text));
  }

  run(policies: readonly MutatingPolicy[]): void {
    const invocations = policies.flatMap((policy) => this.#invocations(policy));
    if (invocations.length > 0) this.#mutate(invocations);
    if (this.#faults.length > 0) throw policyErrorsToStatus(this.asked.attributes, this.#faults);
  }

  /** All invocations are determined before the first policy changes the object. */
  #invocations(policy: MutatingPolicy): Invocation[] {
    const { definition, bindings } = policy;
    const { paramKind } = definition.spec;
    const found = this.#configured(policy, undefined, () => {
      const form = matchConstraints(definition.constraints, this.asked, this.services);
      return form && { form, params: paramKind && resolveParamKind(paramKind, this.services) };
    });
    if (!found) return [];
    return bindings.flatMap((binding) => {
      const params = this.#configured(policy, binding, () =>
        !binding.constraints || matchConstraints(binding.constraints, this.asked, this.services)
          ? collectParams(found.params, binding.paramRef, this.asked.subject.namespace, this.services)
          : [],
      );
      return (params ?? []).map((param) => ({ policy, binding, form: found.form, param }));
    });
  }

  #configured<T>(policy: MutatingPolicy, binding: PolicyBinding | undefined, find: () => T): T | undefined {
    try {
      return find();
    } catch (error) {
      if (!(error instanceof PolicyConfigError || error instanceof ApiError)) throw error;
      this.#fault(
        policy,
        binding,
        `failed to configure ${binding ? "binding" : "policy"}: ${error.message}`,
        "Forbidden",
      );
      return undefined;
    }
  }

  #fault(
    { definition: { name, spec } }: MutatingPolicy,
    binding: PolicyBinding | undefined,
    why: string,
    reason: string,
  ): void {
    const who = binding ? `'${name}' with binding '${binding.name}'` : `"${name}"`;
    if (spec.failurePolicy !== "Ignore") this.#faults.push({ message: `policy ${who} denied request: ${why}`, reason });
  }

  #mutate(invocations: readonly Invocation[]): void {
    const { attributes } = this.asked;
    const memory = this.rounds.kept(NAME, () => new ReinvocationState());
    if (this.rounds.isReinvoke) memory.checkOutputChanged(attributes);
    let isMutated = false;
    for (const invocation of invocations) {
      const { policy, binding, param } = invocation;
      const { spec, name, evaluator } = policy.definition;
      const wanted = evaluator.judge(createMatchConditionScope(this.#told(invocation), attributes.kind, param));
      if (typeof wanted === "string") this.#fault(policy, binding, wanted, "Invalid");
      const id = `${name}/${binding.name}/${param?.metadata.namespace ?? ""}/${param?.metadata.name ?? ""}`;
      // the second round only repeats calls of the first one
      if (wanted !== true || (this.rounds.isReinvoke && !memory.shouldReinvoke(id))) continue;
      for (let i = 0; i < evaluator.count; i++) if (this.#patch(invocation, i)) isMutated = true;
      if (spec.reinvocationPolicy === "IfNeeded") memory.markInvoked(id);
    }
    if (isMutated) {
      // a patch counts as a change, even if it changes nothing
      memory.requireReinvocation();
      this.rounds.setShouldReinvoke();
      this.rounds.markMutated();
      this.#changing.finish();
    }
    if (!this.rounds.isReinvoke) memory.saveOutput(attributes);
  }

  /** The request with the changes of earlier policies. */
  #told({ form }: Invocation): RequestValues {
    return new RequestValues(
      this.asked,
      this.ctx,
      this.services,
      this.#changing.as(webhookObjectType(this.asked.attributes, form)),
    );
  }

  /** Applies one mutation; returns whether this succeeded. */
  #patch(invocation: Invocation, index: number): boolean {
    const { policy, binding, form, param } = invocation;
    const { attributes } = this.asked;
    const told = this.#told(invocation);
    const { type, object } = told.shown;
    if (!object) return false;
    try {
      const patch = policy.definition.evaluator.patch(
        index,
        createExpressionScope(told, form, () => getRequestNamespace(this.asked, this.services), param),
      );
      const next = applyPolicyPatch(patch, type, object, this.services);
      const { type: own = attributes.kind } = attributes;
      // upstream cannot convert its own types back from other versions
      if (type.schema.builtIn && !isSameType(own, type))
        throw new MutationError(
          `converting (${type.version}.${type.kind}) to (${own.version}.${own.kind}): unknown conversion`,
        );
      this.#changing.change(next);
      return true;
    } catch (error) {
      if (!(error instanceof MutationError)) throw error;
      this.#fault(policy, binding, error.message, "Invalid");
      return false;
    }
  }
}

/** A 403 with the error of the first policy, and those of all others as causes. */
function policyErrorsToStatus(
  attributes: AdmissionAttributes,
  faults: readonly { readonly message: string; readonly reason: string }[],
): ApiError {
  const { status } = admissionForbidden(attributes, "");
  const [first] = faults;
  return new ApiError({
    ...status,
    ...first,
    details: { ...status.details, causes: faults.map(({ message }) => ({ message })) },
  });
}
