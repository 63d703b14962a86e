import { createGunzip, createGzip } from "node:zlib";
import { isWithin } from "../../../api/machinery/paths.js";
import { isYieldDue, STEPS_PER_ITEM } from "../../../api/machinery/work.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program, ProgramInput, ProgramOutput } from "../../kernel/program.js";
import { isApplet, refuseInApplet } from "../../lib/command-line/applets.js";
import { printError, printErrorAndReturn, tryOrReport } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { compileWildcard } from "../../lib/glob/wildcard.js";
import { fromBytes, readTextLines } from "../../lib/io/bytes.js";
import { inputFromChunks, openInput, openOutputFile, readChunks } from "../../lib/io/streams.js";
import { ENTRY_OVERHEAD } from "../../lib/process/memory.js";
import { type DateZone, strftime } from "../../lib/text/dates.js";
import { formatMode } from "../../lib/text/modes.js";
import { findTimeZone } from "../../lib/text/time-zones.js";
import { createArchive } from "./archive/create.js";
import { createExtractor } from "./archive/extract.js";
import type { TarMember } from "./archive/member.js";
import { ArchiveError, readArchive } from "./archive/reader.js";
import { trimTrailingSlashes } from "./copying.js";
import { streamThroughZlib, ZipError } from "./zip.js";

const OPTIONS = `
  c,create x,extract,get t,list f,file: C,directory: z,gzip,gunzip a,auto-compress v,verbose m,touch k,keep-old-files h,dereference O,to-stdout
  T,files-from: X,exclude-from: o,no-same-owner p,same-permissions,preserve-permissions --exclude: --strip-components: --no-same-permissions
  --overwrite --numeric-owner,same-owner --warning,format:
`;
const LETTERS_WITH_VALUE = "fCTX";

/** Expands old-style options, as in `tar cf FILE …`, whose values follow the bundled letters in order. */
function expandOldStyleOptions(args: readonly string[]): readonly string[] {
  const [name, first = "", ...rest] = args;
  if (first === "" || first.startsWith("-")) return args;
  const expandedOptions = [...first].flatMap((letter) => {
    const value = LETTERS_WITH_VALUE.includes(letter) ? rest.shift() : undefined;
    return value === undefined ? [`-${letter}`] : [`-${letter}`, value];
  });
  return [name, ...expandedOptions, ...rest];
}

/** Formats an archive member as a line of a long listing. The kind `join` is a hard link. */
function formatMember(member: TarMember, isGnuTar: boolean, zone: DateZone): string {
  const isGnuHardLink = isGnuTar && member.kind === "join";
  const mode = formatMode({ kind: member.kind === "join" ? "file" : member.kind, mode: member.mode });
  const owner = `${member.user || member.uid}/${member.group || member.gid}`;
  const time = strftime(isGnuTar ? "%Y-%m-%d %H:%M" : "%Y-%m-%d %H:%M:%S", member.mtimeMs, zone);
  const target = member.linkTarget && ` ${isGnuHardLink ? "link to" : "->"} ${member.linkTarget}`;
  return `${isGnuHardLink ? `h${mode.slice(1)}` : mode} ${owner} ${String(member.size).padStart(9)} ${time} ${member.name}${target}`;
}

/** Returns the non-empty lines of all files passed to the option `letter` (`-T` or `-X`). */
async function readListFiles(process: Process, options: CommandOptions, letter: string): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const path of options.values(letter)) {
    for await (const line of readTextLines(process, openInput(process, path))) {
      process.allocate(line.length + ENTRY_OVERHEAD);
      if (line !== "") lines.push(line);
    }
  }
  return lines;
}

/** Yields a path, and each run of its consecutive components. */
function* partsOf(path: string): Generator<string> {
  yield path;
  const names = path.split("/").filter((name) => name !== "");
  for (let start = 0; start < names.length; start++) {
    for (let end = start + 1; end <= names.length; end++) yield names.slice(start, end).join("/");
  }
}

