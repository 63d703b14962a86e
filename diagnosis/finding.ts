import { escapeControlCharacters } from "../api/kinds/text.js";
import type { NamedObject } from "../client/component/journal.js";
import { type Phrase, say } from "../client/component/phrase.js";
import type { PhraseTranslator } from "./sentence.js";

/** A problem, or something that was not really run, as reported by `mockube check` and `cluster.why`. */
export interface Finding {
  /** An error fails `mockube check`, a warning is a likely mistake, and a note says what was not verified. */
  readonly severity: "error" | "warning" | "note";
  /** A stable identifier for the type of finding, such as `UnknownTargetPort`. */
  readonly code: string;
  /** The object to change. */
  readonly object: NamedObject;
  /** The field to look at. List items are identified by name if they have one: `spec.ports[http].targetPort`. */
  readonly field: string;
  /** What is wrong. */
  readonly message: string;
  /** What to do. Commands are in backticks, and words in capitals, such as `IMAGE`, are for you to fill in. */
  readonly fix: string;
  /** The last log lines of the container that failed. Only `mockube check` sets it. */
  readonly log?: readonly string[];
  /** The workload whose failure causes this one, such as the server of a client that cannot connect. */
  readonly causedBy?: NamedObject;
}

/** The code of the notes about skipped commands. */
export const NOT_RUN = "NotRun";

/** A finding before it is translated. */
export interface RawFinding extends Omit<Finding, "message" | "fix" | "log"> {
  readonly message: Phrase;
  readonly fix: Phrase;
  /** Whether `mockube why` already prints this problem as a reason. The finding then adds only the field's name. */
  readonly repeatsReasons?: boolean;
  /** The container whose log is included in the report. */
  readonly failedContainer?: { readonly pod: string; readonly container: string };
}

export const translateFinding = (
  { severity, code, object, field, message, fix, causedBy }: RawFinding,
  translate: PhraseTranslator,
): Finding => ({
  severity,
  code,
  object,
  field,
  message: escapeControlCharacters(translate(message)),
  fix: escapeControlCharacters(translate(fix)),
  ...(causedBy ? { causedBy } : {}),
});

export const formatObject = ({ kind, name }: NamedObject): string => `${kind.toLowerCase()}/${name}`;

const SEVERITIES: Readonly<Record<Finding["severity"], Phrase>> = {
  error: say`error`,
  warning: say`warning`,
  note: say`note`,
};

export function formatFinding(
  { severity, object, field, message, fix, log = [] }: Finding,
  translate: PhraseTranslator,
): string[] {
  const namespace = object.namespace && object.namespace !== "default" ? ` -n ${object.namespace}` : "";
  return [
    `${translate(SEVERITIES[severity])}: ${formatObject(object)}${namespace}: ${message}`,
    `  ${translate(say`field: ${field}`)}`,
    `  ${translate(say`fix: ${fix}`)}`,
    ...log.map((line) => `  | ${line}`),
  ].map(escapeControlCharacters);
}

const MAX_LISTED = 8;

/** Lists each value once, and shortens a long list. */
export function formatList(values: readonly (string | number)[]): string {
  const unique = [...new Set(values)];
  return `${unique.slice(0, MAX_LISTED).join(", ")}${unique.length > MAX_LISTED ? ", …" : ""}`;
}
