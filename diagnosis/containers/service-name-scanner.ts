/** Finds the DNS names of Services and their pods in arbitrary text, such as scripts and configuration files. */

export interface ServiceName {
  /** The name as it is written, without a leading part that is computed at run time. */
  readonly text: string;
  /** The labels before `.svc`, from right to left: the namespace, the Service, and a pod's host name. */
  readonly labels: readonly string[];
  /** What follows `.svc.`, or "". */
  readonly domain: string;
}

const MAX_NAME_LENGTH = 253;
const WORDS = /[\w.-]+/g;
const SERVICE_NAME = /^(.*?)\.svc(?:\.(.*?))?\.?$/;
/**
 * Matches the text before a name that does not continue an expression. In `${POD}-0.db`, `"$POD"db` or `%s.db`, the
 * first label is incomplete.
 */
const DELIMITER = /(?:^|[\s,=@/:;([|])(?:\\?["'])?$/;
/** Thanos, Loki and their relatives write the type of lookup before an SRV name, as in `dnssrv+_grpc._tcp.store`. */
const LOOKUP_TYPE = /[a-z]\+$/;
const LABEL = /^[a-z0-9_][a-z0-9-]*$/;

export function* findServiceNames(text: string): Generator<ServiceName> {
  if (!text.includes(".svc")) return;
  for (const { 0: word, index } of text.matchAll(WORDS)) {
    const match = word.length <= MAX_NAME_LENGTH && SERVICE_NAME.exec(word);
    if (!match) continue;
    const [, prefix, domain = ""] = match;
    const before = text.slice(Math.max(0, index - 3), index);
    const isComplete = DELIMITER.test(before) || (word.startsWith("_") && LOOKUP_TYPE.test(before));
    const labels = prefix.split(".").slice(isComplete ? 0 : 1);
    // A label such as `__NAME__` or `NAMESPACE` is a placeholder that a script replaces.
    const literal = labels.slice(labels.findLastIndex((label) => !LABEL.test(label)) + 1);
    yield { text: [...literal, "svc", domain].filter(Boolean).join("."), labels: literal.toReversed(), domain };
  }
}
