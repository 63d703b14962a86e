/** The network namespace of a simulated node, which its real `hostNetwork` pods share. It is linked to the router like a pod. */

import { createLimiter } from "../../../client/helpers/limiter.js";
import { createShutdownStack, type ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import type { Frontend } from "../../../kubelet/kube-proxy/index.js";
import { runCommand } from "../../common/commands.js";
import { startNamespaceHolder } from "../../common/holder.js";
import { toEnterArguments } from "../../common/namespace-files.js";
import type { ImageMachine } from "../context.js";
import type { NetworkedPod, NetworkOwner, PodAttachment } from "./attachment.js";
import { planNodeRules } from "./node-ports.js";

/** kube-proxy also sets route_localnet, so that node ports work on loopback. */
const HOLD_NETWORK = "echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet; echo $$; read -r _";

export interface NodeLink {
  readonly attachment: PodAttachment;
  /** Resolves when the namespace's holder has exited. */
  readonly ended: Promise<void>;
}

type AttachOwner = (owner: NetworkOwner, cleanup: ShutdownStack) => Promise<PodAttachment>;

export class NodeNamespace {
  private readonly members = new Set<NetworkedPod>();
  private readonly cleanup = createShutdownStack();
  private readonly inOrder = createLimiter();
  private readonly opening: Promise<NodeLink>;
  private attachment: PodAttachment | undefined;
  private rules = "";
  private hasEnded = false;

  constructor(
    private readonly machine: ImageMachine,
    private readonly address: string,
    attach: AttachOwner,
  ) {
    this.opening = this.open(attach);
  }

  /** False once the namespace has ended or has been unplugged. The next pod then needs a new namespace. */
  get isUsable(): boolean {
    return !this.hasEnded && !this.attachment?.isUnplugged;
  }

  /** Adds a pod. The namespace ends with the `cleanup` of its last pod. */
  join(member: NetworkedPod, cleanup: ShutdownStack): Promise<NodeLink> {
    this.members.add(member);
    cleanup.add(async () => {
      this.members.delete(member);
      if (this.members.size > 0) return;
      this.hasEnded = true;
      await this.cleanup.unwind();
    });
    return this.opening;
  }

  private async open(attach: AttachOwner): Promise<NodeLink> {
    const { host, userNamespace } = this.machine;
    const { nsenter, unshare } = host.tools;
    const command = [nsenter, ...toEnterArguments(userNamespace), unshare, "--net"];
    const holder = await startNamespaceHolder([...command, "sh", "-c", HOLD_NETWORK], host);
    this.cleanup.add(() => holder.close());
    void holder.ended.then(() => (this.hasEnded = true));

    const holderPid = Number(holder.firstOutputLine);
    const { address, members } = this;
    const setNodePorts = (ports: readonly Frontend[]) => this.inOrder(() => this.writeRules(holderPid, ports));
    this.attachment = await attach({ address, holderPid, members, setNodePorts }, this.cleanup);
    return { attachment: this.attachment, ended: holder.ended };
  }

  /** After a failure, the next change in the cluster tries again. */
  private async writeRules(holderPid: number, ports: readonly Frontend[]): Promise<void> {
    const { host, warn } = this.machine;
    const input = planNodeRules(this.address, ports);
    if (input === this.rules || this.hasEnded) return;
    try {
      const enter = [host.tools.nsenter, `--target=${holderPid}`, "--user", "--net"];
      await runCommand([...enter, host.tools.nft, "-f", "-"], { log: host.log, input });
      this.rules = input;
    } catch (error) {
      if (!this.hasEnded)
        warn(`hostNetwork pods may not reach their own node's node ports and host ports: ${(error as Error).message}`);
    }
  }
}
