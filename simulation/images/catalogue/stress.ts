/** The two load generators of Kubernetes' lessons on resource limits. They declare their usage, and consume nothing. */
import { formatDuration, parseDuration } from "../../../api/kinds/time.js";
import { canonicalQuantity, isQuantity, quantityValue } from "../../../api/machinery/quantity.js";
import { executable, folder } from "../../files/layer.js";
import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage, warnOfIgnored } from "../../kernel/unsimulated.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { trapStopSignals } from "../../lib/process/signals.js";
import { FlagError, parseGoFlags } from "../../servers/go/flags.js";
import { writeKlog } from "../../servers/go/log.js";
import { alpineSystem } from "../base/alpine.js";
import { createProgramLayer, mergeLayers } from "../base/system.js";
import type { ImageCatalogue } from "../image.js";

const MIB = 2 ** 20;
/** The program itself needs memory, so asking for exactly the limit exceeds it. */
const OWN_BYTES = MIB;
const BYTES_PER_UNIT = { b: 1, k: 2 ** 10, m: MIB, g: 2 ** 30 };
const SECONDS_PER_UNIT = { s: 1, m: 60, h: 3600, d: 86_400, y: 31_536_000 };

const waitForever = (process: Process): Promise<never> => process.until(new Promise<never>(() => {}));

/** Only the last character is the unit, so Kubernetes' `100Mi` is an error. */
function parseAmount(text: string, units: Readonly<Record<string, number>>): number {
  const suffix = text.slice(-1);
  const factor = /\d/.test(suffix) ? 1 : units[suffix.toLowerCase()];
  if (factor === undefined) throw new FlagError(`unrecognized suffix: ${suffix}`);
  const amount = (Number.parseInt(text, 10) || 0) * factor;
  if (amount < 0 || !Number.isSafeInteger(amount)) throw new FlagError(`invalid value: ${text}`);
  return amount;
}

const LONG_NAMES = new Map(
  Object.entries({
    "-c": "--cpu",
    "-i": "--io",
    "-m": "--vm",
    "-d": "--hdd",
    "-t": "--timeout",
    "-n": "--dry-run",
    "-q": "--quiet",
    "-v": "--verbose",
  }),
);
const SWITCH = /^--(?:dry-run|quiet|verbose|vm-keep)$/;
const OPTION_WITH_AMOUNT = /^--(?:cpu|io|vm|hdd|timeout|backoff|vm-bytes|vm-stride|vm-hang|hdd-bytes)$/;
const WORKERS = ["cpu", "io", "vm", "hdd"];

/** Returns the amounts by the options' long names. A switch has the amount 1. Throws FlagError. */
function parseStressOptions(args: readonly string[]): ReadonlyMap<string, number> {
  const options = new Map<string, number>();
  for (let i = 1; i < args.length; i++) {
    const name = LONG_NAMES.get(args[i]) ?? args[i];
    if (/^(?:--help|--version|-\?)$/.test(name)) throw new FlagError(notSimulatedMessage(`option ${name}`));
    if (!SWITCH.test(name) && !OPTION_WITH_AMOUNT.test(name)) throw new FlagError(`unrecognized option: ${name}`);
    const text = SWITCH.test(name) ? "1" : args[++i];
    if (text === undefined) throw new FlagError(`missing argument to option '${name}'`);
    const amount = parseAmount(text, name === "--timeout" ? SECONDS_PER_UNIT : BYTES_PER_UNIT);
    if (amount === 0 && !["--vm-hang", "--backoff"].includes(name))
      throw new FlagError(`invalid value of ${name}: ${text}`);
    options.set(name.slice(2), amount);
  }
  return options;
}

