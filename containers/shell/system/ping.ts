import { SystemError } from "../../errors.js";
import type { Process, Program } from "../../program.js";
import { CommandError, readOptions, UsageError } from "../options.js";
import { resolveAddresses } from "./dns/resolver.js";
import { parseDuration } from "./sleep.js";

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

export const ping: Program = async (process) => {
  const options = readOptions(process.args, "c:w:W:i:s:qn4t:I:A");
  const [host] = options.rest;
  if (host === undefined) throw new UsageError("usage: ping [OPTIONS] HOST");
  const [address] = await resolveAddresses(process, host);
  if (address === undefined) throw new CommandError(`bad address '${host}'`);
  const count = Number(options.value("c") ?? Number.POSITIVE_INFINITY);
  const size = Number(options.value("s") ?? 56);
  const intervalMs = parseDuration(options.value("i") ?? "1");
  const deadline = process.now() + parseDuration(options.value("w") ?? "infinity");
  let sent = 0;
  let received = 0;
  let isStopped = false;
  let stop = (): void => {};
  const stopped = new Promise<void>((resolve) => {
    stop = resolve;
  });
  process.on("INT", () => {
    isStopped = true;
    stop();
  });
  await process.stdout.write(`PING ${host} (${address}): ${size} data bytes\n`);
  while (sent < count && !isStopped && process.now() < deadline) {
    if (sent > 0) await Promise.race([process.sleep(intervalMs), stopped]);
    if (isStopped || process.now() >= deadline) break;
    sent++;
    if (!(await isReachable(process, address))) continue;
    if (!options.has("q"))
      await process.stdout.write(
        `${size + ICMP_HEADER_BYTES} bytes from ${address}: seq=${received} ttl=64 time=${ROUND_TRIP_MS} ms\n`,
      );
    received++;
  }
  // Like the real ping, wait for a late reply before reporting packet loss.
  if (received < sent && !isStopped)
    await Promise.race([
      process.sleep(Math.min(parseDuration(options.value("W") ?? "10"), Math.max(0, deadline - process.now()))),
      stopped,
    ]);
  const lossPercent = sent === 0 ? 0 : Math.floor((100 * (sent - received)) / sent);
  const roundTripLine =
    received > 0 ? `round-trip min/avg/max = ${ROUND_TRIP_MS}/${ROUND_TRIP_MS}/${ROUND_TRIP_MS} ms\n` : "";
  await process.stdout.write(
    `\n--- ${host} ping statistics ---\n${sent} packets transmitted, ${received} packets received, ${lossPercent}% packet loss\n${roundTripLine}`,
  );
  return received > 0 ? 0 : 1;
};
