/**
 * The `mockube` command of a learner's simulated shell. It supports only `why`, `help`, `lab reset` and `node start`,
 * the commands that failed checks and `why` itself suggest.
 */
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { decodeKubeconfig } from "../../client/kubeconfig/fields.js";
import { parseTargetArguments } from "../../cluster/arguments/target-arguments.js";
import { POWERED_OFF_ANNOTATION, STOPPED_ANNOTATION } from "../../kubelet/node/status.js";
import { yamlToJson } from "../../server/codec/yaml.js";
import type { Process, Program } from "../../simulation/kernel/program.js";
import { writeAndReturn } from "../../simulation/lib/io/write.js";
import { findHelpTopic, listHelpTopics } from "../../ui/help/topics.js";
import { type Texts, textsFor } from "../../ui/texts/index.js";
import { phrasesFor } from "../text/phrases.js";
import { markdownLines, plainStyle } from "../text/terminal-text.js";
import type { LaptopOwner } from "./owner.js";
import { isPartOfCheck } from "./script.js";

/**
 * The `mockube lab` subcommands that a class replaces with buttons. Each is also the key of its button's label in
 * `Texts`.
 */
const BUTTONS = ["check", "hint", "solution", "finish"] as const;

function usage([, command, action]: readonly string[], texts: Texts): string {
  const button = command === "lab" && BUTTONS.find((name) => name === action);
  return button ? texts.useButton(texts[button]) : texts.onlyWhy;
}

/** Returns the namespace of the learner's current context. */
async function readCurrentNamespace({ env, files }: Process): Promise<string> {
  const file = env.get("KUBECONFIG") || `${env.get("HOME")}/.kube/config`;
  const yaml = await yamlToJson(Buffer.from(files.read(file)).toString());
  const { contexts, "current-context": current } = decodeKubeconfig(yaml.value);
  return contexts.find(({ name }) => name === current)?.context.namespace || "default";
}

/** Separates the value of `-n` or `--namespace` from the other arguments. */
function splitNamespaceFlag(words: readonly string[]): { namespaceArg?: string; targets: string[] } {
  const flagIndex = words.findIndex((word) => /^(?:-n|--namespace)$/.test(word));
  if (flagIndex < 0) return { targets: [...words] };
  const [namespaceArg, ...laterWords] = words.slice(flagIndex + 1);
  return { namespaceArg, targets: [...words.slice(0, flagIndex), ...laterWords] };
}

/** Goes through kubectl, so that it has the learner's permissions. */
function startNodes(process: Process, names: readonly string[]): Promise<number> {
  const script = `for name; do kubectl annotate node "$name" ${STOPPED_ANNOTATION}- ${POWERED_OFF_ANNOTATION}- >/dev/null; echo "node/$name started"; done`;
  return process.until(process.run({ args: ["sh", "-ec", script, "mockube", ...names] }).exited);
}

/** The terminal on a lab's page is rarely narrower than this. */
const HELP_WIDTH = 72;

async function printHelp({ stdout, stderr }: Process, name: string | undefined, texts: Texts): Promise<number> {
  const topic = findHelpTopic(name);
  const lines = topic ? markdownLines(topic.text, plainStyle(HELP_WIDTH)) : [texts.onlyWhy, "", ...listHelpTopics()];
  const isUnknown = name !== undefined && !topic;
  await (isUnknown ? stderr : stdout).write(`${lines.join("\n")}\n`);
  return isUnknown ? 1 : 0;
}

/** The diagnosis knows the size of each volume, but not the limits of a class. */
async function printFullStorage(process: Process, owner: LaptopOwner): Promise<void> {
  if (isPartOfCheck(process)) return;
  for (const { summary, places, advice } of owner.findFullStorage?.() ?? []) {
    const lines = ["", summary, ...places.map((place) => `  ${place}`), advice, ""];
    await process.stdout.write(lines.map(escapeControlCharacters).join("\n"));
  }
}

export const createMockubeProgram =
  (ownerOf: (process: Process) => LaptopOwner): Program =>
  async (process) => {
    const { args, stdout, stderr } = process;
    const owner = ownerOf(process);
    const language = owner.language();
    const [, command, ...words] = args;
    if (command === "help") return printHelp(process, words[0], textsFor(language));
    if (command === "lab" && words.join(" ") === "reset") {
      await process.until(owner.resetStep());
      await stdout.write(`${phrasesFor({ language }).stepRestarted}\n`);
      return 0;
    }

    const [action, ...names] = words;
    const areNames = names.length > 0 && !names.some((name) => name.startsWith("-"));
    if (command === "node" && action === "start" && areNames) return startNodes(process, names);

    if (command === "why" && !isPartOfCheck(process) && owner.areCausesWithheld?.())
      return writeAndReturn(stderr, `${phrasesFor({ language }).causesWithheld}\n`, 1);

    const { namespaceArg, targets } = splitNamespaceFlag(words);
    if (command !== "why" || targets.length === 0 || targets.some((word) => word.startsWith("-"))) {
      process.onUnavailable?.(`mockube: ${textsFor(language).onlyWhy}`);
      await stderr.write(`${usage(args, textsFor(language))}\n`);
      return 1;
    }

    const namespace =
      namespaceArg ?? (isPartOfCheck(process) ? "default" : await process.until(readCurrentNamespace(process)));
    for (const object of parseTargetArguments(targets)) {
      const { text } = await process.until(owner.cluster.why(object, { namespace, language, caller: "cli" }));
      await stdout.write(`${text.trimEnd()}\n`);
    }
    await printFullStorage(process, owner);
    return 0;
  };
