/** Makes a rejected Corefile visible with kubectl. The real CoreDNS logs it, but mockube's DNS has no pod with a log. */
import { CONFIG_MAPS, EVENTS, type Event } from "../../client/api.js";
import { createLimiter } from "../../client/helpers/limiter.js";
import { formatTimestamp } from "../../client/helpers/time.js";
import type { PlaneWith } from "../plane/types.js";

const NAMESPACE = "kube-system";
/** There is only one Event, so that it can be deleted once the Corefile is corrected, also after a restart. */
const NAME = "coredns.invalid-corefile";

/** Returns a function that replaces the Event about the ConfigMap, or deletes it if there is no error. */
export function createCorefileReporter({
  config,
  api: { client, informers },
  time: { clock },
}: PlaneWith<"config" | "api" | "time">) {
  const schedule = createLimiter();
  const events = client.resource<Event>(EVENTS);
  async function report(error: string | undefined): Promise<void> {
    await events.delete(NAMESPACE, NAME).catch(() => {});
    if (error === undefined) return;
    const { uid } = informers.informer(CONFIG_MAPS).get(NAMESPACE, "coredns")?.metadata ?? {};
    const now = formatTimestamp(clock.now());
    await events.create(NAMESPACE, {
      apiVersion: "v1",
      kind: "Event",
      metadata: { name: NAME, namespace: NAMESPACE },
      involvedObject: { apiVersion: "v1", kind: "ConfigMap", namespace: NAMESPACE, name: "coredns", uid },
      type: "Warning",
      reason: "InvalidCorefile",
      message: `DNS has rejected this Corefile, and does not use it: ${error}`,
      source: { component: "coredns" },
      firstTimestamp: now,
      lastTimestamp: now,
      count: 1,
    });
  }
  return (error: string | undefined): void =>
    void schedule(() => report(error)).catch(({ message }: Error) =>
      config.log.debug({ event: NAME, error: message }, "the server rejected an event"),
    );
}
