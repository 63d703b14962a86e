/** Hides Secret values in text that comes from a container, because reports often end up in CI logs. */
import { posix } from "node:path";
import { unescape as percentDecode } from "node:querystring";
import { quote } from "../../api/machinery/field.js";
import { type Pod, SECRETS } from "../../client/api.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { configReferences } from "../../client/helpers/config-references.js";
import type { Informers } from "../../client/index.js";
import { incompleteDataOf } from "../../kubelet/logs/skipped.js";
import type { SkippedCommand } from "../../kubelet/pod/skips.js";
import type { ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { findConfig } from "./settings.js";

const MASK = "***";
/** Shorter values, such as `true` or `admin`, are too likely to occur by chance. */
const MIN_VALUE_LENGTH = 6;
/** A text that ends with at least this much of a value was truncated within the value. */
const MIN_TRUNCATED_LENGTH = 16;
/** The kubelet shortens evidence to this length or more, and may then cut a value anywhere. */
const MIN_SHORTENED_LENGTH = 254;

/** How `set -x` prints an apostrophe, in bash and in ash. */
const SHELL_APOSTROPHES = ["'\\''", `'"'"'`];

/** The host in a URL, in `user@host` or `host:port`, or in a setting such as `host=db`. */
const HOST_IN_VALUE =
  /(?:@|:\/\/|\b(?:host|server)=)([a-z\d][\w.-]*)(?![\w.-]|[^\s/@]{0,256}@)|(?<![\w.-])([a-z][\w.-]*):\d{2,5}(?![\w@])/gi;
const PASSWORD_IN_URL = /:\/\/[^\s/:@]*:([^\s/]+)@/;
const HOST_WORD = /[a-z\d](?:[\w.-]*[a-z\d])?/gi;
/** What is left of a value after a shell or a URL parser has split it. */
const PIECE = /[a-z\d]+/gi;

const MAX_NAME_LENGTH = 253;

type TextSpan = [start: number, end: number];
type ConfigSnapshot = ReadonlyMap<string, ConfigObject>;

/** Lists each line of the values, because a quote may have only some. */
function secretLinesOf(informers: Informers, { metadata, spec }: Pod, atStart?: ConfigSnapshot): string[] {
  const secrets = configReferences(spec)
    .filter(({ kind }) => kind === "Secret")
    .flatMap((secret) => [findConfig(informers, metadata.namespace, secret), atStart?.get(`Secret/${secret.name}`)]);
  return linesOf(secrets);
}

/** Returns the words in the values of a pod's spec, such as the host name in a variable. */
function plainWordsOf({ spec }: Pod): Set<string> {
  const textsOf = (value: unknown): string[] =>
    typeof value === "object" ? Object.values(value ?? {}).flatMap(textsOf) : [String(value)];
  return new Set(textsOf(spec).join(" ").match(HOST_WORD));
}

/** Whether a range is only a part of one of the names, such as `postgres` in `shop-postgresql`. */
function isPartOfName(text: string, [start, end]: TextSpan, names: ReadonlySet<string>): boolean {
  const before = /[a-z\d][\w.-]*$/i.exec(text.slice(Math.max(0, start - MAX_NAME_LENGTH), start))?.[0] ?? "";
  const after = /^[\w.-]*[a-z\d]/i.exec(text.slice(end, end + MAX_NAME_LENGTH))?.[0] ?? "";
  // An option with an attached password, such as `-pVALUE`, is no name.
  const startsPart = before === "" || /[-.]$/.test(before);
  return startsPart && before + after !== "" && names.has(before + text.slice(start, end) + after);
}

const decode = (value: string): string => Buffer.from(value, "base64").toString();

/**
 * Whether an entry only names the product that a Secret is for, such as `type: rabbitmq`. That word is all over the logs.
 * Source: Service Binding Specification, Provisioned Service.
 */
const isProductName = (key: string, value: string): boolean =>
  (key === "type" || key === "provider") && /^[a-z]+$/.test(decode(value));

const encodedValuesOf = (secret: ConfigObject | undefined): string[] =>
  Object.entries(secret?.data ?? {}).flatMap(([key, value]) => (isProductName(key, value) ? [] : value));

function linesOf(secrets: readonly (ConfigObject | undefined)[]): string[] {
  return [...new Set(secrets)]
    .flatMap(encodedValuesOf)
    .flatMap((value) => decode(value).split("\n"))
    .map((line) => line.trim());
}

const isLongEnough = (value: string): boolean => value.length >= MIN_VALUE_LENGTH;
/** A Secret may hold a whole configuration file, whose plain words and numbers are in any log. */
const isDistinctive = (piece: string): boolean => isLongEnough(piece) && /\d/.test(piece) && /\D/.test(piece);
const wordsOf = (text: string): string[] => text.toLowerCase().match(HOST_WORD) ?? [];

/** A value as it is, and as mockube's shells, file system and kubelet have rewritten it before the diagnosis sees it. */
function spellingsOf(value: string): string[] {
  const quoted = [
    ...SHELL_APOSTROPHES.map((apostrophe) => value.replaceAll("'", apostrophe)),
    JSON.stringify(value).slice(1, -1),
    quote(value).slice(1, -1),
  ];
  const asPath = posix.normalize(value).replace(/\/$/, "");
  const asHost = value.toLowerCase();
  // The API server decodes the parts of a request's path.
  const decoded = percentDecode(value);
  const unquoted = value.replace(/\s+/g, " ");
  const spellings = [value, ...quoted, asPath, asHost, decoded, unquoted].filter(isLongEnough);
  return spellings.flatMap((spelling) => [spelling, spelling.replace(/\s/g, " ")]);
}

/** A value as an HTTP client sends it in a path: percent-encoded, and only up to a query or fragment. */
const asUrlPath = (value: string): string => new URL(`http://host/_${value}`).pathname.replace(/^\/_?/, "");

/** Finds where a value starts that the end of the text cuts off, as in shortened evidence or the folder of a path. */
function findTruncatedValue(text: string, value: string): number | undefined {
  const head = value.slice(0, 2);
  for (let start = text.indexOf(head, text.length - value.length); start >= 0; start = text.indexOf(head, start + 1)) {
    const length = text.length - start;
    const isCut = text.length >= MIN_SHORTENED_LENGTH || length >= MIN_TRUNCATED_LENGTH || value[length] === "/";
    if (isCut && value.startsWith(text.slice(start))) return start;
  }
  return undefined;
}

/** Finds all values before it replaces any, because masking one could leave the rest of another that overlaps it. */
function maskValues(text: string, values: readonly string[], plainWords?: ReadonlySet<string>): string {
  const ranges: TextSpan[] = [];
  for (const value of new Set(values)) {
    for (let start = text.indexOf(value); start >= 0; start = text.indexOf(value, start + value.length))
      ranges.push([start, start + value.length]);
    const truncated = findTruncatedValue(text, value);
    if (truncated !== undefined) ranges.push([truncated, text.length]);
  }

  let masked = "";
  let position = 0;
  for (const [start, end] of ranges.sort(([a], [b]) => a - b)) {
    if (plainWords && isPartOfName(text, [start, end], plainWords)) continue;
    if (start >= position) masked += text.slice(position, start) + MASK;
    position = Math.max(position, end);
  }
  return masked + text.slice(position);
}

function maskPieces(text: string, lines: readonly string[], plainWords: ReadonlySet<string>): string {
  const pieces = new Set(lines.flatMap((line) => line.match(PIECE) ?? []).filter(isDistinctive));
  return text.replace(PIECE, (piece, start: number) =>
    pieces.has(piece) && !isPartOfName(text, [start, start + piece.length], plainWords) ? MASK : piece,
  );
}

/** Masks the values of the Secrets that the pod references, and the hosts in them, which errors quote on their own. */
export function maskSecrets(informers: Informers, pod: Pod, text: string, atStart?: ConfigSnapshot): string {
  const lines = secretLinesOf(informers, pod, atStart);
  if (lines.length === 0) return text;
  const plainWords = plainWordsOf(pod);
  const hosts = new Set(lines.flatMap((line) => [...line.matchAll(HOST_IN_VALUE)].map(([, a, b]) => a ?? b)));
  for (const host of ["localhost", "127.0.0.1", ...plainWords]) hosts.delete(host);
  const masked = maskValues(text, lines.filter(isLongEnough).flatMap(spellingsOf), plainWords);
  const withoutHosts = masked.replace(HOST_WORD, (word) => (hosts.has(word) ? MASK : word));
  return maskPieces(withoutHosts, lines, plainWords);
}

/** Masks a host that a program has used, if it is a word of any Secret value, however short, and the spec does not show it. */
export function maskHost(informers: Informers, pod: Pod, host: string, atStart?: ConfigSnapshot): string {
  const name = host.replace(/\.$/, "").toLowerCase();
  if (plainWordsOf(pod).has(name)) return host;
  const isSecret = secretLinesOf(informers, pod, atStart).some((line) => wordsOf(line).includes(name));
  return isSecret ? MASK : maskSecrets(informers, pod, host, atStart);
}

/** Masks each word that a Secret's value has too, for texts that programs build from parts of one, such as a URL. */
export function maskWords(informers: Informers, pod: Pod, text: string, atStart?: ConfigSnapshot): string {
  const lines = secretLinesOf(informers, pod, atStart);
  const values = lines.filter(isLongEnough);
  const inUrls = values.flatMap((value) => [asUrlPath(value), percentDecode(value)]);
  const words = new Set([...lines, ...inUrls].flatMap(wordsOf));
  const plainWords = plainWordsOf(pod);
  for (const word of plainWords) if (!lines.includes(word)) words.delete(word);
  const masked = maskValues(text, [...values.flatMap(spellingsOf), ...inUrls.filter(isLongEnough)], plainWords);
  const withoutWords = masked.replace(HOST_WORD, (word) => (words.has(word.toLowerCase()) ? MASK : word));
  return maskPieces(withoutWords, lines, plainWords);
}

/** Lists the Secrets of a namespace, or of all, without Helm's large records. */
export const listAppSecrets = (informers: Informers, namespace: string | undefined): ConfigObject[] =>
  informers
    .informer<ConfigObject>(SECRETS)
    .list(namespace)
    .filter(({ metadata }) => metadata.labels?.owner !== "helm");

/** Also masks the values in base64, because a message about a Secret may quote its `data`. */
export function maskValuesOf(secrets: readonly ConfigObject[], text: string): string {
  const encoded = secrets.flatMap(encodedValuesOf);
  const lines = linesOf(secrets);
  const passwords = lines.flatMap((line) => PASSWORD_IN_URL.exec(line)?.[1] ?? []);
  return maskValues(text, [...encoded, ...lines, ...passwords].filter(isLongEnough).flatMap(spellingsOf));
}

/** The kubelet's error about a container's configuration can quote an expanded variable. */
export function maskSecretsInDecision(
  informers: Informers,
  pod: Pod,
  decision: ControllerDecision,
): ControllerDecision {
  const { container, isFailure, because } = decision;
  if (!container || !isFailure) return decision;
  const values = because.values.map((value) =>
    typeof value === "string" ? maskSecrets(informers, pod, value) : value,
  );
  return { ...decision, because: { ...because, values } };
}

export function maskSecretsInSkip(informers: Informers, pod: Pod, skip: SkippedCommand): SkippedCommand {
  // mockube writes this kind of record itself, and recognizes it by its text.
  if (incompleteDataOf(skip)) return skip;
  const [missing, failure] = [skip.missing, skip.failure].map((text) => text && maskSecrets(informers, pod, text));
  return { ...skip, missing, failure };
}
