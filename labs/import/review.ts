/** Finds what a scenario needs and the terminal lacks, by parsing its scripts and the code in its text. Pure. */

import { posix } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { ALL_PACKAGES } from "../../simulation/images/base/packages.js";
import { isInternetHost } from "../../simulation/kernel/supervision/knowledge.js";
import type { ShellCommand } from "../../simulation/shell/syntax/index.js";
import { ShellParser } from "../../simulation/shell/syntax/parser.js";
import { commandsIn, terminalCommandTest } from "../laptop/unsupported.js";
import { textOf } from "../play/review.js";
import { clusterHostTest } from "./cluster-hosts.js";
import { type ImportNote, type ScenarioFiles, textIn } from "./folder.js";
import type { ImportPhrases } from "./phrases.js";
import { ASSETS, type Scenario, scriptsOf, sourcesOf, textFilesOf } from "./scenario.js";
import { type Snippet, snippetsIn } from "./snippets.js";

/** The commands that run another one, and the words that may come before it. */
const WRAPPER = /^(?:sudo|exec|env|timeout|nohup|watch|xargs)$/;
const WRAPPER_ARGUMENT = /^(?:-.*|[\d.]+\w?|\w+=.*|\{\})$/s;
/** A command that the PATH or a system folder would have to provide. */
const PROGRAM_NAME = /^(?:(?:\/usr(?:\/local)?)?\/s?bin\/)?[a-z][\w.+-]*$/;
/** In a sample, only these count as commands, because any other word may be output. */
const WELL_KNOWN =
  /^(?:sudo|ssh|scp|systemctl|journalctl|docker|podman|crictl|kubeadm|etcdctl|git|python3?|yq|openssl)$/;

const parse = (code: string): ShellCommand[] | undefined =>
  unlessThrows(() => [...commandsIn(new ShellParser(code, { dialect: "bash" }).parseAll())]);

/** A placeholder such as `<pod>` is a syntax error, which must not hide the other lines of a sample. */
function parseSnippet<T extends Snippet>(snippet: T): (T & { commands: ShellCommand[] | undefined })[] {
  const commands = parse(snippet.code);
  if (commands || !snippet.isSample) return [{ ...snippet, commands }];
  return snippet.code
    .split("\n")
    .map((code, i) => ({ ...snippet, line: snippet.line + i, code, commands: parse(code) }));
}

/** Returns a command line, and those that it wraps. */
function unwrap(words: readonly string[]): (readonly string[])[] {
  const start = WRAPPER.test(words[0]) ? words.findIndex((word, i) => i > 0 && !WRAPPER_ARGUMENT.test(word)) : -1;
  return start < 0 ? [words] : [words, ...unwrap(words.slice(start))];
}

const SCHEME_AND_HOST = /^(\w+:\/\/)?([\w.-]+)(?:[:/]|$)/;
const hostOf = (url: string): string => SCHEME_AND_HOST.exec(url)?.[2] ?? "";

function isInternetUrl(word: string): boolean {
  const [, scheme, host = ""] = SCHEME_AND_HOST.exec(word) ?? [];
  if (!scheme) return isInternetHost(host) && !word.endsWith(".sh");
  // Names in the cluster are rarely served over HTTPS, apart from those of Services and made-up domains.
  const isLocalName = /^[^.]*$|\.(?:\d*|svc|default|local|localhost|internal|test)$/.test(host);
  return isInternetHost(host) || (scheme !== "http://" && !isLocalName);
}

