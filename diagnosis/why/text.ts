/** Lays out the text of `mockube why`. Its first line is the answer. */
import { escapeControlCharacters } from "../../api/kinds/text.js";
import type { Phrase } from "../../client/explanations/phrase.js";
import { describeEffects } from "../causes/index.js";
import { type Finding, formatFinding, formatHeadline, formatLog, formatTarget } from "../findings/finding.js";
import { FixPrinter } from "../findings/fix-steps.js";
import { foldPods } from "../findings/folding.js";
import { hasRules } from "../rules/index.js";
import { describeEnd, type StatedCause } from "./causes.js";
import type { FindingRole, PlacedFinding } from "./findings.js";
import { describeIdleObject, isExplained } from "./idle.js";
import type { Question } from "./types.js";

export interface Answer {
  readonly causes: readonly StatedCause[];
  readonly placed: readonly PlacedFinding[];
  readonly clockHint: string | undefined;
  /** It gets the second line. */
  readonly lastChange: Phrase | undefined;
  /** Single lines about the object's storage, its URLs and its setup. */
  readonly remarks: readonly Phrase[];
  /** Blocks of lines about its pods, which are folded if they differ only in the pod. */
  readonly aboutPods: readonly (readonly string[])[];
  /** How to run the skipped commands for real. */
  readonly advice: readonly Phrase[];
}

/** The warnings about something that has failed, and not about a likely mistake. */
const FAILURE_WARNINGS: readonly string[] = [
  "StuckRun",
  "Refused",
  "LivenessProbeFails",
  "WarningEvent",
  "ReportsFailure",
];

const indent = (line: string): string => `  ${line}`;
const firstLineOf = (message: string): string => message.split("\n", 1)[0];

/** Selects findings with their notes last. */
const select = (placed: readonly PlacedFinding[], ...roles: FindingRole[]): Finding[] =>
  placed
    .flatMap(({ role, finding }) => (roles.includes(role) ? finding : []))
    .sort((a, b) => Number(a.severity === "note") - Number(b.severity === "note"));

/** Whether the answer says that the object is ready, or that nothing is known against it. */
export function isUntroubled({ kind, chains }: Question, placed: readonly PlacedFinding[]): boolean {
  const problems = select(placed, "problem", "neighbour", "caveat");
  if (chains.length > 0 || select(placed, "verdict").length > 0) return false;
  // No status says whether a Service or an Ingress works. Only warnings do, such as that of a closed port.
  const hasWarning = select(placed, "problem", "neighbour").some(({ severity }) => severity !== "note");
  if (hasWarning && (kind.kind === "Service" || kind.kind === "Ingress")) return false;
  if (isExplained(kind)) return problems.every(({ severity }) => severity !== "error");
  return !hasRules(kind) || problems.length === 0;
}

const isFailureFinding = ({ severity, code }: Finding): boolean =>
  severity === "error" || (severity === "warning" && FAILURE_WARNINGS.includes(code));

/** Tells whether the object itself fails, or only requests of it or to it. A wait or a likely mistake is neither. */
export function classifyTrouble(
  question: Question,
  { causes, placed }: Pick<Answer, "causes" | "placed">,
): "failure" | "requests" | undefined {
  const failures = causes.filter(({ root }) => root.isFailure);
  const others = placed.filter(({ finding }) => finding.code !== "Refused");
  if (failures.some(({ root }) => root.reason.by !== "network")) return "failure";
  if (select(others, "problem", "verdict").some(isFailureFinding)) return "failure";
  if (causes.length === 0 && !isUntroubled(question, others)) return "failure";
  return failures.length > 0 || others.length < placed.length ? "requests" : undefined;
}

/** Prints the parts of one answer. They must be requested in their final order, because each fix is printed only once. */
class AnswerPrinter {
  readonly #fixes: FixPrinter;

  constructor(
    private readonly question: Question,
    private readonly answer: Answer,
  ) {
    this.#fixes = new FixPrinter(question.translate);
  }

