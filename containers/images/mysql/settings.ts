/** The option files of MySQL's programs. */
import type { Process } from "../../program.js";
import { type CommandOptions, parseOptionSpec, readOptions } from "../../shell/options.js";
import { readText } from "../sql/entrypoint.js";
import { listFiles } from "../write.js";

export const MYSQL_PORT = 3306;
export const MYSQL_SOCKET = "/var/run/mysqld/mysqld.sock";

/** Returns the options of some groups as `--name=value`, followed by the command line, which overrides them. */
function withOptionFiles(process: Process, groups: readonly string[], args = process.args): string[] {
  const { files, env } = process;
  const [, kind, named] = /^--(no-defaults|defaults-file|defaults-extra-file)(?:=(.*))?$/.exec(args[1] ?? "") ?? [];
  const included = ["mariadb.conf.d", "conf.d", "mysql.conf.d"].flatMap((name) =>
    listFiles(files, `/etc/mysql/${name}`),
  );
  const fallback = ["/etc/my.cnf", "/etc/mysql/my.cnf", ...included.filter((path) => path.endsWith(".cnf"))];
  const paths = kind && kind !== "defaults-extra-file" ? [named] : [...fallback, named, `${env.get("HOME")}/.my.cnf`];
  const options: string[] = [];
  for (const path of paths.filter(
    (candidate) => candidate && files.kind(candidate) === "file" && files.may(candidate, "read"),
  )) {
    let group = "mysqld";
    for (const line of readText(process, path).split("\n")) {
      const [, heading, name, value] =
        /^(?:\[(.*)\]|([\w-]+)\s*(?:=\s*("[^"]*"|'[^']*'|[^#]*))?)/.exec(line.trim()) ?? [];
      group = heading ?? group;
      if (name && groups.includes(group))
        options.push(value === undefined ? `--${name}` : `--${name}=${value.trim().replace(/^(["'])(.*)\1$/, "$2")}`);
    }
  }
  return [args[0], ...options, ...args.slice(kind ? 2 : 1)];
}

/** Parses a client's options. Unknown options in option files are ignored, because other clients share those files. */
export function readClientOptions(process: Process, group: string, known: string): CommandOptions {
  const isKnown = (word: string): boolean =>
    process.args.includes(word) || parseOptionSpec(known).has(word.replace(/^--|=.*/gs, ""));
  return readOptions(withOptionFiles(process, ["client", group]).filter(isKnown), known);
}

/** Reads the server's settings, keyed by variable name. An option without a value gets "1". */
export function readServerSettings(process: Process, args = process.args): Map<string, string> {
  const words = withOptionFiles(process, ["mysqld", "server", "mariadb", "mariadbd"], args);
  const settings = new Map([["datadir", "/var/lib/mysql"]]);
  for (const [i, word] of words.entries()) {
    const long = word.replace(/^-P$/, "--port").replace(/^-P(?=\d+$)/, "--port=");
    const [, name, value] = /^--(?:loose-)?([\w-]+)(?:=(.*))?$/s.exec(long) ?? [];
    const next = words[i + 1]?.startsWith("-") ? undefined : words[i + 1];
    if (name) settings.set(name.replaceAll("-", "_"), value ?? next ?? "1");
  }
  return settings;
}

export const parsePort = (text: string | undefined): number => Number(text) || MYSQL_PORT;
