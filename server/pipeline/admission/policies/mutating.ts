/**
 * The MutatingAdmissionPolicy plugin. It first finds the matching combinations of policy, binding and parameter, then
 * applies their patches in order. After a mutation, a second round reruns the policies with `reinvocationPolicy:
 * IfNeeded`. Sources: apiserver pkg/admission/plugin/policy/{generic/policy_dispatcher.go,mutating/dispatcher.go}.
 */
import { mutatingAdmissionPolicy } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicy/index.js";
import { MutationError, Mutator } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicy/mutator.js";
import { mutatingAdmissionPolicyBinding } from "../../../../api/kinds/admissionregistration/mutatingadmissionpolicybinding/index.js";
import type { Kind } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type { MutatingAdmissionPolicySpec } from "../../../../api/kinds/schema/api/admissionregistration.v1.js";
import type { Store } from "../../../../storage/store.js";
import { ApiError } from "../../../errors.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../../contracts/admission.js";
import type { DecisionServices, RequestContext } from "../../contracts/types.js";
import { admissionForbidden } from "../errors.js";
import { createLedgerSource, type MutationLedger } from "../reinvocation.js";
import { createExpressionScope, createMatchConditionScope, RequestCelValues } from "../scope.js";
import { isSameType } from "../webhooks/call.js";
import type { WebhookRequest } from "../webhooks/matching.js";
import { VersionedAccessor, webhookObjectType } from "../webhooks/versioned-attributes.js";
import { getRequestNamespace, matchConstraints, toPolicyRequest } from "./matching.js";
import { collectParams, PolicyConfigError, resolveParamKind } from "./params.js";
import { applyPolicyPatch } from "./patching.js";
import { type AdmissionPolicy, createPolicySource, type PolicyBinding } from "./policies.js";

const NAME = "MutatingAdmissionPolicy";

type MutatingPolicy = AdmissionPolicy<MutatingAdmissionPolicySpec, Mutator>;

/** Runs MutatingAdmissionPolicies in sequence, each on the result of the previous one. */
export function mutatingPolicies(store: Store): AdmissionPlugin {
  const getPolicies = createPolicySource(
    store,
    mutatingAdmissionPolicy,
    mutatingAdmissionPolicyBinding,
    (spec: MutatingAdmissionPolicySpec) => new Mutator(spec),
  );
  const ledgerOf = createLedgerSource();
  return {
    name: NAME,
    hasWebhooks: () => getPolicies().length > 0,
    admit(attributes, ctx, services, progress) {
      const activePolicies = getPolicies(ctx.policiesAt);
      if (activePolicies.length === 0 || ctx.isBootstrap || attributes.operation === "DELETE") return;
      const request = toPolicyRequest(attributes);
      if (request) new PolicyDispatch(request, ctx, services, ledgerOf(progress)).run(activePolicies);
    },
  };
}

/** A policy that matches the request, with one of its bindings and parameters. */
interface Invocation {
  readonly policy: MutatingPolicy;
  readonly binding: PolicyBinding;
  readonly matchedKind: Kind;
  readonly param: ApiObject | undefined;
}

const invocationId = ({ policy, binding, param }: Invocation): string =>
  `${policy.definition.name}/${binding.name}/${param?.metadata.namespace ?? ""}/${param?.metadata.name ?? ""}`;

/** One round of policies for one request. */
class PolicyDispatch {
  readonly #versioned: VersionedAccessor;
  /**
   * The errors that deny the request. `reason` is Forbidden for a configuration error, and Invalid for a failed
   * evaluation.
   */
  readonly #errors: { readonly message: string; readonly reason: string }[] = [];

  constructor(
    private readonly request: WebhookRequest,
    private readonly ctx: RequestContext,
    private readonly services: DecisionServices,
    private readonly ledger: MutationLedger,
  ) {
    this.#versioned = new VersionedAccessor(services, request.attributes, ledger.round === 1, (text) => ctx.warn(text));
  }

