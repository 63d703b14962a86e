/** The partitions and the silent addresses of one cluster. They last as long as its kubelets run. */
import type { PathFaults } from "../../containers/contract/index.js";
import { dropsPackets, type Partition, type Party } from "./partitions.js";

/** Stands for the API server as a client, because it shares its address with the clients on the host. */
export const API_SERVER = "kube-apiserver";

export class NetworkFaults implements PathFaults {
  /** Finds the owner of an address. The kubelet sets it when it starts. */
  locate: (address: string) => Party = () => ({});
  private partitions: readonly Partition[] = [];
  /** The powered-off node of each address. */
  private readonly silent = new Map<string, string>();
  private readonly poweredOffNodes = new Set<string>();
  private readonly listeners = new Set<() => void>();

  constructor(private readonly apiAddress?: string) {}

  get isEmpty(): boolean {
    return this.partitions.length === 0 && this.silent.size === 0;
  }

  drops(client: string, server: string): boolean {
    if (this.isEmpty || client === server) return false;
    return dropsPackets(
      this.partitions,
      this.partyAt(client),
      this.partyAt(server === this.apiAddress ? API_SERVER : server),
    );
  }

  isPoweredOff(address: string): boolean {
    return this.silent.has(address);
  }

  isNodePoweredOff(node: string): boolean {
    return this.poweredOffNodes.has(node);
  }

  /** Whether a partition separates the node's kubelet from the API server. */
  isCutOff(node: string): boolean {
    return dropsPackets(this.partitions, { node }, { isApiServer: true });
  }

  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  has(partition: Partition): boolean {
    return this.partitions.includes(partition);
  }

  add(partition: Partition): void {
    this.partitions = [...this.partitions, partition];
    this.notify();
  }

  remove(partition: Partition): void {
    this.partitions = this.partitions.filter((other) => other !== partition);
    this.notify();
  }

  powerOff(node: string, addresses: readonly string[]): void {
    this.poweredOffNodes.add(node);
    for (const address of addresses) this.silent.set(address, node);
    this.notify();
  }

  powerOn(node: string): void {
    const { size } = this.silent;
    for (const [address, owner] of this.silent) if (owner === node) this.silent.delete(address);
    if (this.poweredOffNodes.delete(node) || this.silent.size < size) this.notify();
  }

  /** The addresses of the node's pods stay silent until they are released. */
  forgetNode(node: string): void {
    if (this.poweredOffNodes.delete(node)) this.notify();
  }

  /** Call it when an address becomes free for another pod or node. */
  release(address = ""): void {
    if (this.silent.delete(address)) this.notify();
  }

  clear(): void {
    if (this.isEmpty && this.poweredOffNodes.size === 0) return;
    this.poweredOffNodes.clear();
    this.partitions = [];
    this.silent.clear();
    this.notify();
  }

  private partyAt(address: string): Party {
    if (address === API_SERVER) return { isApiServer: true };
    return this.silent.has(address) ? { isPoweredOff: true } : this.locate(address);
  }

  private notify(): void {
    for (const listener of this.listeners) listener();
  }
}
