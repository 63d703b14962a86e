import { SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { parseDuration } from "../../lib/command-line/numbers.js";
import { CommandError, type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { NameResolutionError } from "../../lib/dns/failures.js";
import { getAddressInfo } from "../../lib/dns/resolver.js";

/**
 * Ping is simulated by a TCP connection to this port, on which no program listens. A refusal shows that the host
 * exists.
 */
const NO_PORT = 0;
const ICMP_HEADER_BYTES = 8;
/** The reported round-trip time, in milliseconds. */
const ROUND_TRIP_MS = "0.050";

async function isReachable(process: Process, address: string): Promise<boolean> {
  try {
    const connection = await process.until(process.machine.network.connect(address, NO_PORT));
    connection.destroy();
    return true;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    return error.code === "ECONNREFUSED";
  }
}

/** Pings an address until the count (`-c`) or the deadline (`-w`) is reached, or SIGINT arrives. */
class PingSession {
  private sent = 0;
  private received = 0;
  private isInterrupted = false;
  private readonly interruption: Promise<void>;
  private readonly dataBytes: number;
  private readonly intervalMs: number;
  private readonly deadline: number;

  constructor(
    private readonly process: Process,
    private readonly options: CommandOptions,
  ) {
    this.dataBytes = Number(options.value("s") ?? 56);
    this.intervalMs = parseDuration(options.value("i") ?? "1");
    this.deadline = process.now() + parseDuration(options.value("w") ?? "infinity");
    this.interruption = new Promise((resolve) => {
      process.on("INT", () => {
        this.isInterrupted = true;
        resolve();
      });
    });
  }

  async run(host: string, address: string): Promise<number> {
    const { process, options } = this;
    const count = Number(options.value("c") ?? Number.POSITIVE_INFINITY);
    await process.stdout.write(`PING ${host} (${address}): ${this.dataBytes} data bytes\n`);
    process.checkpoint?.onConnect();
    while (this.sent < count && this.mayContinue()) {
      if (this.sent > 0) await this.sleep(this.intervalMs);
      if (this.mayContinue()) await this.sendPacket(address);
    }

    // Like the real ping, wait for a late reply before reporting packet loss.
    if (this.received < this.sent && !this.isInterrupted) {
      const replyTimeoutMs = parseDuration(options.value("W") ?? "10");
      const remainingMs = Math.max(0, this.deadline - process.now());
      await this.sleep(Math.min(replyTimeoutMs, remainingMs));
    }

    await process.stdout.write(this.formatStatistics(host));
    return this.received > 0 ? 0 : 1;
  }

  private mayContinue(): boolean {
    return !this.isInterrupted && this.process.now() < this.deadline;
  }

  private sleep(ms: number): Promise<void> {
    return Promise.race([this.process.sleep(ms), this.interruption]);
  }

  private async sendPacket(address: string): Promise<void> {
    const { process, options } = this;
    const sequence = this.sent;
    this.sent++;
    if (!(await isReachable(process, address))) return;
    const size = this.dataBytes + ICMP_HEADER_BYTES;
    if (!options.has("q"))
      await process.stdout.write(`${size} bytes from ${address}: seq=${sequence} ttl=64 time=${ROUND_TRIP_MS} ms\n`);
    this.received++;
  }

  private formatStatistics(host: string): string {
    const { sent, received } = this;
    const lossPercent = sent === 0 ? 0 : Math.floor((100 * (sent - received)) / sent);
    const roundTripLine =
      received > 0 ? `round-trip min/avg/max = ${ROUND_TRIP_MS}/${ROUND_TRIP_MS}/${ROUND_TRIP_MS} ms\n` : "";
    return `\n--- ${host} ping statistics ---\n${sent} packets transmitted, ${received} packets received, ${lossPercent}% packet loss\n${roundTripLine}`;
  }
}

export const ping: Program = async (process) => {
  const options = readOptions(process.args, "c:w:W:i:s:qn4t:I:A");
  const [host] = options.operands;
  if (host === undefined) throw new UsageError("usage: ping [OPTIONS] HOST");
  const found = await getAddressInfo(process, host);
  if (!(found instanceof NameResolutionError)) return new PingSession(process, options).run(host, found[0]);
  if (!isGnu(process.files)) throw new CommandError(`bad address '${host}'`);
  // Debian's ping is that of iputils.
  await process.stderr.write(`ping: ${host}: ${found.reason}\n`);
  return 2;
};