  run(policies: readonly MutatingPolicy[]): void {
    const invocations = policies.flatMap((policy) => this.#findInvocations(policy));
    if (invocations.length > 0) this.ledger.takeTurn(this.request.attributes, () => this.#mutate(invocations));
    if (this.#errors.length > 0) throw policyErrorsToStatus(this.request.attributes, this.#errors);
  }

  /** Lists a policy's matching bindings and parameters. This runs before any policy mutates the object. */
  #findInvocations(policy: MutatingPolicy): Invocation[] {
    const { definition, bindings } = policy;
    const { paramKind } = definition.spec;
    const match = this.#catchConfigError(policy, undefined, () => {
      const matchedKind = matchConstraints(definition.constraints, this.request, this.services);
      return matchedKind && { matchedKind, paramKind: paramKind && resolveParamKind(paramKind, this.services) };
    });
    if (!match) return [];
    return bindings.flatMap((binding) => {
      const params = this.#catchConfigError(policy, binding, () =>
        !binding.constraints || matchConstraints(binding.constraints, this.request, this.services)
          ? collectParams(match.paramKind, binding.paramRef, this.request.subject.namespace, this.services)
          : [],
      );
      return (params ?? []).map((param) => ({ policy, binding, matchedKind: match.matchedKind, param }));
    });
  }

  /**
   * Returns the result of `find`. If the policy or binding is misconfigured, reports that to `#addError` and returns
   * undefined.
   */
  #catchConfigError<T>(policy: MutatingPolicy, binding: PolicyBinding | undefined, find: () => T): T | undefined {
    try {
      return find();
    } catch (error) {
      if (!(error instanceof PolicyConfigError || error instanceof ApiError)) throw error;
      this.#addError(
        policy,
        binding,
        `failed to configure ${binding ? "binding" : "policy"}: ${error.message}`,
        "Forbidden",
      );
      return undefined;
    }
  }

  /** Records an error that will deny the request, unless the policy's failurePolicy is Ignore. */
  #addError(
    { definition: { name, spec } }: MutatingPolicy,
    binding: PolicyBinding | undefined,
    detail: string,
    reason: string,
  ): void {
    const policyLabel = binding ? `'${name}' with binding '${binding.name}'` : `"${name}"`;
    if (spec.failurePolicy !== "Ignore")
      this.#errors.push({ message: `policy ${policyLabel} denied request: ${detail}`, reason });
  }

  #mutate(invocations: readonly Invocation[]): void {
    const { ledger } = this;
    const changesAtStart = ledger.changes;
    for (const invocation of invocations) {
      const id = invocationId(invocation);
      // Conditions come first, because their errors count even if the policy is not due.
      if (!this.#evaluateConditions(invocation) || !ledger.isDue(id)) continue;
      if (this.#applyMutations(invocation) > 0) ledger.recordPatch(true);
      // Any patch makes a policy due again, even its own or an earlier one.
      if (invocation.policy.definition.spec.reinvocationPolicy === "IfNeeded") ledger.seenChanges.set(id, 0);
    }
    if (ledger.changes > changesAtStart) this.#versioned.writeBack();
  }

  /**
   * Returns whether the policy's match conditions hold. If their evaluation fails, records the error and returns false.
   */
  #evaluateConditions(invocation: Invocation): boolean {
    const { policy, binding, param } = invocation;
    const scope = createMatchConditionScope(this.#requestValues(invocation), this.request.attributes.kind, param);
    const matchesOrError = policy.definition.evaluator.evaluateConditions(scope);
    if (typeof matchesOrError === "string") this.#addError(policy, binding, matchesOrError, "Invalid");
    return matchesOrError === true;
  }

  /** Applies each of the policy's mutations, and returns how many succeeded. */
  #applyMutations(invocation: Invocation): number {
    let appliedCount = 0;
    for (let index = 0; index < invocation.policy.definition.evaluator.mutationCount; index++) {
      const wasApplied = this.#patch(invocation, index);
      if (wasApplied) appliedCount++;
    }
    return appliedCount;
  }

  /** Builds the request's CEL values from the current object, which includes the changes of earlier policies. */
  #requestValues({ matchedKind }: Invocation): RequestCelValues {
    return new RequestCelValues(
      this.request,
      this.ctx,
      this.services,
      this.#versioned.convertTo(webhookObjectType(this.request.attributes, matchedKind)),
    );
  }

  /** Applies one mutation; returns whether this succeeded. */
  #patch(invocation: Invocation, index: number): boolean {
    const { policy, binding, matchedKind, param } = invocation;
    const { attributes } = this.request;
    const values = this.#requestValues(invocation);
    const { objectType, object } = values.versioned;
    if (!object) return false;
    try {
      const patch = policy.definition.evaluator.evaluatePatch(
        index,
        createExpressionScope(values, matchedKind, () => getRequestNamespace(this.request, this.services), param),
      );
      const patched = applyPolicyPatch(patch, objectType, object, this.services);
      const { objectType: requestType = attributes.kind } = attributes;
      // Upstream cannot convert a patched built-in object back to the request's API version, so report the same error.
      if (objectType.schema.builtIn && !isSameType(requestType, objectType))
        throw new MutationError(
          `converting (${objectType.version}.${objectType.kind}) to (${requestType.version}.${requestType.kind}): unknown conversion`,
        );
      this.#versioned.setPatchedObject(patched);
      return true;
    } catch (error) {
      if (!(error instanceof MutationError)) throw error;
      this.#addError(policy, binding, error.message, "Invalid");
      return false;
    }
  }
}

/** Builds a 403 from the first policy error, and lists all errors as its causes. */
function policyErrorsToStatus(
  attributes: AdmissionAttributes,
  errors: readonly { readonly message: string; readonly reason: string }[],
): ApiError {
  const { status } = admissionForbidden(attributes, "");
  const [first] = errors;
  return new ApiError({
    ...status,
    ...first,
    details: { ...status.details, causes: errors.map(({ message }) => ({ message })) },
  });
}
