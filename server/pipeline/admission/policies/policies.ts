/**
 * The admission policies of a cluster with their bindings. Source: apiserver
 * pkg/admission/plugin/policy/generic/policy_source.go.
 */
import { type Kind, storagePrefix } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import type {
  MatchResources,
  ParamKind,
  ParamRef,
  ValidatingAdmissionPolicyBindingSpec,
} from "../../../../api/kinds/schema/api/admissionregistration.v1.js";
import type { KeyValue, Store } from "../../../../storage/store.js";
import { decodeEntry } from "../../../objects/entries.js";
import { cacheUntilChange } from "../cache.js";
import { entriesAt } from "../lookup.js";
import { WebhookSelectors } from "../webhooks/matching.js";

/** The match constraints of a policy or a binding. */
export class MatchConstraints extends WebhookSelectors {
  constructor(readonly resources: MatchResources) {
    super(resources);
  }
}

export interface PolicyBinding {
  readonly name: string;
  /** Without its own constraints, a binding matches all requests that its policy matches. */
  readonly constraints: MatchConstraints | undefined;
  readonly paramRef: ParamRef | undefined;
  readonly validationActions: readonly string[];
}

interface PolicySpec {
  readonly matchConstraints?: MatchResources;
  readonly paramKind?: ParamKind;
  readonly failurePolicy?: string;
}

/**
 * A policy without its bindings, shared by all clusters that have the same stored version. `S` is the type of its spec,
 * and `E` is the type of its compiled expressions.
 */
class PolicyDefinition<S extends PolicySpec, E> {
  readonly constraints: MatchConstraints;
  #evaluator: E | undefined;

  constructor(
    readonly name: string,
    readonly spec: S,
    private readonly compile: (spec: S) => E,
  ) {
    this.constraints = new MatchConstraints(spec.matchConstraints ?? {});
  }

  /** The policy's compiled expressions. They are compiled when the first request needs them. */
  get evaluator(): E {
    this.#evaluator ??= this.compile(this.spec);
    return this.#evaluator;
  }
}

export interface AdmissionPolicy<S extends PolicySpec, E> {
  readonly definition: PolicyDefinition<S, E>;
  readonly bindings: readonly PolicyBinding[];
}

/**
 * Caches compiled policies by store entry. Forked clusters share store entries, so they share the compiled policies
 * too.
 */
const definitions = new WeakMap<KeyValue, unknown>();

function compilePolicy<S extends PolicySpec, E>(
  entry: KeyValue,
  kind: Kind<ApiObject & { spec: S }>,
  compile: (spec: S) => E,
): PolicyDefinition<S, E> {
  const cached = definitions.get(entry) as PolicyDefinition<S, E> | undefined;
  if (cached) return cached;
  const { metadata, spec } = decodeEntry(entry, kind);
  const definition = new PolicyDefinition(metadata.name ?? "", spec, compile);
  definitions.set(entry, definition);
  return definition;
}

/**
 * Returns a cached getter for the policies that have bindings, now or at a revision. They are sorted by name, because
 * upstream does not define an order.
 */
export function createPolicySource<S extends PolicySpec, E>(
  store: Store,
  kind: Kind<ApiObject & { spec: S }>,
  bindingKind: Kind<ApiObject & { spec: Partial<ValidatingAdmissionPolicyBindingSpec> }>,
  compile: (spec: S) => E,
): (at?: number) => readonly AdmissionPolicy<S, E>[] {
  const read = (at: number | undefined): readonly AdmissionPolicy<S, E>[] => {
    const bindings = new Map<string, PolicyBinding[]>();
    for (const entry of entriesAt(store, storagePrefix(bindingKind), at)) {
      const { metadata, spec = {} } = decodeEntry(entry, bindingKind);
      const { policyName = "", matchResources, paramRef, validationActions = [] } = spec;
      const binding = {
        name: metadata.name ?? "",
        constraints: matchResources && new MatchConstraints(matchResources),
        paramRef,
        validationActions,
      };
      bindings.set(policyName, [...(bindings.get(policyName) ?? []), binding]);
    }
    if (bindings.size === 0) return [];
    return entriesAt(store, storagePrefix(kind), at).flatMap((entry) => {
      const definition = compilePolicy(entry, kind, compile);
      const policyBindings = bindings.get(definition.name);
      return policyBindings ? [{ definition, bindings: policyBindings }] : [];
    });
  };
  const getCache = cacheUntilChange(store, [kind, bindingKind], () => new Map<unknown, ReturnType<typeof read>>());
  return (at) => {
    const cache = getCache();
    return cache.getOrInsertComputed(at, () => read(at));
  };
}
