/** `nvidia-smi`, which the runtime adds to containers that have GPUs. */

import type { ContainerGPU } from "../../../containers/contract/index.js";
import type { Process, Program } from "../../kernel/program.js";
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { strftime } from "../../lib/text/dates.js";
import { findTimeZone } from "../../lib/text/time-zones.js";

const VERSION = "570.124.06";
const BORDER = `+${"-".repeat(89)}+`;
const COLUMN_BORDER = `+${"-".repeat(41)}+${"-".repeat(24)}+${"-".repeat(22)}+`;

const formatBusId = (index: number): string => `00000000:${index.toString(16).toUpperCase().padStart(2, "0")}:00.0`;

const formatGpuRows = ({ model, memoryMiB }: ContainerGPU, index: number): string[] => [
  `| ${String(index).padStart(3)}  ${model.slice(0, 30).padEnd(30)} On  |   ${formatBusId(index)} Off |                    0 |`,
  `| N/A   30C    P0             60W /  400W | ${`0MiB / ${String(memoryMiB).padStart(6)}MiB`.padStart(22)} |      0%      Default |`,
  "|                                         |                        |             Disabled |",
  COLUMN_BORDER,
];

const formatTable = (gpus: readonly ContainerGPU[]): string[] => [
  BORDER,
  `| NVIDIA-SMI ${VERSION.padEnd(22)}Driver Version: ${VERSION.padEnd(16)}CUDA Version: 12.8     |`,
  COLUMN_BORDER.replace("+", "|"),
  "| GPU  Name                 Persistence-M | Bus-Id          Disp.A | Volatile Uncorr. ECC |",
  "| Fan  Temp   Perf          Pwr:Usage/Cap |           Memory-Usage | GPU-Util  Compute M. |",
  "|                                         |                        |               MIG M. |",
  `|${"=".repeat(41)}+${"=".repeat(24)}+${"=".repeat(22)}|`,
  ...gpus.flatMap(formatGpuRows),
  "",
  BORDER,
  `| ${"Processes:".padEnd(88)}|`,
  "|  GPU   GI   CI              PID   Type   Process name                        GPU Memory |",
  "|        ID   ID                                                               Usage      |",
  `|${"=".repeat(89)}|`,
  `|  ${"No running processes found".padEnd(87)}|`,
  BORDER,
];

/** The fields that `--query-gpu` supports. */
const FIELDS: Readonly<Record<string, (gpu: ContainerGPU, index: number) => string>> = {
  index: (_, index) => String(index),
  name: ({ model }) => model,
  gpu_name: ({ model }) => model,
  uuid: ({ uuid }) => uuid,
  gpu_uuid: ({ uuid }) => uuid,
  driver_version: () => VERSION,
  "memory.total": ({ memoryMiB }) => `${memoryMiB} MiB`,
  "memory.used": () => "0 MiB",
  "memory.free": ({ memoryMiB }) => `${memoryMiB} MiB`,
  "utilization.gpu": () => "0 %",
};
const UNITS: Readonly<Record<string, string>> = {
  "memory.total": " [MiB]",
  "memory.used": " [MiB]",
  "memory.free": " [MiB]",
  "utilization.gpu": " [%]",
};

/** The lines to print, or an error message. */
type NvidiaSmiOutput = { readonly lines: readonly string[] } | { readonly error: string };

/** Implements `--query-gpu=NAMES --format=csv[,noheader][,nounits]`. */
function formatGpuQuery(
  gpus: readonly ContainerGPU[],
  names: readonly string[],
  format: readonly string[],
): NvidiaSmiOutput {
  const unknown = names.find((name) => !Object.hasOwn(FIELDS, name));
  if (unknown !== undefined) return { error: unsimulatedOrUnknown(`the field ${unknown}`) };
  if (!format.includes("csv")) return { error: '"--format=" must be specified as "csv" with "--query-" option.' };

  const omitsUnits = format.includes("nounits");
  const formatField = (name: string, gpu: ContainerGPU, index: number): string => {
    const value = FIELDS[name](gpu, index);
    return omitsUnits && name in UNITS ? value.replace(/ .*/, "") : value;
  };
  const rows = gpus.map((gpu, index) => names.map((name) => formatField(name, gpu, index)).join(", "));
  const header = names.map((name) => `${name}${UNITS[name] ?? ""}`).join(", ");
  return { lines: format.includes("noheader") ? rows : [header, ...rows] };
}

/** Returns the values of an option of the form `--name=a,b`. */
function findListOption(options: readonly string[], name: string): readonly string[] | undefined {
  const prefix = `${name}=`;
  const option = options.find((arg) => arg.startsWith(prefix));
  return option?.slice(prefix.length).split(",");
}

function buildOutput(process: Process, gpus: readonly ContainerGPU[]): NvidiaSmiOutput {
  const options = process.args.slice(1);
  if (options.length === 0) {
    const timestamp = strftime("%a %b %e %H:%M:%S %Y", process.now(), findTimeZone(process));
    return { lines: [timestamp, ...formatTable(gpus)] };
  }
  if (options.length === 1 && (options[0] === "-L" || options[0] === "--list-gpus"))
    return { lines: gpus.map(({ model, uuid }, index) => `GPU ${index}: ${model} (UUID: ${uuid})`) };

  const fieldNames = findListOption(options, "--query-gpu");
  if (fieldNames) return formatGpuQuery(gpus, fieldNames, findListOption(options, "--format") ?? []);
  return { error: unsimulatedOrUnknown(`nvidia-smi ${options.join(" ")}`) };
}

export const createNvidiaSmi =
  (gpus: readonly ContainerGPU[]): Program =>
  async (process) => {
    const output = buildOutput(process, gpus);
    if ("error" in output) return writeAndReturn(process.stdout, `${output.error}\n`, 2);
    await process.stdout.write(output.lines.map((line) => `${line}\n`).join(""));
    return 0;
  };
