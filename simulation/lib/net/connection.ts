/** Connections from programs to ports of pods. */
import type { Duplex } from "node:stream";
import type { NetworkAttempt } from "../../../containers/contract/index.js";
import { SystemError } from "../../errors.js";
import { connectProcess } from "../../kernel/connect.js";
import { ConnectError } from "../../kernel/network/connect-error.js";
import type { Process, ProgramInput, ProgramOutput } from "../../kernel/program.js";
import { toByteSink, toByteSource } from "../../kernel/streams/node-streams.js";
import { requireAddresses, resolvedNameOf } from "../dns/resolver.js";
import { toProgramInput, toProgramOutput } from "../io/streams.js";

export { NameResolutionError } from "../dns/failures.js";

export interface ClientConnection {
  readonly address: string;
  readonly input: ProgramInput;
  readonly output: ProgramOutput;
  readonly stream: Duplex;
  /** Half-closes the connection. */
  end(): void;
}

/** No address of the host accepts the connection. */
export class HostUnreachableError extends Error {
  constructor(
    readonly address: string,
    cause: SystemError,
  ) {
    super(cause.message, { cause });
  }
}
/** An operation has timed out. */
export class OperationTimeoutError extends Error {}

/** Returns the result of `work`, or throws OperationTimeoutError. */
export async function withTimeout<T>(process: Process, ms: number | undefined, work: Promise<T>): Promise<T> {
  if (ms === undefined) return work;
  const timeout = process.sleep(ms).then(() => {
    throw new OperationTimeoutError();
  });
  return Promise.race([work, timeout]);
}

export function wrapConnection(process: Process, stream: Duplex, address: string): ClientConnection {
  // Avoid an unhandled error event. The program sees the failure when it next reads or writes.
  stream.on("error", () => {});
  return {
    address,
    stream,
    input: toProgramInput(process, toByteSource(stream)),
    output: toProgramOutput(process, toByteSink(stream), "ECONNRESET"),
    end: () => void stream.end(),
  };
}

/** How long Linux waits for an answer to a connection attempt. Source: tcp_syn_retries in the kernel's ip-sysctl. */
const CONNECT_TIMEOUT_MS = 131_000;
const SYN_INTERVAL_MS = 1000;

/**
 * Opens a TCP connection. If the peer does not answer, throws ETIMEDOUT at once, whereas `dial` first waits as Linux
 * would.
 */
export async function openConnection(
  process: Process,
  address: string,
  port: number,
  handshake?: NetworkAttempt["handshake"],
): Promise<Duplex> {
  try {
    const connection = await connectProcess(process, address, port);
    process.reportAttempt({ host: address, port, name: resolvedNameOf(process, address) });
    process.trace?.onConnected(connection, port);
    return connection;
  } catch (error) {
    if (error instanceof ConnectError)
      process.reportAttempt({
        host: address,
        port,
        name: resolvedNameOf(process, address),
        refusal: error.refusal,
        handshake,
      });
    if (error instanceof SystemError) process.trace?.onUnreachable(address, port);
    const advice = error instanceof SystemError && process.machine.network.explainFailure?.(address, port);
    if (advice) await process.stderr.write(advice);
    throw error;
  }
}

/**
 * Waits out a connection attempt that got no answer. If a fault was the cause, the attempt is repeated with the same
 * endpoint while it `isWanted`, and succeeds after the repair. Otherwise, this throws `failure`.
 */
export async function awaitHandshake(
  process: Process,
  failure: unknown,
  timeoutMs: number,
  isWanted = () => true,
): Promise<Duplex> {
  const deadline = process.now() + timeoutMs;
  let error = failure;
  while (error instanceof ConnectError && error.refusal.reason === "fault") {
    const { address, port } = error.refusal.endpoint;
    await process.sleep(Math.min(SYN_INTERVAL_MS, deadline - process.now()));
    if (process.now() >= deadline || !isWanted()) throw error;
    try {
      return await openConnection(process, address, port);
    } catch (next) {
      error = next;
    }
  }
  if (error instanceof SystemError && error.code === "ETIMEDOUT") await process.sleep(deadline - process.now());
  throw error;
}

/** Opens a TCP connection. Throws SystemError ECONNREFUSED, EHOSTUNREACH or ETIMEDOUT. */
export async function dial(process: Process, address: string, port: number, isWanted?: () => boolean): Promise<Duplex> {
  const handshake = { isPending: true };
  try {
    return await openConnection(process, address, port, handshake);
  } catch (error) {
    return await awaitHandshake(process, error, CONNECT_TIMEOUT_MS, isWanted);
  } finally {
    handshake.isPending = false;
  }
}

/** Connects to the first address of a host that answers. Throws NameResolutionError or HostUnreachableError. */
export async function dialHost(
  process: Process,
  host: string,
  port: number,
  onAttempt = async (_address: string): Promise<void> => {},
  isWanted?: () => boolean,
): Promise<{ readonly stream: Duplex; readonly address: string }> {
  const hostWithoutBrackets = host.replace(/^\[(.*)\]$/, "$1");
  const addresses = await requireAddresses(process, hostWithoutBrackets);

  let lastError: HostUnreachableError | undefined;
  for (const address of addresses) {
    try {
      await onAttempt(address);
      return { stream: await dial(process, address, port, isWanted), address };
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      lastError = new HostUnreachableError(address, error);
    }
  }
  throw lastError;
}

/** Like `dialHost`, but returns program streams. */
export async function connect(...dialArgs: Parameters<typeof dialHost>): Promise<ClientConnection> {
  const { stream, address } = await dialHost(...dialArgs);
  const [process] = dialArgs;
  return wrapConnection(process, stream, address);
}
