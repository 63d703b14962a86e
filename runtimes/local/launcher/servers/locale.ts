/** Provides the locale en_US.utf8, which decides how the Debian image of PostgreSQL sorts. Many machines lack it. */

import { existsSync, mkdirSync, renameSync, statSync } from "node:fs";
import path from "node:path";
import { copyTree } from "../../../../host/files/copy-tree.js";
import { homeFolder } from "../../../../host/local-machine.js";
import { createTemporaryFolder, processTempFolder, removeTemporaryFolder } from "../../../../host/temporary/index.js";
import { runCommand } from "../../../common/commands.js";
import type { PlannedMount } from "../../../common/description.js";
import { findProgram, TOOL_PATH } from "../../../common/tools.js";
import type { LocalStart } from "../description.js";

export const ENGLISH_LOCALE = "en_US.utf8";
const BYTE_ORDER_LOCALE = "C.UTF-8";
/** Unlike with LOCPATH, `locale -a` lists a locale here, and initdb creates its collations from that list. */
const LOCALES_FOLDER = "/usr/lib/locale";

export type LocaleSource =
  | { readonly kind: "installed" }
  | { readonly kind: "generated"; readonly folder: string }
  | { readonly kind: "missing" };

function cacheFolder(): string {
  const { XDG_CACHE_HOME = "" } = process.env;
  return path.join(path.isAbsolute(XDG_CACHE_HOME) ? XDG_CACHE_HOME : path.join(homeFolder(), ".cache"), "mockube");
}

/** The folder appears whole or not at all, even if several processes generate it at once. */
async function generateInto(parent: string, localedef: string): Promise<string> {
  // An upgrade of glibc replaces localedef, and may change the format.
  const { size, mtimeMs } = statSync(localedef);
  const folder = path.join(parent, `${ENGLISH_LOCALE}-${size}-${Math.trunc(mtimeMs)}`);
  mkdirSync(parent, { recursive: true, mode: 0o700 });
  if (statSync(parent).uid !== process.getuid?.()) throw new Error(`${parent} belongs to another user`);
  if (existsSync(folder)) return folder;
  const draft = createTemporaryFolder("locale-", parent);
  try {
    await runCommand([localedef, "-i", "en_US", "-f", "UTF-8", path.join(draft, ENGLISH_LOCALE)], {});
    renameSync(path.join(draft, ENGLISH_LOCALE), folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
  } finally {
    await removeTemporaryFolder(draft);
  }
  return folder;
}

async function findOrGenerate(): Promise<LocaleSource> {
  // The list includes the locales in locale-archive.
  const installed = await runCommand(["locale", "-a"], {}).catch(() => "");
  if (installed.split("\n").includes(ENGLISH_LOCALE)) return { kind: "installed" };
  const localedef = findProgram("localedef", TOOL_PATH);
  if (!localedef) return { kind: "missing" };
  const folder = await generateInto(cacheFolder(), localedef)
    .catch(() => generateInto(processTempFolder(), localedef))
    .catch(() => undefined);
  return folder ? { kind: "generated", folder } : { kind: "missing" };
}

/** Containers that start together share a search. A later one searches again, because the cache may be gone. */
let search: Promise<LocaleSource> | undefined;

export function findEnglishLocale(): Promise<LocaleSource> {
  search ??= findOrGenerate().finally(() => {
    search = undefined;
  });
  return search;
}

interface ContainerLocale {
  readonly lang: string;
  /** How the container's order of text differs from the image's. */
  readonly note?: string | undefined;
}

/** Alpine's musl accepts the name of any locale, but always sorts by bytes. */
export function chooseLocale(
  source: LocaleSource | undefined,
  tag: string,
  values: readonly string[],
): ContainerLocale {
  if (!source) return { lang: BYTE_ORDER_LOCALE };
  if (tag.includes("alpine")) {
    const usesEnglish = source.kind !== "missing" && values.some((value) => /en_US\.utf-?8/i.test(value));
    const note = `${ENGLISH_LOCALE} sorts as in the Debian image here, and not by bytes as in Alpine`;
    return { lang: BYTE_ORDER_LOCALE, note: usesEnglish ? note : undefined };
  }
  if (source.kind !== "missing") return { lang: ENGLISH_LOCALE };
  return {
    lang: BYTE_ORDER_LOCALE,
    note: `this machine lacks the image's locale ${ENGLISH_LOCALE} and cannot generate it, so new databases and the names of init scripts sort by bytes, and data with that locale does not open. Install the package locales (glibc-langpack-en on Fedora)`,
  };
}

/** The container gets a copy, so that the user can delete the cache while it runs. */
export function placeLocale({ folder }: LocalStart, source: LocaleSource | undefined): PlannedMount[] {
  if (source?.kind !== "generated") return [];
  const copy = path.join(folder, "locale");
  copyTree(source.folder, copy);
  return [{ path: path.join(LOCALES_FOLDER, ENGLISH_LOCALE), source: copy, access: "read" }];
}
