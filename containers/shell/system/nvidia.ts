/** `nvidia-smi`, which the runtime adds to containers that have GPUs. */

import type { ContainerGPU } from "../../container.js";
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import type { Program } from "../../program.js";
import { parseTimeZone, strftime } from "../dates.js";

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

/** Returns the lines for `--query-gpu=NAMES --format=csv[,noheader][,nounits]`, or an error message. */
function formatGpuQuery(
  gpus: readonly ContainerGPU[],
  names: readonly string[],
  format: readonly string[],
): readonly string[] | string {
  const unknown = names.find((name) => !Object.hasOwn(FIELDS, name));
  if (unknown !== undefined) return unsimulatedOrUnknown(`the field ${unknown}`);
  if (!format.includes("csv")) return '"--format=" must be specified as "csv" with "--query-" option.';
  const omitsUnits = format.includes("nounits");
  const formatField = (name: string, gpu: ContainerGPU, index: number): string => {
    const value = FIELDS[name](gpu, index);
    return omitsUnits && name in UNITS ? value.replace(/ .*/, "") : value;
  };
  const rows = gpus.map((gpu, index) => names.map((name) => formatField(name, gpu, index)).join(", "));
  return format.includes("noheader") ? rows : [names.map((name) => `${name}${UNITS[name] ?? ""}`).join(", "), ...rows];
}

export const createNvidiaSmi =
  (gpus: readonly ContainerGPU[]): Program =>
  async (process) => {
    const { args, stdout, env } = process;
    const options = args.slice(1);
    const valuesOf = (option: string): readonly string[] | undefined =>
      options
        .find((arg) => arg.startsWith(`${option}=`))
        ?.slice(option.length + 1)
        .split(",");
    const query = valuesOf("--query-gpu");
    let lines: string | readonly string[];
    if (options.length === 0)
      lines = [strftime("%a %b %e %H:%M:%S %Y", process.now(), parseTimeZone(env.get("TZ"))), ...formatTable(gpus)];
    else if (options.length === 1 && (options[0] === "-L" || options[0] === "--list-gpus"))
      lines = gpus.map(({ model, uuid }, index) => `GPU ${index}: ${model} (UUID: ${uuid})`);
    else if (query) lines = formatGpuQuery(gpus, query, valuesOf("--format") ?? []);
    else lines = unsimulatedOrUnknown(`nvidia-smi ${options.join(" ")}`);
    await stdout.write(typeof lines === "string" ? `${lines}\n` : lines.map((line) => `${line}\n`).join(""));
    return typeof lines === "string" ? 2 : 0;
  };
