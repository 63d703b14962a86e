/** A small operator: it writes down which orders it has seen, in a ConfigMap that others change, too. */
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
     * Tries again with the latest state: after a conflict, when somebody else has made the ledger, and after a timeout,
     * when nobody knows whether it was stored.
     */
    async see(order: string): Promise<void> {
      for (;;) {
        try {
          const current = await ledger();
          // it was stored after all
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
