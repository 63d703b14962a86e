/** agnhost's one-shot commands. Source: test/images/agnhost/<command>. */

import type { RandomStream } from "../../../api/machinery/random-stream.js";
import { SystemError, tryCall } from "../../errors.js";
import { NameResolutionError } from "../../lib/dns/failures.js";
import { getAddressInfo } from "../../lib/dns/resolver.js";
import { readText } from "../../lib/io/streams.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { dial, OperationTimeoutError, withTimeout } from "../../lib/net/connection.js";
import { waitForSignals } from "../../lib/process/signals.js";
import { FlagError, parseGoFlags } from "../go/flags.js";
import { readDuration } from "../go/format.js";
import { writeKlog } from "../go/log.js";
import type { AgnhostCommand } from "./servers.js";
import { exchangeByUdp } from "./udp.js";

export const pause: AgnhostCommand = async (process) => {
  const nextSignal = waitForSignals(process, "INT", "TERM");
  await process.stdout.write("Paused\nSignals registered\n");
  const isTerm = (await nextSignal()) === "TERM";
  const message = `exiting because of signal "${isTerm ? "terminated" : "interrupt"}"\n`;
  tryCall(() => process.files.write(process.env.get("TERMINATION_MESSAGE_PATH") || "/dev/termination-log", message));
  await process.stdout.write(message);
  return isTerm ? 2 : 1;
};

/** Prints the command line, including argv[0]. */
export const entrypointTester: AgnhostCommand = (process) =>
  writeAndReturn(process.stdout, `[${process.args.join(" ")}]\n`);

const METHODS = ["GET", "POST", "PUT"];
const NAMESPACES = ["kube-system", "default", "ns"];
const LETTERS = "bcdfghjklmnpqrstvwxz2456789";

/** Generates a line such as `GET /api/v1/namespaces/default/pods/x7k 404`. */
function randomRequestLine(random: RandomStream): string {
  const name = Array.from({ length: 3 + random.below(2) }, () => LETTERS[random.below(LETTERS.length)]).join("");
  const path = `/api/v1/namespaces/${NAMESPACES[random.below(NAMESPACES.length)]}/pods/${name}`;
  return `${METHODS[random.below(METHODS.length)]} ${path} ${200 + random.below(400)}`;
}

export const logsGenerator: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(
    args,
    { "log-lines-total": 0, "run-duration": "0s" },
    { t: "log-lines-total", d: "run-duration" },
  );
  const total = flags["log-lines-total"];
  const duration = readDuration(flags["run-duration"]);
  if (duration === undefined)
    throw new FlagError(
      `invalid argument "${flags["run-duration"]}" for "-d, --run-duration" flag: time: invalid duration`,
    );
  if (total <= 0 || duration <= 0) {
    await writeKlog(
      process,
      total <= 0 ? `Invalid total number of lines: ${total}` : `Invalid duration: ${flags["run-duration"]}`,
      "F",
      "logs_generator.go:65",
    );
    return 255;
  }

  const startTime = process.now();
  for (let id = 0; id < total; id++) {
    await writeKlog(process, `${id} ${randomRequestLine(process.random)}`, "I", "logs_generator.go:76");
    // Spread the lines evenly over the duration.
    await process.sleep(Math.max(0, startTime + ((id + 1) * duration) / total - process.now()));
  }
  return 0;
};

/** Creates a command that prints the values of one resolv.conf directive, separated by commas. */
const createResolvConfCommand =
  (key: string): AgnhostCommand =>
  async (process) => {
    const line = readText(process, "/etc/resolv.conf")
      .split("\n")
      .find((candidate) => candidate.startsWith(key));
    if (line === undefined) return writeAndReturn(process.stderr, "panic: Could not find DNS search list!\n", 2);
    return writeAndReturn(process.stdout, `${line.split(" ").slice(1).join(",")}\n`);
  };

export const dnsSuffix = createResolvConfCommand("search");
export const dnsServerList = createResolvConfCommand("nameserver");

export const etcHosts: AgnhostCommand = (process) =>
  writeAndReturn(process.stdout, `${readText(process, "/etc/hosts")}\n`);

/** Returns the message for a failed connection. Rethrows unexpected errors. */
function describeConnectError(error: unknown, target: string): string {
  if (error instanceof OperationTimeoutError) return "TIMEOUT";
  if (!(error instanceof SystemError)) throw error;
  if (error.code === "ECONNREFUSED") return "REFUSED";
  if (error.code === "ETIMEDOUT") return "TIMEOUT";
  return `OTHER: dial tcp ${target}: connect: ${error.message.toLowerCase()}`;
}

/** Tests whether `host:port` accepts a connection. On failure, prints a category such as DNS, REFUSED or TIMEOUT. */
export const connect: AgnhostCommand = async (process, args) => {
  const { flags, rest } = parseGoFlags(args, {
    timeout: "0s",
    protocol: "tcp",
    "udp-data": "hostname",
    "sctp-data": "hostname",
  });
  const fail = (text: string): Promise<number> => writeAndReturn(process.stderr, `${text}\n`, 1);
  if (rest.length !== 1) return fail(`Error: accepts 1 arg(s), received ${rest.length}`);

  const [target] = rest;
  // Split `host:port` or `[ipv6]:port`.
  const [, host, port] = /^(?:\[(?=.*\]))?(.*?)\]?:(\d+)$/.exec(target) ?? [];
  if (port === undefined) return fail(`UNKNOWN: address ${target}: missing port in address`);
  const found = await getAddressInfo(process, host);
  if (found instanceof NameResolutionError) return fail(`DNS: ${found.message}`);
  const [address] = found;

  const timeoutMs = readDuration(flags.timeout) || undefined;
  // Other protocols, such as SCTP, are not simulated and always time out.
  if (!["tcp", "udp", ""].includes(flags.protocol)) return fail("TIMEOUT");
  try {
    if (flags.protocol === "udp") {
      const reply = await exchangeByUdp(process, address, Number(port), `${flags["udp-data"]}\n`, timeoutMs);
      return reply ? 0 : await fail("REFUSED");
    }
    const connection = await withTimeout(process, timeoutMs, dial(process, address, Number(port)));
    connection.destroy();
    return 0;
  } catch (error) {
    return fail(describeConnectError(error, target));
  }
};