/** A task can give just the URL of a manifest, and leave the command to the learner. */
const MANIFEST_URL = /^https?:\/\/\S+\.ya?ml(?:[?#]|$)/;

/** Returns what a command line fetches from the internet. */
function findDownload(
  [name, ...args]: readonly string[],
  isClusterHost: (host: string) => boolean,
): string | undefined {
  const operands = args.filter((arg) => !arg.startsWith("-"));
  switch (posix.basename(name)) {
    case "curl":
    case "wget":
    case "git":
      if (args.includes("--resolve") || args.includes("--connect-to")) return undefined;
      return operands.find((arg) => isInternetUrl(arg) && !isClusterHost(hostOf(arg)));
    case "helm":
      return operands.find((arg) => /^\w+:\/\//.test(arg));
    case "k":
    case "kubectl": {
      const [ownArguments] = args.join(" ").split(" -- ");
      return /(?:-[fk]|--filename|kustomize)[ =]((?:https?:\/\/|github\.com\/)\S+)/.exec(ownArguments)?.[1];
    }
    case "apt":
    case "apt-get": {
      const [action, ...packages] = operands;
      return action === "install" ? packages.filter((name) => !ALL_PACKAGES.includes(name)).join(" ") : undefined;
    }
    default:
      return MANIFEST_URL.test(name) && isInternetUrl(name) && !isClusterHost(hostOf(name)) ? name : undefined;
  }
}

/** Yields each command line, with the values of the variables that were assigned before it. */
function* commandLinesOf(commands: readonly ShellCommand[]): Generator<{ line: number; words: readonly string[] }> {
  const variables = new Map<string, string>();
  const expand = (text: string): string => text.replace(/^\$(\w+)/, (written, name) => variables.get(name) ?? written);
  for (const command of commands) {
    if (command.kind !== "simple") continue;
    const exported = command.words.flatMap(({ assignment }) => assignment ?? []);
    for (const { name, value } of [...command.assignments, ...exported])
      variables.set(name, expand(textOf(value.parts)));
    if (command.words.length === 0) continue;
    for (const words of unwrap(command.words.map(({ parts }) => expand(textOf(parts)))))
      yield { line: command.line, words };
  }
}

/** Returns the names of the functions, aliases and programs that a command creates. */
function namesDefinedBy(command: ShellCommand): string[] {
  if (command.kind === "function") return [command.name];
  if (command.kind !== "simple") return [];
  const [name, ...args] = command.words.map(({ parts }) => textOf(parts));
  if (name === "alias") return args.map((arg) => arg.split("=")[0]);
  return /^(?:chmod|install|ln)$/.test(name) ? args.map((arg) => posix.basename(arg)) : [];
}

/** A script in another language stands for the command in its `#!` line. */
function scriptSnippet(text: string): Snippet {
  const [, interpreter = "bash"] = /^#!(.*)/.exec(text) ?? [];
  return { line: 1, code: /\b(?:ba|da)?sh\b/.test(interpreter) ? text : interpreter.replace(/\S*\//, "") };
}

const trafficLinkLines = (text: string): number[] =>
  text.split("\n").flatMap((line, i) => (/\{\{TRAFFIC_|\[\[HOST\d*_SUBDOMAIN/.test(line) ? i + 1 : []));

const NODE_FOLDER =
  /(?<![\w/])\/(?:etc\/(?:kubernetes|cni|containerd|rancher|killercoda)|var\/lib\/(?:kubelet|etcd)|var\/log\/(?:pods|containers))(?![\w.-])/;
/** A comment, a message, or a line of a manifest. */
const NOT_A_FILE_ACCESS = /^\s*(?:#|echo [^>$]*$|- |[\w.-]+: )/;

function* nodeFoldersIn(code: string): Generator<{ offset: number; folder: string }> {
  for (const [offset, line] of code.split("\n").entries()) {
    const folder = NODE_FOLDER.exec(line)?.[0];
    if (folder && !NOT_A_FILE_ACCESS.test(line)) yield { offset, folder };
  }
}

export function reviewScenario(scenario: Scenario, files: ScenarioFiles, phrases: ImportPhrases): ImportNote[] {
  const textFiles = [...textFilesOf(scenario)];
  const snippets = [
    ...[...scriptsOf(scenario, files)].map((file) => ({ file, ...scriptSnippet(textIn(files, file)) })),
    ...textFiles.flatMap((file) => [...snippetsIn(textIn(files, file))].map((snippet) => ({ file, ...snippet }))),
  ].flatMap(parseSnippet);

  const hasCommand = terminalCommandTest();
  const ownCommands = new Set([
    "k",
    "helm",
    ...scenario.assets.map(({ target }) => posix.basename(target)),
    ...snippets.flatMap(({ commands = [] }) => commands.flatMap(namesDefinedBy)),
  ]);

  const isUnlistedAsset = (name: string): boolean =>
    name.startsWith(ASSETS) && files.has(name) && !scenario.assets.some(({ file }) => file === name);

  const sources = sourcesOf(scenario, files).map((file) => textIn(files, file));
  const isClusterHost = clusterHostTest(sources.join("\n"));

  function* findingsFor(words: readonly string[], isSample = false): Generator<Omit<ImportNote, "file">> {
    const [name] = words;
    const download = findDownload(words, isClusterHost);
    if (download)
      yield { cause: "download", subject: hostOf(download) || download, message: phrases.download(download) };
    const pathsInHome = words.map((word) => word.replace(/^(?:\.|~|\$HOME|\/root)\//, ""));
    for (const asset of pathsInHome.filter(isUnlistedAsset))
      yield { cause: "file", subject: asset, message: phrases.unlistedAsset(asset) };
    const isProgram = (isSample ? WELL_KNOWN : PROGRAM_NAME).test(name);
    if (isProgram && !hasCommand(name) && !ownCommands.has(posix.basename(name)))
      yield { cause: "command", subject: name, message: phrases.missingCommand(name) };
  }

  const notes: ImportNote[] = [];
  for (const file of textFiles) {
    for (const line of trafficLinkLines(textIn(files, file)))
      notes.push({ cause: "trafficLink", file, line, message: phrases.trafficLink });
  }
  for (const { file, line: firstLine, code, commands, isSample } of snippets) {
    if (!commands && !isSample) notes.push({ cause: "unparsed", file, line: firstLine, message: phrases.unparsed });
    for (const { line, words } of commandLinesOf(commands ?? []))
      for (const finding of findingsFor(words, isSample)) notes.push({ ...finding, file, line: firstLine + line - 1 });
    for (const { offset, folder } of nodeFoldersIn(code))
      notes.push({
        cause: "nodeFile",
        subject: folder,
        file,
        line: firstLine + offset,
        message: phrases.nodeFile(folder),
      });
  }
  return notes;
}
