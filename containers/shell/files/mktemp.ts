import { randomInt } from "node:crypto";
import { SystemError } from "../../errors.js";
import type { Program } from "../../program.js";
import { printError } from "../complain.js";
import { readOptions, UsageError } from "../options.js";
import { isGnu } from "../users.js";
import { join } from "./copying.js";

const LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
const MAX_ATTEMPTS = 100;

export const mktemp: Program = async (process) => {
  const options = readOptions(process.args, "d,directory q,quiet u,dry-run p,tmpdir: t");
  const { files, env } = process;
  const [template] = options.rest;
  const folder =
    options.value("p") ?? (template === undefined || options.has("t") ? (env.get("TMPDIR") ?? "/tmp") : undefined);
  const pathTemplate =
    folder === undefined ? (template ?? "") : join(folder, template ?? `tmp.${"X".repeat(isGnu(files) ? 10 : 6)}`);
  const [, prefix, trailingXs = ""] = /^(.*?)(X*)$/s.exec(pathTemplate) ?? [];
  const withGnu = isGnu(files);
  if (withGnu && trailingXs.length < 3) throw new UsageError(`too few X's in template '${template}'`);
  // If the template has too few Xs, no attempt is made and EINVAL is reported.
  const hasEnoughXs = trailingXs.length >= (withGnu ? 3 : 6);
  let lastError = new SystemError("EINVAL");
  for (let i = 0; hasEnoughXs && i < MAX_ATTEMPTS; i++) {
    const path = prefix + Array.from(trailingXs, () => LETTERS[randomInt(LETTERS.length)]).join("");
    try {
      if (options.has("u")) {
        // A dry run only looks for an unused name.
        if (files.kind(path)) continue;
      } else if (options.has("d")) files.makeFolder(path, 0o700);
      else files.open(path, { write: true, create: true, exclusive: true, mode: 0o600 }).close();
      await process.stdout.write(`${path}\n`);
      return 0;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      lastError = error;
      if (error.code !== "EEXIST") break;
    }
  }
  if (!options.has("q"))
    await printError(
      process,
      withGnu
        ? `failed to create ${options.has("d") ? "directory" : "file"} via template '${pathTemplate}': ${lastError.message}`
        : `(null): ${lastError.message}`,
    );
  return 1;
};