/** Returns a predicate for excluded paths. A pattern can match any consecutive components: `b/c` excludes `a/b/c/d`. */
async function createExcludeFilter(process: Process, patterns: readonly string[]): Promise<TarTask["isExcluded"]> {
  if (patterns.length === 0) return async () => false;
  const tests: ((path: string) => boolean)[] = [];
  for (const pattern of patterns) {
    process.allocate(pattern.length * ENTRY_OVERHEAD);
    tests.push(compileWildcard(trimTrailingSlashes(pattern)));
    if (isYieldDue(pattern.length * STEPS_PER_ITEM)) await process.turn();
  }
  return async (path) => {
    for (const part of partsOf(path)) {
      for (const test of tests) {
        if (test(part)) return true;
        if (isYieldDue()) await process.turn();
      }
    }
    return false;
  };
}

interface TarTask {
  readonly process: Process;
  readonly options: CommandOptions;
  readonly isExcluded: (path: string) => Promise<boolean>;
  /** Prints a member in verbose mode. */
  readonly onMember: (member: TarMember) => Promise<void>;
}

async function writeArchive(
  { process, options, isExcluded, onMember }: TarTask,
  archive: ProgramOutput,
  isZipped: boolean,
): Promise<number> {
  const paths = [...options.operands, ...(await readListFiles(process, options, "T"))];
  if (paths.length === 0 && !(options.has("T") && isGnu(process.files))) throw new UsageError("empty archive");
  let code = 0;
  const archiveOptions = {
    followLinks: options.has("h"),
    isExcluded,
    onMember,
    warn: (text: string) => printError(process, text),
  };
  const onError = (): void => {
    code = 1;
  };
  const chunks = createArchive(process, paths, archiveOptions, onError);
  for await (const bytes of isZipped ? streamThroughZlib(process, chunks, createGzip()) : chunks)
    await archive.write(bytes);
  if (code !== 0) await printError(process, "error exit delayed from previous errors");
  return code;
}

/** The first bytes of the formats bzip2, xz and Zstandard. */
const OTHER_COMPRESSION = /^(?:BZh\d1AY|\xfd7zXZ|\x28\xb5\x2f\xfd)/;

/** Decompresses the input if it starts with gzip's magic number, 1f 8b. */
async function gunzipIfNeeded({ process, options }: TarTask, input: ProgramInput): Promise<ProgramInput> {
  const first = await input.read();
  if (!first) return input;
  input.unread(first);
  if (OTHER_COMPRESSION.test(fromBytes(first.subarray(0, 8)))) refuse("this kind of compression");
  if (first[0] !== 0x1f || (first.length > 1 && first[1] !== 0x8b)) return input;
  if (!options.has("z") && (options.value("f") ?? "-") === "-") {
    // GNU recognizes the compression only in a file that it opens itself, and BusyBox not in a pipe.
    if (isGnu(process.files)) throw new ArchiveError("Archive is compressed. Use -z option");
    if (isApplet(process) && !process.descriptors.get(0)?.file) throw new ArchiveError("invalid tar magic");
  }
  return inputFromChunks(streamThroughZlib(process, readChunks(input), createGunzip()));
}