/** Debian's `stress`. An error ends it with exit code 1. */
const stress: Program = async (process) => {
  const options = parseStressOptions(process.args);
  const count = (name: string): number => options.get(name) ?? 0;
  const inform = async (text: string): Promise<void> => {
    if (!options.has("quiet")) await process.stdout.write(`stress: info: [${process.pid}] ${text}\n`);
  };
  if (!WORKERS.some(count)) return writeAndReturn(process.stdout, "Usage: stress [OPTION [ARG]] ...\n");

  await inform(`dispatching hogs: ${WORKERS.map((name) => `${count(name)} ${name}`).join(", ")}`);
  await warnOfIgnored(
    process,
    ["io", "hdd", "verbose"].filter(count).map((name) => `--${name}`),
  );
  const seconds = options.has("dry-run") ? 0 : options.get("timeout");
  if (seconds !== 0) {
    process.declareUsage({
      // A memory worker writes without a pause, unless it is told to hang.
      cpus: count("cpu") + (options.has("vm-hang") ? 0 : count("vm")),
      memoryBytes: OWN_BYTES + count("vm") * (options.get("vm-bytes") ?? 256 * MIB),
    });
    await (seconds === undefined ? waitForever(process) : process.sleep(seconds * 1000));
  }
  await inform(`successful run completed in ${seconds}s`);
  return 0;
};

const GO_FLAGS = { cpus: 0, "mem-total": "0", "mem-alloc-size": "4Ki", "mem-alloc-sleep": "1ms", logtostderr: false };
/** Small chunks are combined, so that the memory grows in at most this many steps. */
const MAX_GROWTH_STEPS = 100;

function parseBytes(text: string): number {
  const bytes = isQuantity(text) ? quantityValue(text) : -1;
  if (bytes < 0 || !Number.isSafeInteger(bytes)) throw new FlagError(`cannot parse '${text}'`);
  return bytes;
}

/** github.com/vishh/stress, whose memory grows in chunks. */
async function growMemory(process: Process): Promise<void> {
  const args = process.args.slice(1).map((arg) => arg.replace(/^-(?=[a-z])/, "--"));
  const { flags } = parseGoFlags(args, GO_FLAGS);
  const sizes = [flags["mem-total"], flags["mem-alloc-size"]];
  const [totalBytes, chunkBytes] = sizes.map(parseBytes);
  const [total, chunk] = sizes.map(canonicalQuantity);
  const pauseMs = parseDuration(flags["mem-alloc-sleep"]);
  const cpus = Math.max(flags.cpus, 0);
  const log = (line: number, text: string): Promise<void> => writeKlog(process, text, "I", `main.go:${line}`);

  await log(
    26,
    `Allocating "${total}" memory, in "${chunk}" chunks, with a ${formatDuration(pauseMs)} sleep between allocations`,
  );
  for (let i = 0; i < cpus; i++) await log(39, "Spawning a thread to consume CPU");
  process.declareUsage({ cpus, memoryBytes: OWN_BYTES });
  const chunkCount = chunkBytes && Math.floor(totalBytes / chunkBytes);
  const steps = Math.min(chunkCount, MAX_GROWTH_STEPS);
  for (let step = 1; step <= steps; step++) {
    process.declareUsage({ cpus, memoryBytes: OWN_BYTES + Math.round((chunkCount * step) / steps) * chunkBytes });
    await process.sleep((pauseMs * chunkCount) / steps);
  }
  await log(29, `Allocated "${total}" memory`);
}

/** Even as PID 1, a Go program ends at a stop signal. */
const goStress: Program = async (process) => {
  const waitForStopSignal = trapStopSignals(process);
  process.background(growMemory(process));
  await waitForStopSignal();
  return 2;
};

export const STRESS: ImageCatalogue = {
  "polinux/stress": () => ({
    command: ["stress"],
    layer: mergeLayers(alpineSystem("", {}, ["sh", "ash", "bash"]), createProgramLayer({ stress })),
  }),
  "vish/stress": () => ({ entrypoint: ["/stress", "-logtostderr"], layer: folder({ stress: executable(goStress) }) }),
};
