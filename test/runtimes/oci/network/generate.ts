/** Generates labels, Services, NetworkPolicies and faults for a fixed set of pods, so that seeds can share their processes. */
import { seededRandom } from "../../../../cluster/randomness/random.js";
import type { Frontend } from "../../../../kubelet/kube-proxy/index.js";

export const NAMESPACES = ["east", "west"];
/** The last node has no pods, and only passes on the calls of its node ports. */
export const NODES = ["node-0", "node-1", "node-2"];
export const PODS = [0, 1, 2, 3, 4].map((index) => ({
  name: `p${index}`,
  namespace: NAMESPACES[index < 3 ? 0 : 1],
  nodeName: NODES[index % 2],
  ports: [
    { name: "web", containerPort: 80 + (index % 2), hostPort: 7000 + index },
    { name: "web-udp", containerPort: 81 - (index % 2), protocol: "UDP" },
    // Without NAT, the first datagram to an undeclared port is lost.
    { containerPort: 80 + (index % 2), protocol: "UDP" },
  ],
}));
const PROTOCOLS = ["TCP", "UDP"] as const;
const CLOSED_PORT = 82;

type Fault =
  | { readonly partition: string[]; readonly from?: string[]; readonly namespace: string }
  | { readonly powerOff: string };

export class Scenario {
  private readonly random: () => number;
  readonly targets: (Frontend & { readonly isSticky?: boolean })[] = [];
  readonly podLabels: Record<string, string>[];
  readonly namespaceLabels: Record<string, string>[];
  readonly services: ReturnType<Scenario["service"]>[];
  readonly policies: ReturnType<Scenario["policy"]>[];
  readonly faults: Fault[];

  constructor(
    seed: number,
    private readonly podAddresses: readonly string[],
    private readonly nodeAddresses: readonly string[],
  ) {
    this.random = seededRandom(seed);
    this.podLabels = PODS.map(() => this.labels());
    this.namespaceLabels = NAMESPACES.map(() => this.labels());
    this.services = [0, 1, 2].map((index) => this.service(index));
    this.policies = this.some(3, (index) => this.policy(index));
    for (const address of podAddresses) {
      this.targets.push({ address, port: this.pick([80, 81, CLOSED_PORT]), protocol: "TCP" });
      this.targets.push({ address, port: this.pick([80, 81]), protocol: "UDP" });
    }
    this.targets.push({ address: nodeAddresses[0], port: this.pick([7000, 7002, 7004]), protocol: "TCP" });
    this.targets.push({ address: this.pick(["10.244.1.250", "10.96.5.1"]), port: 99, protocol: "TCP" });
    this.faults = this.some(2, () => this.partition());
    // Even a short run has a power-off.
    if (seed % 4 === 3) this.faults.push({ powerOff: NODES[(seed + 1) % NODES.length] });
  }

  private partition(): Fault {
    const namespace = this.pick(NAMESPACES);
    const pods = PODS.filter((pod) => pod.namespace === namespace).map(({ name }) => `pod/${name}`);
    const unused = [...pods, ...NODES.map((name) => `node/${name}`)];
    const take = (): string => unused.splice(Math.floor(this.random() * unused.length), 1)[0];
    const side = (): string[] => [take(), ...this.some(1, take)];
    return { namespace, partition: side(), from: this.pick([side, side, side, () => undefined])() };
  }

  private pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.random() * choices.length)];
  }

  private some<T>(max: number, create: (index: number) => T): T[] {
    return Array.from({ length: Math.floor(this.random() * (max + 1)) }, (_, index) => create(index));
  }

  private labels() {
    return { tier: this.pick(["a", "a", "b"]) };
  }

  private selector(): object {
    return this.pick([{}, { matchLabels: this.labels() }]);
  }

  private service(index: number) {
    const protocol = this.pick(["TCP", ...PROTOCOLS] as const);
    const [clusterIP, externalIP, nodePort] = [`10.96.5.${index + 1}`, `192.0.2.${index + 1}`, 30_100 + index];
    const isSticky = this.pick([true, false, false]);
    const targetPort = this.pick([80, 81, protocol === "TCP" ? "web" : "web-udp"]);
    for (const address of [clusterIP, externalIP]) this.targets.push({ address, port: 8000, protocol, isSticky });
    for (const address of this.nodeAddresses) this.targets.push({ address, port: nodePort, protocol, isSticky });
    return {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: `s${index}`, namespace: this.pick(NAMESPACES) },
      spec: {
        type: "NodePort",
        clusterIP,
        externalIPs: [externalIP],
        selector: this.labels(),
        ports: [{ port: 8000, protocol, nodePort, targetPort }],
        sessionAffinity: isSticky ? "ClientIP" : "None",
        internalTrafficPolicy: this.pick(["Cluster", "Cluster", "Local"]),
        externalTrafficPolicy: this.pick(["Cluster", "Local"]),
        trafficDistribution: this.pick([undefined, undefined, "PreferSameNode"]),
      },
    };
  }

  private peer(): object {
    const host = `${this.pick([...this.podAddresses, ...this.nodeAddresses])}/32`;
    return this.pick([
      { podSelector: this.selector() },
      { namespaceSelector: this.selector() },
      { podSelector: this.selector(), namespaceSelector: this.selector() },
      { ipBlock: { cidr: host } },
      { ipBlock: { cidr: "0.0.0.0/0", except: [host] } },
    ]);
  }

  private port(): object {
    const ports = [{}, { port: 80 }, { port: 81, endPort: CLOSED_PORT }, { port: "web" }, { port: "web-udp" }];
    return { protocol: this.pick([...PROTOCOLS, ...PROTOCOLS, "SCTP"]), ...this.pick(ports) };
  }

  private policy(index: number) {
    const rules = (peers: string) =>
      this.some(2, () => ({ [peers]: this.some(2, () => this.peer()), ports: this.some(2, () => this.port()) }));
    return {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: `n${index}`, namespace: this.pick(NAMESPACES) },
      spec: {
        podSelector: this.selector(),
        policyTypes: this.pick([undefined, ["Ingress"], ["Egress"], ["Ingress", "Egress"]]),
        ingress: rules("from"),
        egress: rules("to"),
      },
    };
  }
}
