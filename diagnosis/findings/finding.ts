import { escapeControlCharacters } from "../../api/kinds/text.js";
import type { ApiObject } from "../../client/api.js";
import { type Fix, type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import type { Classification, Severity } from "./codes.js";
import { FixPrinter, type FixStep } from "./fix-steps.js";
import type { PhraseTranslator } from "./sentence.js";

/** A problem, or something that was not really run, as reported by `mockube check` and `cluster.why`. */
export interface Finding {
  /** An error fails `mockube check`, a warning is a likely mistake, and a note says what was not verified. */
  readonly severity: "error" | "warning" | "note";
  /** A stable identifier for the type of finding, such as `UnknownTargetPort`. */
  readonly code: string;
  /** The object to change. */
  readonly object: NamedObject;
  /** Set by `mockube check PATH`, to the file that defines the object. */
  readonly file?: string;
  /**
   * The field to change, or "" if the evidence does not determine one, as when either side of a mismatch could be
   * wrong. List items are identified by name if they have one: `spec.ports[http].targetPort`.
   */
  readonly field: string;
  /** What is wrong: the cause on the first line, and one fact on each further line. */
  readonly message: string;
  /**
   * What to do, or a sentence that says that no fix is known. Commands are in backticks, and words in capitals, such as
   * `IMAGE`, are for you to fill in.
   */
  readonly fix: string;
  /** The steps of `fix`, if it has several. */
  readonly steps?: readonly FixStep[];
  /** False if no fix is known. */
  readonly hasFix?: boolean;
  /** An opaque identifier that the findings of one report share if they have the same cause. */
  readonly causeId?: string;
  /** For a note about a skipped command, the name of its container. */
  readonly skippedIn?: string;
  /** True for a `RealProgram` note about a real image. A note about a local program has the same code. */
  readonly isRealImage?: boolean;
  /** True for the warning that a volume's files are about to be erased. The text of a report begins with such a finding. */
  readonly isAboutFiles?: boolean;
  /** The lines with the error from the log of the container that failed. */
  readonly log?: readonly string[];
  /** The workload whose failure causes this one, such as the server of a client that cannot connect. */
  readonly causedBy?: NamedObject;
}

/** The code of the notes about skipped commands. */
export const NOT_RUN = "NotRun";

export interface FailedContainer {
  readonly pod: string;
  readonly container: string;
  /** Whether the run that failed is the one before the current one. */
  readonly isPrevious?: boolean;
  /** Whether to leave out the lines that a fork has inherited. */
  readonly isNewOnly?: boolean;
  /** Whether nothing but the log can explain the failure. */
  readonly isOnlyEvidence?: boolean;
  /** Set if the program itself has not failed. Of a simulated one, only the last error is quoted then. */
  readonly isOfServer?: boolean;
  /** Set if something else has ended the program. The end of its log shows how far it got. */
  readonly wasKilled?: boolean;
  /** The lines to quote, if the pod is gone. */
  readonly log?: readonly string[];
}

/** A finding before it is translated. */
export type RawFinding = Classification & FindingContent;

/** A rule's finding is about the object that the rule has checked, unless it names another. */
export type OwnFinding = Classification & Omit<FindingContent, "object"> & Partial<Pick<Finding, "object">>;

export interface FindingContent
  extends Pick<Finding, "object" | "causedBy" | "skippedIn" | "isRealImage" | "isAboutFiles"> {
  /** Only if the evidence determines it. */
  readonly field?: string | undefined;
  /** Set if `field` is one side of a mismatch, and the other may as well be wrong. The report then only mentions it. */
  readonly isMismatch?: boolean | undefined;
  /** The cause, in about 160 characters. */
  readonly message: Phrase;
  /** What mockube saw that bears on the cause. Each gets its own line. */
  readonly facts?: readonly Phrase[] | undefined;
  /** Only if the evidence determines it. */
  readonly fix?: Fix | undefined;
  /** From `causeIdOf`. Default: that of the field, the message and the facts. */
  readonly causeId?: string | undefined;
  /** Identifies the dangling reference that is the cause, so that it is reported once. */
  readonly danglingId?: string | undefined;
  /** Whether `mockube why` already prints this problem as a reason. The finding then adds only the field's name. */
  readonly repeatsReasons?: boolean;
  /** Whether it quotes a controller that says that its own object is not ready. */
  readonly isVerdict?: boolean;
  /** Set for a note on the settings that a server has ignored. `why` prints it only for a pod. */
  readonly isAboutSettings?: boolean;
  /** Other objects that the map marks, such as the claim of a workload. */
  readonly concerns?: readonly NamedObject[];
  /** The Secret whose value has changed, or the object that is missing. */
  readonly subject?: NamedObject | undefined;
  /** The fields of a refused update, as its message lists them. */
  readonly refusedFields?: readonly string[];
  /** The container whose log is included in the report. */
  readonly failedContainer?: FailedContainer;
}

export const formatLog = (log: readonly string[] = []): string[] => log.map((line) => `  | ${line}`);

export const formatObject = ({ kind, name }: NamedObject): string => `${kind.toLowerCase()}/${name}`;

export const keyOfObject = ({ kind, namespace = "", name }: NamedObject): string => `${kind}/${namespace}/${name}`;

/** Names an object as kubectl's arguments would. */
export const formatTarget = (object: NamedObject): string =>
  formatObject(object) + (object.namespace && object.namespace !== "default" ? ` -n ${object.namespace}` : "");

const SEVERITIES: Readonly<Record<Severity, Phrase>> = {
  error: say`error`,
  warning: say`warning`,
  note: say`note`,
};

export function formatHeadline(
  { severity, code, file, object, message }: Finding,
  translate: PhraseTranslator,
): string {
  const parts = [translate(SEVERITIES[severity]), file, object.kind && formatTarget(object), message.split("\n", 1)[0]];
  return escapeControlCharacters(`${parts.filter(Boolean).join(": ")} [${code}]`);
}

/** `others` have the same cause. The fix covers their objects too. */
export function formatFinding(
  finding: Finding,
  translate: PhraseTranslator,
  fixes = new FixPrinter(translate),
  others: readonly Finding[] = [],
): string[] {
  const { object, field, message, log } = finding;
  const targets = [...new Set(others.map((other) => formatTarget(other.object)))].filter(
    (target) => target !== formatTarget(object),
  );
  const details = [
    ...message.split("\n").slice(1),
    ...(field ? [translate(say`field: ${field}`)] : []),
    ...(targets.length > 0 ? [translate(say`the same in ${targets.length} more: ${formatList(targets)}`)] : []),
    ...fixes.format(
      [finding, ...others].filter(({ hasFix = true }) => hasFix),
      formatTarget(object),
    ),
  ];
  const lines = [...details.map((detail) => `  ${detail}`), ...formatLog(log)];
  return [formatHeadline(finding, translate), ...lines.map(escapeControlCharacters)];
}

const MAX_LISTED = 8;

/** Lists each value once, and shortens a long list. */
export function formatList(values: readonly (string | number)[]): string {
  const unique = [...new Set(values)];
  return `${unique.slice(0, MAX_LISTED).join(", ")}${unique.length > MAX_LISTED ? ", …" : ""}`;
}

export const namesOf = (objects: readonly Pick<ApiObject, "metadata">[]): string[] =>
  objects.map(({ metadata }) => metadata.name ?? "");

export const nameClaims = (names: readonly string[]): Phrase =>
  new Set(names).size === 1 ? say`claim ${names[0]}` : say`claims ${formatList(names)}`;
