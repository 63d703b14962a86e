/** Describes the injected faults of nodes, containers and the network. The API shows at most their effects. */
import { joinPhrases, type NamedObject, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";

export interface FaultFacts {
  /** The option that selects it. */
  readonly type: "node" | "powerOff" | "kill" | "freeze" | "partition";
  readonly targets: readonly NamedObject[];
  readonly container?: string | undefined;
  /** The other side of a partition, unless that is everything else. */
  readonly from?: { readonly objects: readonly NamedObject[]; readonly hasApiServer: boolean } | undefined;
  /** The pods that still run on its nodes, although their objects are gone. */
  readonly deletedPods?: readonly string[];
}

export interface InjectedFault extends FaultFacts {
  readonly id: string;
}

/** A fault of any type, as `mockube fault list` shows it. */
export interface ListedFault {
  readonly id: string;
  readonly hits: number;
  readonly options: object;
}

/** Whether a fault stays in effect after it has been added. A fault of requests, DNS or a claim has no facts, and does. */
export const isLasting = (fault: FaultFacts | undefined): boolean => fault?.type !== "kill";

const MAX_LISTED = 5;

const nameObject = ({ kind, name, namespace = "default" }: NamedObject): Phrase =>
  verbatim(`${kind.toLowerCase()}/${name}${namespace === "default" ? "" : ` (${namespace})`}`);

const abbreviate = (items: readonly Phrase[]): Phrase[] =>
  items.length > MAX_LISTED ? [...items.slice(0, MAX_LISTED), verbatim("…")] : [...items];

function describeEffect({ type, targets, container, from }: FaultFacts): Phrase {
  const names = joinPhrases(abbreviate(targets.map(nameObject)));
  const subject = container ? say`container ${container} of ${names}` : names;
  switch (type) {
    case "node":
      return say`the kubelet of ${subject} is stopped`;
    case "powerOff":
      return say`${subject} is powered off`;
    case "kill":
      return say`${subject} was killed`;
    case "freeze":
      return say`${subject} is frozen`;
    case "partition": {
      if (!from) return say`a partition isolates ${subject}`;
      const others = [...(from.hasApiServer ? [say`the API server`] : []), ...from.objects.map(nameObject)];
      return say`a partition separates ${subject} from ${joinPhrases(abbreviate(others))}`;
    }
  }
}

export function describeFault(fault: FaultFacts): Phrase {
  const deleted = abbreviate(fault.deletedPods?.map(verbatim) ?? []);
  const effect = describeEffect(fault);
  return deleted.length > 0 ? say`${effect}; deleted but still running: ${joinPhrases(deleted)}` : effect;
}
