/** A small operator that records the orders it has seen in a ConfigMap, which other clients also update. */
import { type ApiException, CoreV1Api, type KubeConfig, type V1ConfigMap } from "@kubernetes/client-node";

const LEDGER = { namespace: "default", name: "ledger" };
const codeOf = (error: unknown): number => (error as ApiException<unknown>).code;

export function createLedger(config: KubeConfig) {
  const api = config.makeApiClient(CoreV1Api);

  async function ledger(): Promise<V1ConfigMap> {
    try {
      return await api.readNamespacedConfigMap(LEDGER);
    } catch (error) {
      if (codeOf(error) !== 404) throw error;
      return api.createNamespacedConfigMap({ namespace: LEDGER.namespace, body: { metadata: { name: LEDGER.name } } });
    }
  }

  return {
    /**
     * Records an order. Retries with the latest state after a conflict, and after a timeout, which leaves the outcome
     * unknown.
     */
    async see(order: string): Promise<void> {
      for (;;) {
        try {
          const current = await ledger();
          // an earlier attempt that timed out was stored
          if (current.data?.[order]) return;
          await api.replaceNamespacedConfigMap({
            ...LEDGER,
            body: { ...current, data: { ...current.data, [order]: "seen" } },
          });
          return;
        } catch (error) {
          if (![409, 504].includes(codeOf(error))) throw error;
        }
      }
    },
    async seen(): Promise<string[]> {
      return Object.keys((await ledger()).data ?? {});
    },
  };
}
