/**
 * Turns the router's state into nftables rules, and two sets of rules into an update. Pure.
 *
 * A chain is named after its content, and never changes. An update adds the new chains, switches the root chains in one
 * transaction, and removes the old chains. The update is therefore atomic, although the kernel takes only small batches
 * in a user namespace.
 */
import { createHash } from "node:crypto";
import type { Allowance } from "../../../api/kinds/networking/networkpolicy/connections.js";
import type { NetworkAddress } from "../../../containers/contract/index.js";
import type { Frontend } from "../../../kubelet/kube-proxy/index.js";
import { frontendKey, type KernelRoute, type RoutedFrontend, type RoutedPod, type RouterState } from "./state.js";
import { FORWARD, ROOT_CHAINS, type RootChain, TABLE } from "./table.js";

/** A batch may have about 200 KB as netlink messages, which are up to ten times as long as their text. */
const MAX_BATCH_LENGTH = 20_000;
const MAX_ELEMENTS = 256;
const MAX_ZONE = 65_535;

interface RuleObject {
  readonly create: readonly string[];
  readonly remove: string;
}

export interface Ruleset {
  /** Chains and sets by name. Each refers only to earlier ones. */
  readonly objects: ReadonlyMap<string, RuleObject>;
  readonly roots: Partial<Record<RootChain, readonly string[]>>;
}

export const NO_RULES: Ruleset = { objects: new Map(), roots: {} };

type VerdictEntry = readonly [key: string, verdict: string];

const digest = (text: string): Buffer => createHash("sha256").update(text).digest();
const nameAfter = (prefix: string, content: string): string => `${prefix}_${digest(content).toString("hex", 0, 8)}`;
const placeText = ({ address, port }: NetworkAddress): string => `${address}:${port}`;
const setOf = (elements: readonly (string | number)[]): string => `{ ${elements.join(", ")} }`;
const snatMark = (address: string): number => address.split(".").reduce((mark, byte) => mark * 256 + Number(byte), 0);

/** The mark of a frontend's connections. It tells a report which address was dialled. */
export const frontendId = (frontend: Frontend): number =>
  (digest(frontendKey(frontend)).readUInt32BE() >>> 1) + FORWARD + 1;

class RuleObjects {
  readonly byName = new Map<string, RuleObject>();

  chain(prefix: string, rules: readonly string[]): string {
    const name = nameAfter(prefix, rules.join("\n"));
    this.byName.set(name, {
      create: [`add chain ${TABLE} ${name}`, ...rules.map((rule) => `add rule ${TABLE} ${name} ${rule}`)],
      remove: `flush chain ${TABLE} ${name}\ndelete chain ${TABLE} ${name}`,
    });
    return name;
  }

  /** Declares the set of clients whose session affinity binds them to this endpoint. */
  sessions({ key, seconds }: NonNullable<KernelRoute["affinity"]>, endpoint: NetworkAddress): string {
    const name = nameAfter("sessions", `${key} ${seconds} ${placeText(endpoint)}`);
    this.byName.set(name, {
      create: [`add set ${TABLE} ${name} { type ipv4_addr; flags dynamic, timeout; timeout ${seconds}s; }`],
      remove: `delete set ${TABLE} ${name}`,
    });
    return name;
  }

  /** Returns rules that look up a packet's verdict by `fields`. */
  lookUp(fields: string, entries: readonly VerdictEntry[]): string[] {
    const elements = [...new Map(entries)].map(([key, verdict]) => `${key} : ${verdict}`).sort();
    const rules: string[] = [];
    for (let start = 0; start < elements.length; start += MAX_ELEMENTS) {
      const map = setOf(elements.slice(start, start + MAX_ELEMENTS));
      rules.push(`jump ${this.chain("map", [`${fields} vmap ${map}`])}`);
    }
    return rules;
  }

  lookUpAddress(field: string, addresses: readonly string[], verdict: string): string[] {
    return this.lookUp(
      field,
      addresses.map((address) => [address, verdict]),
    );
  }

  lookUpPort<T extends Frontend>(ports: readonly T[], verdictOf: (port: T) => string): string[] {
    return ["TCP", "UDP"].flatMap((protocol) =>
      this.lookUp(
        `ip daddr . ${protocol.toLowerCase()} dport`,
        ports
          .filter((port) => port.protocol === protocol)
          .map((port) => [`${port.address} . ${port.port}`, verdictOf(port)]),
      ),
    );
  }
}

