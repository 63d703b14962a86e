/** Rewrites a command line that kind accepts into one that Commander reads in the same way. */

const GROUPS = ["build", "completion", "create", "delete", "export", "get", "load"];
const FLAG_WITH_VALUE = /^(-[qA]*[nv]|--(name|kubeconfig|config|image|wait|nodes|verbosity))$/;
const SWITCH_WITH_VALUE =
  /^(-[qA]|--(?:quiet|retain|internal|all|all-clusters))=(?:(1|t|T|true|True|TRUE)|0|f|F|false|False|FALSE)$/;

/** Handles the forms `--retain=true` and `-n=NAME`. */
function normalizeFlag(arg: string): string[] {
  const [, switchName, enabled] = SWITCH_WITH_VALUE.exec(arg) ?? [];
  if (switchName) return enabled ? [switchName] : [];
  return /^(-[qA]*[nv])=(.*)$/s.exec(arg)?.slice(1) ?? [arg];
}

/** Moves the command's words to the front, because kind accepts a flag before the subcommand that has it. */
export function normalizeKindArguments(args: readonly string[]): string[] {
  const words: string[] = [];
  const others: string[] = [];
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const needsWord = words.length === 0 || (words.length === 1 && GROUPS.includes(words[0]));
    if (arg === "--") others.push(arg, ...rest.splice(0));
    else if (FLAG_WITH_VALUE.test(arg)) others.push(arg, ...rest.splice(0, 1));
    else if (arg.startsWith("-")) others.push(...normalizeFlag(arg));
    else if (arg === "help" && words.length === 0) others.push("--help");
    else if (needsWord) words.push(arg);
    else others.push(arg);
  }
  return [...words, ...others];
}