  fold(blocks: readonly (readonly string[])[]): string[] {
    return foldPods(blocks, () => this.question.ref.name, this.question.translate).flat();
  }

  /** Leaves out a finding whose cause is stated elsewhere in the answer. */
  findings(...roles: FindingRole[]): string[] {
    const stated = this.answer.causes.map(({ message }) => firstLineOf(message));
    const distinct = select(this.answer.placed, ...roles).filter(
      ({ causeId, message }, i, all) =>
        !stated.includes(firstLineOf(message)) && all.findIndex((other) => other.causeId === causeId) === i,
    );
    return this.fold(distinct.map((finding) => formatFinding(finding, this.question.translate, this.#fixes)));
  }

  /** `why` of the other object has the rest. */
  neighbours(): string[] {
    const lines = select(this.answer.placed, "neighbour").map((finding) =>
      formatHeadline(finding, this.question.translate),
    );
    return [...new Set(lines)];
  }

  /** Each cause has its facts, its fix, and the chain that leads to it from the explained object. */
  causes(): string[] {
    const { question, answer } = this;
    const { now, translate } = question;
    const blocks = answer.causes.map((cause) => {
      const { root, message, log } = cause;
      const [first, ...facts] = message.split("\n");
      const details = [
        ...facts,
        ...[root.attempts ?? [], describeEnd(question, cause)].flat().map(translate),
        ...this.#fixes.format([cause], formatTarget(root.reason.about)),
        ...describeEffects(root, now, translate).map(translate),
      ];
      // Messages and names are untrusted input, and may contain line breaks.
      return [first, ...details.map(indent), ...formatLog(log)].map(escapeControlCharacters);
    });
    return [...this.fold(blocks), ...(answer.clockHint ? [indent(answer.clockHint)] : [])];
  }
}

function formatTrouble(question: Question, answer: Answer, print: AnswerPrinter): string[] {
  const { kind, stored, chains, translate } = question;
  const { causes, placed } = answer;
  const problems = (): string[] => [...print.findings("problem"), ...print.neighbours()];
  if (chains.length === 0) {
    const state = stored && isUntroubled(question, placed) ? [translate(describeIdleObject(kind, stored))] : [];
    return [...problems(), ...state.map(escapeControlCharacters)];
  }
  // A failure matters more than a wait that ends by itself, such as a CronJob's wait for its next run.
  const hasFailure = select(placed, "problem", "neighbour").some(isFailureFinding);
  return hasFailure && !causes.some(({ root }) => root.isFailure)
    ? [...problems(), ...print.causes()]
    : [...print.causes(), ...problems().map(indent)];
}

export function formatAnswer(question: Question, answer: Answer): string {
  const print = new AnswerPrinter(question, answer);
  const formatRemark = (remark: Phrase): string => indent(escapeControlCharacters(question.translate(remark)));
  // A claim's own fate comes before that of its neighbours.
  const isOwnFirst = answer.causes.some(({ root }) => root.isAboutFiles);
  const files = (): string[] => print.findings("files");
  const others = (): string[] => [...print.findings("verdict"), ...formatTrouble(question, answer, print)];
  const trouble = isOwnFirst ? [...others(), ...files()] : [...files(), ...others()];
  const caveats = print.findings("caveat");
  const lines = [
    ...trouble,
    ...(trouble.length > 0 ? caveats.map(indent) : caveats),
    ...answer.remarks.map(formatRemark),
    ...print.fold(answer.aboutPods),
    ...select(
      answer.placed.filter(({ raw }) => !raw.isAboutSettings || question.ref.kind === "Pod"),
      "skipped",
    ).map(({ message }) => message),
    ...answer.advice.map(formatRemark),
  ];
  return (answer.lastChange ? lines.toSpliced(1, 0, formatRemark(answer.lastChange)) : lines).join("\n");
}
