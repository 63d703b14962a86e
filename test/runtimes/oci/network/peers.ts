/** Real and simulated pods that behave alike. Each answers on `PORTS` with its name, the port and its client's address. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { onTestFinished, vi } from "vitest";
import type { ClusterOptions } from "../../../../cluster/index.js";
import type { NetworkStack } from "../../../../containers/contract/index.js";
import type { Frontend } from "../../../../kubelet/kube-proxy/index.js";
import * as commands from "../../../../runtimes/common/commands.js";
import { RuleUpdater } from "../../../../runtimes/oci/network/updater.js";
import type { SocketPeer } from "../../../../simulation/kernel/network/routes.js";
import type { PodProgram } from "../../../../simulation/modules/types.js";
import { pod } from "../../fixtures.js";
import { SMALL, startWithImages } from "../fixtures.js";

const PORTS = [80, 81];
/** How long a call waits if it may be dropped. A busy machine can only make it look dropped. */
export const BRIEFLY = 200;
const AGENT = fileURLToPath(new URL("agent.cjs", import.meta.url));
const ERRORS: Record<string, string> = { ECONNREFUSED: "refused", EHOSTUNREACH: "unreachable", ETIMEDOUT: "silent" };
let lastDuration = 900_000;

/** Resolves to the answer, `refused`, `unreachable` or `silent`. UDP has only the first and the last. */
type Call = (target: Frontend & { sourcePort?: number }, waitMs?: number) => Promise<string>;

export interface Peer {
  readonly address: string;
  readonly call: Call;
  /** Deletes its pod. */
  remove(): Promise<void>;
}

interface PeerSpec {
  readonly namespace?: string;
  readonly nodeName?: string;
  readonly hostNetwork?: boolean;
  readonly ports?: readonly object[];
}

async function startAgent(name: string, command: readonly string[], signal: AbortSignal): Promise<Call> {
  const pid = await vi.waitFor(() => Number(execFileSync("pgrep", ["-xf", command.join(" ")])), 60_000);
  const args = [`--target=${pid}`, "--net", process.execPath, AGENT, name, ...PORTS.map(String)];
  const agent = spawn("nsenter", args, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
  onTestFinished(() => void agent.kill());
  signal.addEventListener("abort", () => agent.kill());
  await once(agent, "message");
  const calls: ((outcome: string) => void)[] = [];
  agent.on("message", ({ id, outcome }: { id: number; outcome: string }) => calls[id](outcome));
  return (target, waitMs = 30_000) =>
    new Promise((resolve) => agent.send({ id: calls.push(resolve) - 1, target, waitMs }));
}

function simulateAgent(name: string, stack: NetworkStack): Call {
  for (const port of PORTS) {
    stack.listen(port, (socket) =>
      socket.resume().end(`${name}:${port} ${(socket as unknown as SocketPeer).remoteAddress}`),
    );
    const udp = stack.bind(
      port,
      (_, from) => void udp.send(Buffer.from(`${name}:${port} ${from.address}`), from.address, from.port),
    );
  }
  return async ({ protocol, address, port }, waitMs = 30_000) => {
    if (protocol === "TCP") return stack.connect(address, port).then(text, ({ code }) => ERRORS[code]);
    return new Promise((resolve) => {
      const finish = (outcome: string): void => {
        clearTimeout(timer);
        udp.close();
        resolve(outcome);
      };
      const timer = setTimeout(finish, waitMs, "silent");
      const udp = stack.bind(0, (bytes) => finish(Buffer.from(bytes).toString()));
      void udp.send(Buffer.from("?"), address, port);
    });
  };
}

/** Makes nft fail for the scripts for which `errorFor` returns a message. */
export function breakNft(errorFor: (script: string) => string | false) {
  const { runCommand } = commands;
  const spy = vi.spyOn(commands, "runCommand").mockImplementation((argv, options) => {
    const error = options.input && errorFor(options.input);
    return error ? Promise.reject(new Error(error)) : runCommand(argv, options);
  });
  onTestFinished(() => spy.mockRestore());
  return spy;
}

export const withoutNat = () =>
  breakNft((script) => /\b(ct|nat) /.test(script) && "Error: Could not process rule: No such file or directory");

export async function startPeers(options: ClusterOptions = {}) {
  const updates = vi.spyOn(RuleUpdater.prototype, "update");
  const stacks = new Map<string, NetworkStack>();
  const notices: string[] = [];
  const peer: PodProgram = async ({ machine }, { signal }) => {
    stacks.set(machine.network.address, machine.network);
    await once(signal, "abort");
    stacks.delete(machine.network.address);
  };
  const cluster = await startWithImages({ programs: { peer }, onNotice: (notice) => notices.push(notice), ...options });
  const stackAt = (address: string) => vi.waitUntil(() => stacks.get(address), 60_000);
  return {
    cluster,
    notices,
    stackAt,
    /** Waits for the updates that the routers have begun by themselves. */
    async rulesApplied(): Promise<void> {
      await setImmediate();
      await Promise.allSettled(updates.mock.results.map(({ value }) => value));
    },
    async add(
      name: string,
      kind: "real" | "simulated",
      { namespace = "default", nodeName, hostNetwork, ports }: PeerSpec = {},
    ): Promise<Peer> {
      const command = ["sleep", String(++lastDuration)];
      const fields = kind === "real" ? { ...SMALL, command, securityContext: { runAsUser: 0 } } : { image: "peer" };
      const manifest = pod(name, { ...fields, ports }, { nodeName, hostNetwork, terminationGracePeriodSeconds: 0 });
      await cluster.apply({ ...manifest, metadata: { ...manifest.metadata, namespace } });
      const address = (await cluster.wait(`pod/${name}`, "ready", { namespace })).status?.podIP ?? "";
      const removal = new AbortController();
      return {
        address,
        async remove() {
          removal.abort();
          await cluster.delete(`pod/${name}`, { namespace });
          await cluster.wait(`pod/${name}`, "deleted", { namespace });
        },
        call:
          kind === "real"
            ? await startAgent(name, command, removal.signal)
            : simulateAgent(name, await stackAt(address)),
      };
    },
  };
}
