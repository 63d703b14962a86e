/** Keeps the values of a recording out of reports. Pure. */
import { isRecord, stringifyLossless } from "../../../api/machinery/exact.js";
import type { ManifestObject } from "../../../cluster/manifests/read.js";
import { maskValuesOf } from "../../../diagnosis/containers/secret-masking.js";
import { FINDINGS, type FindingCode } from "../../../diagnosis/findings/codes.js";
import { formatList, formatTarget } from "../../../diagnosis/findings/finding.js";
import type { PathReport, Rehearsal } from "../record.js";
import { decodeSecret } from "../secret-values.js";
import type { FileFinding, RenderedRevision, RenderedUnit } from "../types.js";
import type { RecordedState } from "./state.js";

type PrivateValues = RecordedState["privateValues"];

/** A shorter value, such as a number of replicas, cannot be told from the report's own words and numbers. */
const MIN_WORD_LENGTH = 3;

function listLeaves(value: unknown): string[] {
  if (Array.isArray(value) || isRecord(value)) return Object.values(value).flatMap(listLeaves);
  return typeof value === "string" || typeof value === "number" ? [String(value)] : [];
}

const asWord = (value: string): RegExp => new RegExp(`(?<![a-z\\d])${RegExp.escape(value)}(?![a-z\\d])`, "gi");

/** A value is not private if the new revision shows it outside its Secrets, or if it is a part of an object's name. */
export function listPrivateValues(
  releaseValues: readonly unknown[],
  loaded: readonly ManifestObject[],
  current: RenderedRevision,
): PrivateValues {
  const shown = current.objects.filter(({ object }) => object.kind !== "Secret");
  const names = loaded.map(({ object }) => object.metadata.name);
  const publicText = stringifyLossless([shown.map(({ object }) => object), names]);
  const selectPrivate = (values: readonly string[]): string[] =>
    [...new Set(values)].filter(
      (value) => value.length >= MIN_WORD_LENGTH && !(publicText.includes(value) && asWord(value).test(publicText)),
    );
  const secrets = loaded.filter(({ object }) => object.kind === "Secret" && object.metadata.labels?.owner !== "helm");
  return {
    ofRelease: selectPrivate(listLeaves(releaseValues)),
    ofSecrets: selectPrivate(secrets.flatMap(({ object }) => [...decodeSecret(object).values()])),
  };
}

/** `maskValuesOf` leaves short values alone, so those are masked where they are a whole word. */
const MAX_WORD_LENGTH = 5;

function createMask({ ofRelease, ofSecrets }: PrivateValues): (text: string) => string {
  const values = [...ofRelease, ...ofSecrets];
  const encoded = values.map((value) => Buffer.from(value).toString("base64"));
  const secrets = [{ metadata: {}, data: Object.fromEntries(encoded.entries()) }];
  const words = values.filter((value) => value.length <= MAX_WORD_LENGTH).map(asWord);
  return (text) => words.reduce((rest, word) => rest.replace(word, "***"), maskValuesOf(secrets, text));
}

/** Masks the private values in all that can quote a recorded object. */
export function adaptToRecording(
  report: PathReport,
  { old, rehearsal }: Pick<RenderedUnit, "old"> & { readonly rehearsal?: Rehearsal | undefined },
): PathReport {
  if (!old?.recording) return report;
  const mask = createMask(old.recording.privateValues);
  const unloaded = formatList(rehearsal?.unloaded?.map(formatTarget) ?? []);
  const notChecked = report.notChecked.map((part) => (part.file ? { ...part, what: mask(part.what) } : part));
  if (unloaded) notChecked.push({ what: `the recorded ${unloaded}, which mockube refuses` });
  const maskFinding = (finding: FileFinding): FileFinding => ({
    ...finding,
    message: mask(finding.message),
    fix: mask(finding.fix),
    steps: finding.steps?.map((step) => ({
      ...step,
      text: mask(step.text),
      command: step.command && mask(step.command),
    })),
    log: finding.log?.map(mask),
  });
  return {
    ...report,
    reason: report.reason && mask(report.reason),
    findings: report.findings.map(maskFinding),
    changes: report.changes.map((change) => ({
      ...change,
      images: change.images?.map((image) => ({ ...image, from: image.from && mask(image.from) })),
    })),
    // The recording has answered that question.
    needs: report.needs.filter(({ kind }) => kind !== "CustomResourceDefinition"),
    notChecked,
  };
}

const SEE_OUTPUT = "The command's output has the details, which may show recorded values";

/** The first sentence of the code's meaning, without its links. */
function describeCode(code: string): string {
  const meaning = Object.hasOwn(FINDINGS, code) ? FINDINGS[code as FindingCode].meaning : code;
  return meaning.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").split(/\.(?: |$)|:?<ul>/, 1)[0];
}

/**
 * For a report that others read. Any message can quote a recorded object in any spelling, so this keeps only verdicts,
 * codes, files and the names of objects.
 */
export function withoutRecordedValues(report: PathReport): PathReport {
  const findings = report.findings.map(({ severity, code, object, file, line }) => {
    return { severity, code, object, file, line, message: describeCode(code), field: "", fix: "", hasFix: false };
  });
  return {
    ...report,
    reason: report.reason && "the command's output says why",
    remark: [report.remark, findings.length > 0 && SEE_OUTPUT].filter(Boolean).join(". "),
    findings,
    changes: report.changes.map((change) => ({
      ...change,
      images: change.images?.map((image) => ({ ...image, from: image.from && "(recorded)" })),
    })),
    // A part with a file can quote what a test has printed.
    notChecked: report.notChecked.map((part) =>
      part.file ? { ...part, what: "what the command's output lists" } : part,
    ),
  };
}
