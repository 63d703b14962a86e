/**
 * The `mockube` command of a learner's simulated shell. It supports only `why` and `lab reset`, the commands that the
 * messages of failed checks suggest.
 */
import { decodeKubeconfig } from "../../../client/kubeconfig/fields.js";
import { parseTargetArguments } from "../../../cluster/calls/target-arguments.js";
import type { Process, Program } from "../../../containers/program.js";
import { yamlToJson } from "../../../server/codec/yaml.js";
import { type Texts, textsFor } from "../../../ui/texts/index.js";
import { phrasesFor } from "../../engine/phrases.js";
import type { LaptopOwner } from "./laptop.js";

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
  const { contexts, "current-context": current } = decodeKubeconfig(
    (await yamlToJson(Buffer.from(files.read(file)).toString())).value,
  );
  return contexts.find(({ name }) => name === current)?.context.namespace || "default";
}

export const createMockubeProgram =
  (ownerOf: (process: Process) => LaptopOwner): Program =>
  async (process) => {
    const { args, stdout, stderr } = process;
    const owner = ownerOf(process);
    const language = owner.language();
    const [, command, ...words] = args;
    if (command === "lab" && words.join(" ") === "reset") {
      await process.until(owner.resetStep());
      await stdout.write(`${phrasesFor({ language }).stepRestarted}\n`);
      return 0;
    }
    const namespaceFlagIndex = words.findIndex((word) => /^(?:-n|--namespace)$/.test(word));
    // Remove the flag and its value from the arguments.
    const [, namespaceArg] = namespaceFlagIndex < 0 ? [] : words.splice(namespaceFlagIndex, 2);
    if (command !== "why" || words.length === 0 || words.some((word) => word.startsWith("-"))) {
      await stderr.write(`${usage(args, textsFor(language))}\n`);
      return 1;
    }
    const namespace = namespaceArg ?? (await process.until(readCurrentNamespace(process)));
    for (const object of parseTargetArguments(words)) {
      const { text } = await process.until(owner.cluster.why(object, { namespace, language }));
      await stdout.write(`${text.trimEnd()}\n`);
    }
    return 0;
  };