function endpointChain(objects: RuleObjects, { protocol }: Frontend, { endpoints, affinity }: KernelRoute): string {
  const resumed: string[] = [];
  const chosen: string[] = [];
  for (const [index, endpoint] of endpoints.entries()) {
    const sessions = affinity && objects.sessions(affinity, endpoint);
    const remember = sessions ? `update @${sessions} { ip saddr } ` : "";
    const translate = `meta l4proto ${protocol.toLowerCase()} ${remember}dnat to ${placeText(endpoint)}`;
    if (sessions) resumed.push(`ip saddr @${sessions} ${translate}`);
    // Each rule matches with a probability of one over the number of remaining endpoints, so all get the same chance.
    chosen.push(`numgen random mod ${endpoints.length - index} 0 ${translate}`);
  }
  return objects.chain("endpoints", [...resumed, ...chosen]);
}

function frontendChain(objects: RuleObjects, frontend: RoutedFrontend): string {
  const rules = frontend.routes.map((route) => {
    const match = route.clients ? `ip saddr ${setOf(route.clients)} ` : "";
    const marks = `ct mark set ${frontendId(frontend)} meta mark set ${route.as ? snatMark(route.as) : FORWARD}`;
    return `${match}${marks} goto ${endpointChain(objects, frontend, route)}`;
  });
  return objects.chain("frontend", rules);
}

/**
 * conntrack would send a busy UDP flow to a removed endpoint forever, and nft cannot delete its entries. With a zone for
 * each list of endpoints, the flow starts afresh instead.
 */
function zoneChain(objects: RuleObjects, { routes }: RoutedFrontend): string {
  const endpoints = new Set(routes.flatMap((route) => route.endpoints.map(placeText)).sort());
  const zone = (digest([...endpoints].join()).readUInt32BE() % MAX_ZONE) + 1;
  return objects.chain("zone", [`ct original zone set ${zone} accept`]);
}

/** `match` returns the alternative conditions for a list of remote addresses. */
function policyVerdict(
  objects: RuleObjects,
  allowances: readonly Allowance[] | undefined,
  match: (addresses: readonly string[]) => string[],
): string {
  if (!allowances) return "accept";
  const rules = allowances.flatMap(({ addresses, ports }) => {
    const conditions = addresses.length > 0 ? match(addresses) : [];
    if (conditions.length === 0) return [];
    // Many pods and ports share one list of peers.
    const peers = objects.chain(
      "peers",
      conditions.map((condition) => `${condition} accept`),
    );
    if (!ports) return `jump ${peers}`;
    const range = ports.first === ports.last ? ports.first : `${ports.first}-${ports.last}`;
    return `${ports.protocol.toLowerCase()} dport ${range} jump ${peers}`;
  });
  return `goto ${objects.chain("policy", rules)}`;
}

function policyRules(objects: RuleObjects, pods: readonly RoutedPod[], snatAddresses: ReadonlySet<string>) {
  const podAddresses = new Set(pods.map(({ address }) => address));
  const matchServers = (addresses: readonly string[]): string[] => [`ip daddr ${setOf(addresses)}`];
  const matchClients = (addresses: readonly string[]): string[] => {
    const direct = addresses.filter((address) => podAddresses.has(address));
    const translated = addresses.filter((address) => snatAddresses.has(address));
    return [
      ...(direct.length > 0 ? [`meta mark ${FORWARD} ip saddr ${setOf(direct)}`] : []),
      ...translated.map((address) => `meta mark ${snatMark(address)}`),
    ];
  };
  const egress = pods.map((pod): VerdictEntry => [pod.address, policyVerdict(objects, pod.egress, matchServers)]);
  const ingress = pods.map((pod): VerdictEntry => [pod.address, policyVerdict(objects, pod.ingress, matchClients)]);
  return { egress: objects.lookUp("ip saddr", egress), ingress: objects.lookUp("ip daddr", ingress) };
}

/**
 * Drops a packet if its `podField` is a real pod's address, and its `hostField` is a host that the pod cannot reach.
 */
