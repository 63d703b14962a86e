/** The code that keeps an interactive shell on its cluster, by putting back what has changed before each prompt. */
import { singleQuote } from "../../api/machinery/single-quote.js";
import { CLUSTER_ENV_VARIABLES } from "../../client/kubeconfig/variables.js";
import { pathsIn, readGuardFolder } from "./environment.js";
import FISH from "./scripts/prompt.fish" with { type: "text" };
import BASH_AND_ZSH from "./scripts/prompt.sh" with { type: "text" };
import BASH from "./scripts/prompt-bash.sh" with { type: "text" };
import ZSH from "./scripts/prompt-zsh.zsh" with { type: "text" };

const MARK = "(mockube) ";
/** The user may choose where Helm stores its releases. */
const KEPT_VARIABLES = CLUSTER_ENV_VARIABLES.filter((name) => name !== "HELM_DRIVER");

interface KeptState {
  readonly env: NodeJS.ProcessEnv;
  /** The folder of the `mockube` command. A shell that has one starts without the user's aliases for kubectl. */
  readonly bin: string | undefined;
  /** Without it, only the PATH is put back, and the prompt has no mark. */
  readonly staysOnCluster: boolean;
}

export interface PromptHook {
  /** Runs before the user's startup file, whose aliases would otherwise apply to it. */
  readonly define: string;
  /** Runs after that file. */
  readonly start: string;
}

export const quoteForFish = (word: string): string => `'${word.replace(/['\\]/g, "\\$&")}'`;

/** Returns calls of the scripts' functions, which have the same names in every shell. */
function listCalls({ env, bin, staysOnCluster }: KeptState, quote: (word: string) => string): string {
  const guards = readGuardFolder(env.MOCKUBE_GUARD_FOLDER);
  const shims = guards?.shims ?? [];
  const run = guards && shims.length > 0 ? pathsIn(guards.path).run : undefined;
  const folders = [run, bin].filter((folder) => folder !== undefined);
  const variables = staysOnCluster ? KEPT_VARIABLES : [];
  return [
    ...variables.map((name) => `_mockube_keep_variable ${name} ${quote(env[name] ?? "")}`),
    ...folders.map((folder) => `_mockube_keep_folder ${quote(folder)}`),
    ...shims.map((shim) => `_mockube_keep_shim ${quote(shim)}`),
    ...(staysOnCluster && bin ? ["_mockube_keep_kubectl"] : []),
  ].join("\n");
}

const markOf = ({ staysOnCluster }: KeptState): string => (staysOnCluster ? MARK : "");

function hookWith(script: string, kept: KeptState): PromptHook {
  const settings = `_mockube_mark=${singleQuote(markOf(kept))}\n_mockube_keep_all() {\n${listCalls(kept, singleQuote)}\n:\n}`;
  return { define: [settings, BASH_AND_ZSH, script].join("\n"), start: "_mockube_start\n" };
}

export const bashHook = (kept: KeptState): PromptHook => hookWith(BASH, kept);
export const zshHook = (kept: KeptState): PromptHook => hookWith(ZSH, kept);

export const fishHook = (kept: KeptState): string =>
  `set -g _mockube_mark ${quoteForFish(markOf(kept))}\nfunction _mockube_keep_all\n${listCalls(kept, quoteForFish)}\nend\n${FISH}`;
