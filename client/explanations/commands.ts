/**
 * Formats the commands that messages suggest, so that they can be pasted into the user's shell. A command for a cluster
 * is a phrase with a place for `--kubeconfig`, which `translatorFor` fills in for each reader.
 */

import { escapeControlCharacters } from "../../api/kinds/text.js";
import { singleQuote } from "../../api/machinery/single-quote.js";
import { quoteForWindows } from "../../host/processes/windows-quote.js";
import { type NamedObject, type Phrase, say, verbatim, withEffect, writing } from "./phrase.js";

/** A shell expands a tilde only at the start of a word. */
export const shellQuote = (word: string): string => (/^(?!~)[\w./:=@%+,~-]+$/.test(word) ? word : singleQuote(word));

const toOctalEscapes = (char: string): string =>
  [...new TextEncoder().encode(char)].map((byte) => `\\${byte.toString(8).padStart(3, "0")}`).join("");

/** Messages print a control character as an escape, which a shell reads back only between `$'` and `'`. */
function quoteOnOneLine(word: string): string {
  const isPrintable = (text: string): boolean => escapeControlCharacters(text) === text;
  if (isPrintable(word)) return shellQuote(word);
  const chars = [...word].map((char) => (isPrintable(char) ? char.replace(/['\\]/, "\\$&") : toOctalEscapes(char)));
  return `$'${chars.join("")}'`;
}

export const commandLine = (...words: readonly string[]): string =>
  words.map(process.platform === "win32" ? quoteForWindows : quoteOnOneLine).join(" ");

/** Formats a command that acts on no running cluster. Backticks show where it ends in a sentence. */
export const localCommand = (...words: readonly string[]): string => `\`${commandLine(...words)}\``;

/** Stands for a kubeconfig that is not known. With it, a command fails instead of reaching the user's own cluster. */
export const UNKNOWN_KUBECONFIG = "CLUSTER_KUBECONFIG";

/** Formats the flag, after a space. The empty path means that the reader's shell selects the cluster without one. */
export const formatKubeconfigFlag = (file: string): string => file && ` ${commandLine("--kubeconfig", file)}`;

const CLUSTER_FLAG: Phrase = { ...verbatim(` --kubeconfig ${UNKNOWN_KUBECONFIG}`), selectsCluster: true };

/** mockube takes flags only after a command and its subcommand, which must be the first two arguments. */
export type ClusterCommandWords = readonly [program: "kubectl" | "helm" | "mockube", ...args: string[]];

/** Formats a command that acts on the cluster. The flag comes early, so that it survives if the line is cut short. */
export function clusterCommandLine(...words: ClusterCommandWords): Phrase {
  const flagAt = words[0] === "mockube" ? 3 : 1;
  const rest = commandLine(...words.slice(flagAt));
  return say`${commandLine(...words.slice(0, flagAt))}${CLUSTER_FLAG}${rest && ` ${rest}`}`;
}

const inBackticks = (line: Phrase): Phrase => ({ ...say`${"`"}${line}${"`"}`, command: "cluster" });

/** Like `clusterCommandLine`, in backticks. */
export const command = (...words: ClusterCommandWords): Phrase => inBackticks(clusterCommandLine(...words));

/** Formats `kubectl VERB TYPE/NAME`. It names even the default namespace, because the user's context may have another. */
export function kubectl(verb: string, object: NamedObject, ...args: readonly string[]): Phrase {
  const { kind, namespace, name } = object;
  const target = `${kind.toLowerCase()}/${name}`;
  const line = command("kubectl", ...verb.split(" "), target, ...(namespace ? ["-n", namespace] : []), ...args);
  return writing({ object, verb, args }, line);
}

/**
 * Formats the argument of `kubectl patch -p`. No way of quoting JSON works in every shell of Windows, so there the patch
 * is YAML with single quotes. It needs the marker `---`, because kubectl parses whatever begins with `{` as JSON.
 */
export const formatPatch = (patch: object): string =>
  process.platform === "win32" ? `--- ${toFlowYaml(JSON.parse(JSON.stringify(patch)))}` : JSON.stringify(patch);

function toFlowYaml(value: unknown): string {
  if (typeof value === "string") return `'${value.replaceAll("'", "''")}'`;
  if (Array.isArray(value)) return `[${value.map(toFlowYaml).join(", ")}]`;
  if (typeof value !== "object" || value === null) return String(value);
  const entries = Object.entries(value).map((entry) => entry.map(toFlowYaml).join(": "));
  return `{${entries.join(", ")}}`;
}

export const kubectlPatch = (object: NamedObject, patch: object, ...args: readonly string[]): Phrase =>
  kubectl("patch", object, ...args, "--type=merge", "-p", formatPatch(patch));

/** The `echo` of dash and zsh interprets backslashes. */
const printText = (text: string): string => `${text.includes("\\") ? "printf %s" : "echo"} ${singleQuote(text)}`;

/**
 * The `echo` of cmd.exe prints its quotes, so on Windows kubectl itself prints the manifest, as a template. Its only
 * action ends the line of the document marker.
 */
function pipeManifest(verb: string, manifest: object): Phrase {
  const print =
    process.platform === "win32"
      ? clusterCommandLine(
          "kubectl",
          "create",
          "namespace",
          "x",
          "--dry-run=client",
          "-o",
          `go-template=---{{println}}${toFlowYaml(JSON.parse(JSON.stringify(manifest)))}`,
        )
      : printText(JSON.stringify(manifest));
  return say`${print} | ${clusterCommandLine("kubectl", ...verb.split(" "), "-f", "-")}`;
}

interface NamedManifest {
  readonly kind?: string;
  readonly metadata?: { readonly namespace?: string | undefined; readonly name?: string | undefined };
}

export function kubectlWithManifest(verb: string, manifest: object): Phrase {
  const { kind = "", metadata: { namespace, name = "" } = {} }: NamedManifest = manifest;
  const object = { kind, namespace, name };
  return writing({ object, verb }, inBackticks(pipeManifest(verb, manifest)));
}

/** Runs `action` only while the claims are Pending, so that it erases nothing if it is pasted later or elsewhere. */
function whilePending(targets: readonly string[], namespace: string, action: Phrase): Phrase {
  const isPending = ["--for=jsonpath={.status.phase}=Pending", "--timeout=0"];
  const guard = clusterCommandLine("kubectl", "wait", ...targets, "-n", namespace, ...isPending);
  return inBackticks(say`${guard} && ${action}`);
}

export function kubectlReplacePending(claim: NamedObject, manifest: object): Phrase {
  const line = whilePending([`pvc/${claim.name}`], claim.namespace ?? "", pipeManifest("replace --force", manifest));
  return writing({ object: claim, verb: "replace pending" }, line);
}

/** The claims must be in one namespace. */
export function kubectlDeletePending(claims: readonly NamedObject[]): Phrase {
  const [{ namespace = "" }] = claims;
  const targets = claims.map(({ name }) => `pvc/${name}`);
  return whilePending(targets, namespace, clusterCommandLine("kubectl", "delete", ...targets, "-n", namespace));
}

export const kubectlCreate = (manifest: object): Phrase => kubectlWithManifest("create", manifest);

/** Only pods and Jobs are deleted without a guard. The objects must be in one namespace. */
export function kubectlDelete(kind: "Pod" | "Job", objects: readonly Omit<NamedObject, "kind">[]): Phrase {
  const [{ namespace = "" }] = objects;
  const targets = objects.map(({ name }) => `${kind.toLowerCase()}/${name}`);
  const deletes = objects.map(({ name }) => ({ kind, namespace, name }));
  return withEffect({ deletes, isCommand: true }, command("kubectl", "delete", ...targets, "-n", namespace));
}

/** The mkdir of PowerShell and cmd.exe creates the parents without a flag. */
export const mkdirCommand = (folder: string): string =>
  localCommand("mkdir", ...(process.platform === "win32" ? [] : ["-p"]), folder);

/** PowerShell and cmd.exe both have `del`. */
export const removeFilesCommand = (files: readonly string[]): string =>
  process.platform === "win32"
    ? files.map((file) => localCommand("del", file)).join(" and ")
    : localCommand("rm", ...files);
