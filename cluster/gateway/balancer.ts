import type { HTTPBackendRef } from "../../api/kinds/gateway-api.js";

/** Spreads a rule's requests by smooth weighted round robin, so that even a few of them show the proportions. */
export class BackendBalancer {
  private readonly states = new WeakMap<HTTPBackendRef, { credit: number; turns: number }>();

  /** `turn` counts the backend's earlier requests. Returns undefined if no backend has a weight. */
  next(backends: readonly HTTPBackendRef[] = []): { backend: HTTPBackendRef; turn: number } | undefined {
    let totalWeight = 0;
    const candidates = backends.flatMap((backend) => {
      const { weight = 1 } = backend;
      const state = this.states.getOrInsertComputed(backend, () => ({ credit: 0, turns: 0 }));
      state.credit += weight;
      totalWeight += weight;
      return weight > 0 ? { backend, state } : [];
    });
    const [chosen] = candidates.sort((a, b) => b.state.credit - a.state.credit);
    if (!chosen) return undefined;
    chosen.state.credit -= totalWeight;
    return { backend: chosen.backend, turn: chosen.state.turns++ };
  }
}
