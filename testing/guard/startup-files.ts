/**
 * Finds the kubeconfigs that the startup files of bash, zsh and fish name, without running them. An editor or a service
 * starts tests without the variables of the user's shell, but a shell below them sets those.
 */
import { readdirSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { kubeconfigFiles } from "../../client/kubeconfig/locations.js";
import { PATH_VARIABLES } from "../../client/kubeconfig/variables.js";
import { readSmallFile } from "./small-file.js";

// biome-ignore-start lint/suspicious/noTemplateCurlyInString: this is the shell's syntax
const ZSH_FILES = [".zshenv", ".zprofile", ".zshrc", ".zlogin"];
/** Each can use the variables that earlier ones have set, as when `~/.zshenv` sets ZDOTDIR. */
const STARTUP_FILES = [
  ...[".profile", ".bash_profile", ".bash_login", ".bashrc", ...ZSH_FILES].map((name) => `~/${name}`),
  ...ZSH_FILES.map((name) => `$ZDOTDIR/${name}`),
  ...["conf.d/*.fish", "config.fish"].map((name) => `\${XDG_CONFIG_HOME:-$HOME/.config}/fish/${name}`),
];
const FISH_VARIABLES = "${XDG_CONFIG_HOME:-$HOME/.config}/fish/fish_variables";
// biome-ignore-end lint/suspicious/noTemplateCurlyInString: this is the shell's syntax

const MAX_FILES = 200;
/** A variable that is assigned its own value twice would double with each line. */
const MAX_VALUE_LENGTH = 4096;
const WORD = String.raw`(?:"[^"\n]*"|'[^'\n]*'|[^\s"';&|()])+`;
const COMMENT = /^[ \t]*#.*/gm;
/** Matches what reads another file, or gives a variable a value, which may be part of such a file's path. */
const STATEMENT = new RegExp(
  String.raw`(?<![^\s;&|])(?:(?:source|\\?\.) +(?<sourced>${WORD})|(?:for +|set +(?:-\S+ +)*)(?<named>\w+) +(?:in +)?(?<word>${WORD})|(?<assigned>\w+)=(?<value>${WORD}))`,
  "g",
);
/** Captures the value in `KUBECONFIG=…`, and in fish's `set -x KUBECONFIG …`, even in an alias. */
const KUBECONFIG_ASSIGNMENT = new RegExp(String.raw`\b(?:${PATH_VARIABLES.join("|")})(?:=| +|:=)(${WORD})`, "g");
const UNIVERSAL_VARIABLE = new RegExp(`^SETUVAR .*?\\b(?:${PATH_VARIABLES.join("|")}):(.*)`, "gm");
const FISH_ESCAPE = /\\(x[\da-f]{2}|u[\da-f]{4})/g;
/** Matches `$A`, `${A}`, and `${A:-default}` with one more variable in its default. */
const VARIABLE = /\$(\w+)|\$\{(\w+)(?::?[-=]((?:\$\{\w+\}|[^{}])*))?\}/g;
const HOME_PREFIX = /(?<=^|:)~(?=\/)/g;

type StartupVariables = Map<string, string | undefined>;

/** An unknown variable stays, so that the path leads nowhere. */
function expand(word: string, variables: StartupVariables): string {
  const unquoted = word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2").replace(HOME_PREFIX, "$$HOME");
  return unquoted.replace(VARIABLE, (text, plain?: string, braced?: string, fallback?: string) => {
    const value = variables.get(plain ?? braced ?? "");
    return value || (fallback === undefined ? text : expand(fallback, variables));
  });
}

/** Returns the files of an absolute path, whose last part may have one `*`. */
function listMatches(pattern: string): string[] {
  if (!path.isAbsolute(pattern)) return [];
  const folder = path.dirname(pattern);
  const [prefix, suffix] = path.basename(pattern).split("*");
  if (suffix === undefined) return [pattern];
  const names = unlessThrows(() => readdirSync(folder)) ?? [];
  return names
    .filter((name) => name.startsWith(prefix) && name.endsWith(suffix))
    .map((name) => path.join(folder, name));
}

/** `set -Ux KUBECONFIG` saves the value in a file, with escapes. The code 1e separates the items of a list. */
function listUniversalValues(file: string): string[] {
  const decode = (_: string, code: string): string => String.fromCharCode(Number.parseInt(code.slice(1), 16));
  const lines = [...readSmallFile(file).matchAll(UNIVERSAL_VARIABLE)];
  return lines.flatMap(([, value]) => value.replace(FISH_ESCAPE, decode).split("\x1e"));
}

export function listKubeconfigsOfShells(home: string, env: NodeJS.ProcessEnv): string[] {
  const variables: StartupVariables = new Map(Object.entries({ ...env, HOME: home }));
  // These may name a test's cluster.
  for (const name of PATH_VARIABLES) variables.delete(name);
  const visited = new Set<string>();
  const values: string[] = [];

  function assign(name: string, word: string): void {
    if (name === "HOME" || PATH_VARIABLES.includes(name)) return;
    variables.set(name, expand(word, variables).slice(0, MAX_VALUE_LENGTH));
  }

  function visit(word: string, isStartupFile = false): void {
    for (const file of listMatches(expand(word, variables))) {
      if (visited.has(file) || (visited.size >= MAX_FILES && !isStartupFile)) continue;
      visited.add(file);
      const text = readSmallFile(file);
      for (const { groups = {} } of text.replace(COMMENT, "").matchAll(STATEMENT)) {
        if (groups.sourced) visit(groups.sourced);
        else assign(groups.named ?? groups.assigned, groups.word ?? groups.value);
      }
      for (const [, value] of text.matchAll(KUBECONFIG_ASSIGNMENT)) values.push(expand(value, variables));
    }
  }

  for (const word of STARTUP_FILES) visit(word, true);
  values.push(...listUniversalValues(expand(FISH_VARIABLES, variables)));
  return values.flatMap((value) => kubeconfigFiles(value)).flatMap(listMatches);
}
