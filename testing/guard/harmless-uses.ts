/** Recognizes the parts of a command that can name a kubeconfig without reaching its cluster or changing it. */
import path from "node:path";

/** These cannot reach a cluster, and do not put another one into the files that they are given. */
const READERS = new Set(
  `[ [[ test awk base64 cat chmod cksum cmp cut diff du echo file git grep head jq ls md5sum printf sha1sum sha256sum
  shasum sort stat tail tar wc zip`.split(/\s+/),
);
/** These only read, unless they have the flag below. */
const EDITORS = new Set(["sed", "yq"]);
const IN_PLACE = /^(-[a-z]*i|--in-?place)/i;
/** These write only to their last argument. */
const COPIERS = new Set(["cp", "rsync", "scp"]);
/** The program runs without the guards, or has the variable and so never takes the default. */
const EXEMPT = /\bMOCKUBE_OWN_CLUSTER=allow\b.*|\$\{KUBECONFIG:?[-=](?:\$\{\w+\}|[^}])*\}/gs;
const COMMAND_SEPARATOR = /([;&|()`\n])/;
const LEADING_KEYWORDS = /^(?:\s*(?:if|then|elif|else|while|until|do|!|\{)(?=\s))*\s*/;
const REDIRECTION = />+\s*\S+/g;

function withoutInputs(words: readonly string[]): readonly string[] {
  const program = path.basename(words[0] ?? "");
  if (READERS.has(program) || (EDITORS.has(program) && !words.some((word) => IN_PLACE.test(word)))) return [];
  return COPIERS.has(program) ? words.slice(-1) : words;
}

function reduceSimpleCommand(text: string): string {
  const words = text.replace(LEADING_KEYWORDS, "").replace(REDIRECTION, "").trim().split(/\s+/);
  const kept = withoutInputs(words);
  return kept === words ? text : [...kept, ...(text.match(REDIRECTION) ?? [])].join(" ");
}

/** Returns the other words. Any word can be a script, as after `sh -c`. */
export function withoutHarmlessUses(command: readonly string[]): string[] {
  const exemptFrom = command.indexOf("MOCKUBE_OWN_CLUSTER=allow");
  return withoutInputs(exemptFrom < 0 ? command : command.slice(0, exemptFrom)).map((word) =>
    /\s/.test(word) ? word.replace(EXEMPT, "").split(COMMAND_SEPARATOR).map(reduceSimpleCommand).join("") : word,
  );
}
