/** Lets users silence the findings that they have judged to be deliberate. */
import type { ApiObject } from "../../client/api.js";
import type { FindingCode } from "./codes.js";
import type { RawFinding } from "./finding.js";

/** An annotation with finding codes, separated by commas. */
export const IGNORE_WARNINGS = "mockube.dev/ignore-warnings";

export const ignoredCodesOf = (object: ApiObject | undefined): string[] =>
  object?.metadata.annotations?.[IGNORE_WARNINGS]?.split(/[\s,]+/) ?? [];

/**
 * Nothing may need the port or the claim, and what a CronJob lacks may arrive before its first run. A workload that does
 * fail has an error of its own.
 */
const SILENCEABLE_ERRORS: readonly FindingCode[] = ["UnknownTargetPort", "UnboundClaim", "DanglingReference"];

/** Other errors cannot be silenced: a check must not pass on a broken cluster. */
export const isIgnored = (
  { severity, code }: Pick<RawFinding, "severity" | "code">,
  ignoredCodes: readonly string[],
): boolean => (severity !== "error" || SILENCEABLE_ERRORS.includes(code)) && ignoredCodes.includes(code);
