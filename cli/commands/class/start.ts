/** Implements `mockube class`. Loaded on demand, to keep other commands fast. */

import path from "node:path";
import { releaseMemoryWhenIdle } from "../../../cluster/gc-tuning.js";
import type { ClusterOptions } from "../../../cluster/index.js";
import { readUserFile } from "../../../cluster/manifests/text-file.js";
import { describeError, UserError } from "../../../host/user-error.js";
import { externalAddresses, isLocal, resolveClassAddress } from "../../../labs/class/address.js";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import { formatLinksTable, type Handouts, writeHandouts } from "../../../labs/class/handouts.js";
import { assertClassFits } from "../../../labs/class/limits.js";
import { decodeList } from "../../../labs/class/list/encoding.js";
import { readClassList } from "../../../labs/class/list/index.js";
import { numberedNames } from "../../../labs/class/names.js";
import { adoptAcceptedConnections } from "../../../server/error-boundary.js";
import { requirePosixShell } from "../../../testing/process/posix-shell.js";
import { dim, print, printStderr, warn } from "../../output/print.js";
import { createSpinner } from "../../output/spinner.js";
import { untilSignal } from "../../process/signals.js";
import { printClusterBug } from "../lab/bugs.js";
import { createLocalSandboxFactory } from "../lab/sandbox.js";
import { createSetupWarnings } from "./setup-warnings.js";

export interface ClassFlags {
  readonly learners?: number;
  readonly names?: readonly string[];
  readonly namesFile?: string;
  readonly namesColumn?: readonly string[];
  readonly idColumn?: string;
  readonly lab?: string;
  readonly labs?: readonly string[];
  readonly again?: boolean;
  readonly withhold?: boolean;
  readonly host: string;
  readonly publicUrl?: URL;
  readonly port?: number;
  readonly diskLimit?: number;
  readonly state: string;
  readonly language: string;
  readonly isLanguageSet: boolean;
  readonly pace: NonNullable<ClusterOptions["pace"]>;
}

const INTERRUPTED_EXIT_CODE = 130;

type ListedLearners = Pick<Parameters<typeof openClass>[0], "names" | "nameCells" | "studentIds">;

async function readNamesFile(file: string, { namesColumn, idColumn }: ClassFlags): Promise<ListedLearners> {
  const text = decodeList(await readUserFile(file), file);
  const list = readClassList(text, file, namesColumn, idColumn);
  const { names, nameCells, studentIds, headings, idHeading, skippedRows } = list;
  assertClassFits(names.length);

  const details: string[] = [];
  if (headings.length > 0) details.push(`column ${headings.join(" + ")}`);
  if (idHeading) details.push(`student numbers in column ${idHeading}`);
  const source = details.length > 0 ? `${file} (${details.join(", ")})` : file;
  printStderr(`Read ${names.length} ${names.length === 1 ? "name" : "names"} from ${source}: ${names.join("; ")}`);
  warn(...skippedRows.map((row) => `skipped the row "${row}" of ${file}, which does not look like a learner's name`));
  return { names, nameCells, studentIds };
}

async function resolveNames(flags: ClassFlags): Promise<ListedLearners> {
  const { learners, names, namesFile, namesColumn, idColumn } = flags;
  if (namesFile !== undefined) return readNamesFile(namesFile, flags);
  if (idColumn !== undefined) throw new UserError("--id-column requires --names-file");
  if (namesColumn !== undefined) throw new UserError("--names-column requires --names-file");
  if (names) assertClassFits(names.length);
  return { names: names ?? (learners === undefined ? undefined : numberedNames(learners)) };
}

const warnOfDiskLimit = (name: string, limit: number): void =>
  warn(
    `the pods of ${name} were refused a write at the limit of ${Math.round(limit / 2 ** 20)} MiB. The learner can delete files, or you can restart with a higher --disk-limit`,
  );

export async function startClass(flags: ClassFlags): Promise<void> {
  requirePosixShell("mockube class");
  const signalled = untilSignal();
  let isStarting = true;
  // On a signal during startup, exit without a graceful shutdown. No learner is working yet, and the next start repairs
  // half-started clusters.
  void signalled.then(() => {
    if (isStarting) process.exit(INTERRUPTED_EXIT_CODE);
  });

  const folder = path.resolve(flags.state);
  const address = resolveClassAddress(flags.host);
  const { lab, labs, again, withhold, port, language, isLanguageSet, pace, publicUrl } = flags;
  const listed = await resolveNames(flags);

  const progress = await createSpinner();
  const onProgress = (ready: number, total: number): void =>
    progress.step(`Starting: ${ready} of ${total} clusters are ready`);
  // This is a string with the reason if no sandbox is available.
  const openSandbox = await createLocalSandboxFactory();
  const setupWarnings = createSetupWarnings();
  adoptAcceptedConnections();
  const labClass = await openClass({
    ...listed,
    ...{ folder, address, publicUrl, lab, labs, again, withhold, port, language, isLanguageSet, pace, onProgress },
    ...(typeof openSandbox === "string" ? { sandboxProblem: openSandbox } : { openSandbox }),
    diskLimit: flags.diskLimit,
    onDiskLimit: warnOfDiskLimit,
    onBug: printClusterBug,
    onSetupWarning: setupWarnings.add,
    onSetupProgress: setupWarnings.trackProgress,
  })
    .finally(() => progress.fail())
    .catch((error: unknown) => {
      setupWarnings.startPrinting();
      throw error;
    });
  isStarting = false;

  try {
    const handouts = await writeHandouts(folder, labClass);
    const seconds = process.uptime().toFixed(1);
    print(...formatLinksTable(labClass.learners), "", ...formatSummary(labClass, handouts, seconds));
    warn(...labClass.problems.flat());
    for (const { name, error } of labClass.failed)
      warn(`the cluster of ${name} did not start: ${describeError(error)}`);
    if (typeof openSandbox === "string")
      warn(`the web UI has no terminal, so learners need kubectl on their own machines: ${openSandbox}`);
    if (isLocal(address) && publicUrl)
      warn(`the kubeconfigs work only on this machine. If learners use their own kubectl, add ${suggestHostFlags()}`);
    else if (isLocal(address)) warn(`only this machine can open these links. To share them, use ${suggestHostFlags()}`);
    setupWarnings.startPrinting();

    releaseMemoryWhenIdle();
    await signalled;
    printStderr("", "Stopping");
  } finally {
    await labClass.stop();
  }
}

const suggestHostFlags = (): string =>
  externalAddresses()
    .map((address) => `--host ${address}`)
    .join(" or ") || "--host ADDRESS";

function formatSummary(
  { lab, url, directUrl, boardLink, learners }: LabClass,
  { links, kubeconfigs }: Handouts,
  seconds: string,
): readonly string[] {
  const line = (name: string, value: string): string => `  ${dim(name.padEnd(13))}${value}`;
  const ports = learners.map(({ port }) => port).sort((a, b) => a - b);
  return [
    `mockube is ready (${learners.length} ${learners.length === 1 ? "learner" : "learners"}, ${seconds} s)`,
    line("board", boardLink),
    line("", "keep it private: it opens every learner's web UI"),
    line("address", `${url} (learners enter their code here)`),
    ...(url === directUrl ? [] : [line("proxy to", directUrl)]),
    line("lab", lab.name),
    line("links", links),
    line("kubeconfigs", kubeconfigs),
    line("kubectl", ports.length === 1 ? `port ${ports[0]}` : `ports ${ports[0]} to ${ports.at(-1)}`),
  ];
}