function faultRules(
  objects: RuleObjects,
  podField: string,
  hostField: string,
  unreachable: RouterState["unreachable"],
): string[] {
  const entries = [...(unreachable ?? [])].map(
    ([address, hosts]): VerdictEntry => [
      address,
      `jump ${objects.chain("fault", objects.lookUpAddress(hostField, hosts, "drop"))}`,
    ],
  );
  return objects.lookUp(podField, entries);
}

/** Plans the ruleset for a state. If the kernel cannot forward, the rules only decide which addresses answer a ping. */
export function planRules(
  { pods, frontends, hosts: hostAddresses, unreachable }: RouterState,
  forwards: boolean,
): Ruleset {
  const objects = new RuleObjects();
  const dropped = faultRules(objects, "ip saddr", "ip daddr", unreachable);
  const hosts = [...dropped, ...objects.lookUpAddress("ip daddr", hostAddresses, "accept")];
  if (!forwards) return { objects: objects.byName, roots: { hosts } };

  const addresses = pods.map(({ address }) => address);
  const whollyReal = pods.filter(({ realPorts }) => !realPorts).map(({ address }) => address);
  const udpFrontends = frontends.filter(({ protocol }) => protocol === "UDP");
  const snatAddresses = new Set(frontends.flatMap(({ routes }) => routes.flatMap(({ as }) => as ?? [])));
  const snatRules = [...snatAddresses].map((address) => `meta mark ${snatMark(address)} snat to ${address}`);
  const toItself = (verdict: string): string[] =>
    objects.lookUp(
      "ip saddr . ip daddr",
      addresses.map((address) => [`${address} . ${address}`, verdict]),
    );
  const { egress, ingress } = policyRules(objects, pods, snatAddresses);
  const roots: Required<Ruleset["roots"]> = {
    hosts,
    faults: [
      ...dropped,
      // If a node was dialled, the packets pass through it. So both the client and the endpoint must reach that node.
      ...faultRules(objects, "ct original ip saddr", "ct original ip daddr", unreachable),
      ...faultRules(objects, "ct reply ip saddr", "ct original ip daddr", unreachable),
    ],
    tracked_to: [
      ...objects.lookUpPort(udpFrontends, (frontend) => `goto ${zoneChain(objects, frontend)}`),
      ...objects.lookUpAddress("ip daddr", addresses, "accept"),
    ],
    tracked_from: objects.lookUpAddress("ip saddr", addresses, "accept"),
    frontends: objects.lookUpPort(frontends, (frontend) => `goto ${frontendChain(objects, frontend)}`),
    destinations: [
      ...objects.lookUpAddress("ip daddr", whollyReal, "goto carry"),
      ...objects.lookUpPort(
        pods.flatMap(({ realPorts = [] }) => realPorts),
        () => "goto carry",
      ),
    ],
    egress: [...toItself("accept"), ...egress],
    ingress: [...toItself("accept"), ...ingress],
    sources: [`jump ${objects.chain("nodes", snatRules)}`, ...toItself("goto hairpin")],
  };
  return { objects: objects.byName, roots };
}

/** Returns the steps from one ruleset to another. A step must not be split between transactions. */
export function planUpdate(old: Ruleset, next: Ruleset): string[] {
  const onlyIn = (ruleset: Ruleset, other: Ruleset): RuleObject[] =>
    [...ruleset.objects].filter(([name]) => !other.objects.has(name)).map(([, object]) => object);
  const switchRoots = ROOT_CHAINS.filter((name) => old.roots[name]?.join() !== next.roots[name]?.join()).flatMap(
    (name) => [
      `flush chain ${TABLE} ${name}`,
      ...(next.roots[name] ?? []).map((rule) => `add rule ${TABLE} ${name} ${rule}`),
    ],
  );
  if (switchRoots.length === 0) return [];
  const removals = onlyIn(old, next).map(({ remove }) => remove);
  return [...onlyIn(next, old).flatMap(({ create }) => create), switchRoots.join("\n"), ...removals.reverse()];
}

/** Joins steps into scripts that are each small enough for one transaction. */
export function toBatches(steps: readonly string[]): string[] {
  const batches: string[] = [];
  for (const step of steps) {
    const last = batches.length - 1;
    if (last >= 0 && batches[last].length + step.length < MAX_BATCH_LENGTH) batches[last] += `${step}\n`;
    else batches.push(`${step}\n`);
  }
  return batches;
}
