import { SystemError } from "../../errors.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { printError } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions, refuse, UsageError } from "../../lib/command-line/options.js";
import { join } from "./copying.js";

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const MAX_ATTEMPTS = 100;
const GNU_MIN_XS = 3;
const BUSYBOX_MIN_XS = 6;

/** Returns the template with its folder, such as `/tmp/tmp.XXXXXX`. */
function resolveTemplate({ files, env }: Process, options: CommandOptions): string {
  const [template] = options.operands;
  const folder = options.value("p") ?? (env.get("TMPDIR") || "/tmp");
  if (template === undefined) return join(folder, `tmp.${"X".repeat(isGnu(files) ? 10 : 6)}`);
  if (template.startsWith("/") && (options.has("p") || options.has("t"))) refuse("an absolute template in a folder");
  return options.has("p") || options.has("t") ? join(folder, template) : template;
}

function createEntry({ files }: Process, path: string, options: CommandOptions): void {
  if (options.has("d")) files.makeFolder(path, 0o700);
  else files.open(path, { write: true, create: true, exclusive: true, mode: 0o600 }).close();
}

/** Tries random names until one can be created, and prints it. Returns the last error if no attempt succeeds. */
async function createAndPrint(
  process: Process,
  options: CommandOptions,
  randomPath: () => string,
): Promise<SystemError | undefined> {
  const isDryRun = options.has("u");
  let lastError = new SystemError("EINVAL");
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    const path = randomPath();
    try {
      // A dry run only looks for an unused name.
      if (isDryRun && process.files.kind(path)) continue;
      if (!isDryRun) createEntry(process, path, options);
      await process.stdout.write(`${path}\n`);
      return undefined;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      lastError = error;
      if (error.code !== "EEXIST") break;
    }
  }
  return lastError;
}

export const mktemp: Program = async (process) => {
  // Without a value, `--tmpdir` means the default folder.
  const args = process.args.map((word) => (word === "--tmpdir" ? "-t" : word));
  const options = readOptions(args, "d,directory q,quiet u,dry-run p,tmpdir: t");
  if (options.has("p") && options.has("t") && process.env.get("TMPDIR")) refuse("-p with -t and TMPDIR");
  const pathTemplate = resolveTemplate(process, options);
  const [, prefix, trailingXs = ""] = /^(.*?)(X*)$/s.exec(pathTemplate) ?? [];
  const withGnu = isGnu(process.files);
  const hasEnoughXs = trailingXs.length >= (withGnu ? GNU_MIN_XS : BUSYBOX_MIN_XS);
  if (withGnu && !hasEnoughXs) throw new UsageError(`too few X's in template '${options.operands[0]}'`);

  const randomPath = (): string =>
    prefix + Array.from(trailingXs, () => LETTERS[process.random.below(LETTERS.length)]).join("");
  const error = hasEnoughXs ? await createAndPrint(process, options, randomPath) : new SystemError("EINVAL");
  if (!error) return 0;

  const kind = options.has("d") ? "directory" : "file";
  const subject = withGnu ? `failed to create ${kind} via template '${pathTemplate}'` : "(null)";
  if (!options.has("q")) await printError(process, `${subject}: ${error.message}`);
  return 1;
};
