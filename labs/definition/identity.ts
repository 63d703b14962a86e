/** Tells whether saved work belongs to a lab. Names are not enough: two courses may each have a `lab1`. */
import { createHash } from "node:crypto";
import { realpathSync } from "node:fs";
import path from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { isBuiltIn, type Lab, labReference, textsInLanguage } from "./format.js";

export interface LabIdentity {
  /** A built-in lab's name, or a lab's folder. */
  readonly reference: string;
  /** A hash of each step, by which a lab is recognized in another folder. Unknown if only its path was stored. */
  readonly stepHashes?: readonly string[];
}

export function identityOf(lab: Lab): LabIdentity {
  const stepHashes = lab.steps.map(({ checks }, i) => {
    const conditions = checks.map(({ get, holds, run, script, prints }) => [get, holds, run, script?.text, prints]);
    const content = checks.length > 0 ? conditions : textsInLanguage(lab, "en").steps[i].text;
    return createHash("sha256").update(JSON.stringify(content)).digest("hex").slice(0, 12);
  });
  return { reference: labReference(lab), stepHashes };
}

/** Whether the lab is where the saved one was. It then counts as the same, however it was edited. */
export function isAtSamePlace({ reference }: LabIdentity, lab: Lab): boolean {
  const isSameFolder = (): boolean =>
    path.isAbsolute(reference) && realpathSync(reference) === realpathSync(lab.folder);
  return unlessThrows(() => reference === labReference(lab) || isSameFolder()) ?? false;
}

/** Whether a lab in another folder has the saved lab's name, and the checks of most of its steps. */
export function resembles({ reference, stepHashes }: LabIdentity, lab: Lab): boolean {
  if (!path.isAbsolute(reference) || isBuiltIn(lab) || path.basename(reference) !== lab.name) return false;
  if (!stepHashes) return true;
  const current = new Set(identityOf(lab).stepHashes);
  return stepHashes.filter((hash) => current.has(hash)).length > stepHashes.length / 2;
}

export const isSameLab = (saved: LabIdentity, lab: Lab): boolean => isAtSamePlace(saved, lab) || resembles(saved, lab);
