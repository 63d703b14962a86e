/** The connections and logins that have failed at a Service, which only its clients' records have. */
import { PODS } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { servicesAt } from "../../kubelet/kube-proxy/index.js";
import type { RefusalEntry } from "../../kubelet/pod/refusals.js";
import { containersOf } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { causeIdOf, nameFrom } from "../findings/cause-id.js";
import type { CheckSubject } from "../objects/workloads.js";
import { describeRepetitions } from "../records/attempts.js";
import { explainRefusal, refusalsSince } from "./index.js";

const MAX_EXAMINED = 20;
const MAX_SHOWN = 3;

function dialledAddressOf(refusal: RefusalEntry): string | undefined {
  if (refusal.kind === "login") return refusal.address;
  return !refusal.kind && refusal.port !== undefined ? refusal.host : undefined;
}

/** Lists the failures at a Service, the latest first. */
export function listClientRefusals(context: CheckContext, { ref, object }: CheckSubject) {
  if (ref.kind !== "Service") return [];
  const { informers } = context;
  const isAtService = (refusal: RefusalEntry): boolean => {
    const address = dialledAddressOf(refusal);
    return (
      address !== undefined &&
      servicesAt(informers, address).some(({ metadata }) => metadata.uid === object.metadata.uid)
    );
  };
  return informers
    .informer(PODS)
    .list()
    .flatMap(containersOf)
    .flatMap((client) => refusalsSince(context, client).map((refusal) => ({ client, refusal })))
    .filter(({ refusal }) => isAtService(refusal))
    .sort((a, b) => b.refusal.at - a.refusal.at);
}

/** Describes the latest failures whose cause has not gone, each as a line and its facts. */
export function describeClientRefusals(context: CheckContext, subject: CheckSubject): Phrase[][] {
  const byCause = new Map<string, Phrase[]>();
  for (const { client, refusal } of listClientRefusals(context, subject).slice(0, MAX_EXAMINED)) {
    const { cause, facts, isOver } = explainRefusal(context, client, refusal);
    const id = causeIdOf([cause], client.pod);
    if (isOver || byCause.has(id)) continue;
    const name = nameFrom(subject.ref.namespace, client.pod.metadata);
    byCause.set(id, [say`${describeRepetitions(context, refusal)}, in pod ${name}: ${cause}`, ...facts]);
  }
  return [...byCause.values()].slice(0, MAX_SHOWN);
}