async function extractOrList(task: TarTask, archive: ProgramInput): Promise<number> {
  const { process, options, isExcluded, onMember } = task;
  const names = [...options.operands, ...(await readListFiles(process, options, "T"))];
  const requestedNames = names.map(trimTrailingSlashes);
  const foundNames = new Set<string>();
  const stripComponents = Number(options.value("strip-components") ?? 0);
  const isRoot = process.files.user.uid === 0;
  const { extract, finish } = createExtractor(process, {
    stripComponents,
    keepTime: !options.has("m"),
    keepOwner: !options.has("o"),
    keepMode: (options.has("p") && !isApplet(process)) || (isRoot && !options.has("no-same-permissions")),
    keepOld: options.has("k"),
    overwrite: options.has("overwrite"),
  });

  let code = 0;
  const input = await gunzipIfNeeded(task, archive);
  // GNU tar ends with the archive, unless it has to wait for gzip.
  const endsAt = isGnu(process.files) && input === archive ? "record" : "input";
  await readArchive(input, endsAt, async (member, bytes) => {
    await process.turn();
    const name = trimTrailingSlashes(member.name);
    const matchedName = requestedNames.find((prefix) => isWithin(name, prefix));
    if ((requestedNames.length > 0 && matchedName === undefined) || (await isExcluded(name))) return;
    if (matchedName !== undefined) foundNames.add(matchedName);
    await onMember(member);
    if (options.has("t")) return;
    if (options.has("O")) {
      for await (const piece of bytes) await process.stdout.write(piece);
      return;
    }
    const isExtracted = await extract(member, bytes);
    if (!isExtracted) code = 1;
  });
  finish();
  if (code !== 0 && isGnu(process.files)) await printError(process, "error exit delayed from previous errors");

  for (const name of requestedNames) {
    if (foundNames.has(name)) continue;
    await printError(process, `${name}: not found in archive`);
    code = 1;
  }
  return code;
}

/** The `tar` command. GNU tar exits with 2 for every error. */
export const tar: Program = async (process) => {
  const code = await run(process);
  return code !== 0 && isGnu(process.files) ? 2 : code;
};

/** Lists members for `-t` and `-v`. Two of these options, as in `-tv` or `-vv`, select the long format. */
function createMemberPrinter(process: Process, options: CommandOptions, output: ProgramOutput): TarTask["onMember"] {
  const zone = findTimeZone(process);
  const verbosity = options.values("v").length + (options.has("t") ? 1 : 0);
  const isGnuTar = isGnu(process.files);
  return async (member) => {
    if (verbosity > 0) await output.write(`${verbosity > 1 ? formatMember(member, isGnuTar, zone) : member.name}\n`);
  };
}

async function run(process: Process): Promise<number> {
  if (/^[a-zA-Z]*[CTX][a-zA-Z]/.test(process.args[1] ?? "")) refuseInApplet(process, "this order of letters");
  const options = readOptions(expandOldStyleOptions(process.args), OPTIONS);
  const modes = ["c", "x", "t"].filter(options.has);
  if (modes.length !== 1) throw new UsageError("must specify one of -c, -x and -t");
  const path = options.value("f") ?? "-";
  const isCreating = options.has("c");

  // List the members on stderr if stdout carries the archive or the extracted contents.
  const listingOutput = (isCreating && path === "-") || options.has("O") ? process.stderr : process.stdout;
  const task: TarTask = {
    process,
    options,
    onMember: createMemberPrinter(process, options, listingOutput),
    isExcluded: await createExcludeFilter(process, [
      ...options.values("exclude"),
      ...(await readListFiles(process, options, "X")),
    ]),
  };

  const archive = await tryOrReport<(ProgramOutput | ProgramInput) & { close(): void }>(
    process,
    `can't open '${path}'`,
    () => (isCreating ? openOutputFile(process, path) : openInput(process, path)),
  );
  if (!archive) return 1;

  const folder = options.value("C");
  const changeDirectory = (): true => {
    if (folder !== undefined) process.files.enter(folder);
    return true;
  };
  try {
    const hasChangedDirectory = await tryOrReport(process, `can't change directory to '${folder}'`, changeDirectory);
    if (!hasChangedDirectory) return 1;
    // The archive was opened for writing only with `-c`.
    if (!("write" in archive)) return await extractOrList(task, archive);
    return await writeArchive(task, archive, options.has("z") || (options.has("a") && /\.t?gz$/.test(path)));
  } catch (error) {
    if (!(error instanceof ArchiveError || error instanceof ZipError)) throw error;
    return await printErrorAndReturn(process, error.message, 1);
  } finally {
    archive.close();
  }
}
