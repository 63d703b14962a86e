/** Finds the pods that answer for services. Pure. */
import type { Scene } from "../film/film.js";
import { keyOf, type ServiceSummary } from "../film/summary.js";

export interface Answering {
  readonly key: string;
  readonly service: ServiceSummary;
  readonly answers: readonly { readonly key: string; readonly name: string; readonly ready: boolean }[];
}

export function answeringIn(scene: Scene, isShown: (namespace: string) => boolean): readonly Answering[] {
  const answers = new Map<string, Answering["answers"][number][]>();
  const services: [string, ServiceSummary][] = [];
  for (const [key, glimpse] of scene) {
    if (!isShown(glimpse.namespace)) continue;
    if (glimpse.kind === "Service") services.push([key, glimpse]);
    else if (glimpse.kind === "EndpointSlice") {
      const of = keyOf("Service", glimpse.namespace, glimpse.service);
      const own = answers.get(of) ?? [];
      answers.set(of, own);
      for (const { pod, address, ready } of glimpse.answers)
        own.push({ key: pod ? keyOf("Pod", glimpse.namespace, pod) : "", name: pod ?? address, ready });
    }
  }
  return services
    .map(([key, service]) => ({
      key,
      service,
      answers: (answers.get(key) ?? []).sort((a, b) => (a.name < b.name ? -1 : 1)),
    }))
    .sort((a, b) => (a.key < b.key ? -1 : 1));
}

/** The pod at an address. */
export function podAt(scene: Scene, address: string): string | undefined {
  for (const [key, glimpse] of scene)
    if (glimpse.kind === "Pod" && glimpse.ip === address && !glimpse.ended) return key;
  return undefined;
}
