/**
 * A machine without power cannot close anything. So the open sessions of its pods fall silent, and end only when the node
 * returns or is removed, or when the kubelets stop.
 */
import { Duplex } from "node:stream";
import type { NetworkFaults } from "../../kubelet/faults/network.js";
import type { PodReference } from "../../server/streams/port-streams.js";
import type {
  ContainerSession,
  LogStream,
  PowerWatch,
  StreamingRuntime,
} from "../../server/transport/streaming-runtime.js";
import { silencePeer } from "../../simulation/kernel/network/stalls.js";

/** `onLoss` is called before any container of the node has ended. */
function watchPower(faults: NetworkFaults, node: string, onLoss = (): void => {}): PowerWatch {
  const lost = Promise.withResolvers<void>();
  const silenceEnded = Promise.withResolvers<void>();
  let isLost = false;
  const update = (): void => {
    if (isLost === faults.isNodePoweredOff(node)) return;
    if (isLost) {
      close();
      silenceEnded.resolve();
      return;
    }
    isLost = true;
    onLoss();
    lost.resolve();
  };
  const close = faults.onChange(update);
  update();
  return { isLost: () => isLost, lost: lost.promise, silenceEnded: silenceEnded.promise, close };
}

function silenceSession(session: ContainerSession, power: PowerWatch, node: string): ContainerSession {
  const awaitExit = async (): Promise<number> => {
    const code = await Promise.race([session.exited, power.lost]).finally(() => power.isLost() || power.close());
    if (typeof code === "number" && !power.isLost()) return code;
    await power.silenceEnded;
    throw new Error(`the connection was lost, because node ${node} was powered off`);
  };
  return {
    exited: awaitExit(),
    poweredOff: power.lost,
    refusal: session.refusal,
    resize: (size) => session.resize(size),
    disconnect: () => session.disconnect(),
  };
}

function silenceLog(log: LogStream, power: PowerWatch): LogStream {
  const ended = Promise.withResolvers<void>();
  return {
    async *[Symbol.asyncIterator]() {
      try {
        yield* log;
        if (power.isLost()) await Promise.race([power.silenceEnded, ended.promise]);
      } finally {
        power.close();
      }
    },
    end() {
      power.close();
      ended.resolve();
      log.end();
    },
  };
}

/** Accepts data and never answers. After the silence, the peer resets it, as a machine does after a reboot. */
function openSilentConnection(power: PowerWatch): Duplex {
  const connection = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
  const reset = Object.assign(new Error("read: connection reset by peer"), { code: "ECONNRESET" });
  void power.silenceEnded.then(() => connection.destroy(reset));
  return connection.on("error", () => {}).on("close", power.close);
}

export function withSilentSessions(
  runtime: StreamingRuntime,
  faults: NetworkFaults,
  nodeOf: (pod: PodReference) => string,
): StreamingRuntime {
  const silence = (session: ContainerSession, target: PodReference): ContainerSession =>
    silenceSession(session, watchPower(faults, nodeOf(target)), nodeOf(target));
  return {
    ...runtime,
    watchPower: (node) => watchPower(faults, node),
    exec: async (target, ...rest) => silence(await runtime.exec(target, ...rest), target),
    attach: async (target, streams) => silence(await runtime.attach(target, streams), target),
    async logs(target, options) {
      const log = await runtime.logs(target, options);
      // The library can still read the stored log of a node that is already off.
      const isSession = options.follow && !faults.isNodePoweredOff(nodeOf(target));
      return isSession ? silenceLog(log, watchPower(faults, nodeOf(target))) : log;
    },
    async portForward(target, port) {
      const node = nodeOf(target);
      // A new session is refused earlier, so this connection belongs to a session that is open.
      if (faults.isNodePoweredOff(node)) return openSilentConnection(watchPower(faults, node));
      const connection = await runtime.portForward(target, port);
      let release: (() => void) | undefined;
      const power = watchPower(faults, node, () => (release = silencePeer(connection)));
      void power.silenceEnded.then(() => release?.());
      return connection.on("close", power.close);
    },
  };
}
