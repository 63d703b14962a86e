/**
 * What the simulated programs of a learner's machine can reach: the machine itself and, with `nodeNetwork: true`, the
 * simulated network of the learner's own cluster. Neither leads to the host or to another learner.
 */
import { type NodeNetwork, nodeNetworks } from "../../cluster/host-access/node-network.js";
import type { NetworkStack } from "../../containers/contract/index.js";
import { SystemError } from "../../simulation/errors.js";
import type { ProcessFiles } from "../../simulation/files/files.js";
import { isLoopback } from "../../simulation/kernel/loopback.js";
import { MAX_TCP_PORT } from "../../simulation/kernel/network/virtual-network.js";
import { isInternetHost } from "../../simulation/kernel/supervision/knowledge.js";
import { readHostsFile } from "../../simulation/lib/dns/resolver.js";
import { phrasesFor } from "../text/phrases.js";
import type { LaptopOwner } from "./owner.js";

/** The default of kube-apiserver's --service-node-port-range. */
const isNodePort = (port = 0): boolean => port >= 30_000 && port <= 32_767;
const isOwnAddress = (own: NetworkStack, address: string): boolean => isLoopback(address) || address === own.address;

const clusterNetworkOf = ({ lab, cluster }: LaptopOwner): NodeNetwork | undefined =>
  lab.nodeNetwork ? nodeNetworks.get(cluster) : undefined;

/** A machine on a node's network has that node's name. */
export const hostnameOf = ({ lab }: LaptopOwner): string => (lab.nodeNetwork ? (lab.nodes?.[0] ?? "node-0") : "laptop");

function advise(owner: LaptopOwner, host: string, phrase: "outsideCluster" | "noClusterDns"): string {
  const phrases = phrasesFor({ language: owner.language() });
  return `mockube: ${isInternetHost(host) ? phrases.noInternet : phrases[phrase]}\n`;
}

const outsideCluster = (own: NetworkStack, owner: LaptopOwner): NetworkStack => ({
  ...own,
  async connect(address, port) {
    if (!isOwnAddress(own, address)) throw new SystemError("EHOSTUNREACH");
    return own.connect(address, port);
  },
  explainFailure: (host, port) =>
    isOwnAddress(own, host) && !isNodePort(port) ? undefined : advise(owner, host, "outsideCluster"),
});

function onNode(own: NetworkStack, owner: LaptopOwner, network: NodeNetwork): NetworkStack {
  /** Undefined if the learner has deleted the node. */
  const findNodeAddress = (): string | undefined => network.addresses().get(hostnameOf(owner));
  return {
    ...own,
    async connect(address, port) {
      const node = findNodeAddress();
      const isUnixSocket = port > MAX_TCP_PORT;
      if (!node || isUnixSocket) return outsideCluster(own, owner).connect(address, port);
      if (address !== node && !isOwnAddress(own, address)) return network.connect(address, port, node);
      // The machine's own servers and port-forwards share their ports with the node.
      const [onMachine, inCluster] = isLoopback(address) ? [address, "127.0.0.1"] : [own.address, node];
      return own.connect(onMachine, port).catch(() => network.connect(inCluster, port, node));
    },
    // A node's resolver does not know Services, but a query can name the cluster's DNS server.
    findNameServer: async (address) => (isOwnAddress(own, address) ? "other" : "pod"),
    bind(port, onMessage) {
      const local = own.bind(port, onMessage);
      const node = findNodeAddress();
      if (!node) return local;
      const remote = network.bindUdp(onMessage, node);
      return {
        port: local.port,
        send(message, address, toPort) {
          const isLocal = isOwnAddress(own, address) && !isNodePort(toPort);
          return (isLocal ? local : remote).send(message, address, toPort);
        },
        close() {
          local.close();
          remote.close();
        },
      };
    },
    explainFailure: (host, port) => (port === undefined ? advise(owner, host, "noClusterDns") : undefined),
  };
}

export function connectLaptop(own: NetworkStack, owner: LaptopOwner): NetworkStack {
  const network = clusterNetworkOf(owner);
  return network ? onNode(own, owner, network) : outsideCluster(own, owner);
}

/** Adds the nodes that /etc/hosts lacks, if the machine is on their network. Throws SystemError. */
export function addNodesToHosts(files: ProcessFiles, owner: LaptopOwner): void {
  for (const [name, address] of clusterNetworkOf(owner)?.addresses() ?? []) {
    const isListed = readHostsFile(files).some((entry) => entry.includes(name));
    if (!isListed) files.write("/etc/hosts", `${address} ${name}\n`, { append: true });
  }
}
