import { UserError } from "../../../../host/user-error.js";

export const IGNORE_VARIABLE = "MOCKUBE_KIND_IGNORE_UNSUPPORTED";
const MAX_LISTED = 20;

const abridge = (items: readonly string[]): readonly string[] =>
  items.length > MAX_LISTED ? [...items.slice(0, MAX_LISTED), `and ${items.length - MAX_LISTED} more`] : items;

/** Collects what the user must know about the translation of a kind configuration. */
export class TranslationReport {
  private readonly refusals = new Set<string>();
  private readonly skipped = new Set<string>();
  private readonly notes = new Set<string>();

  /** Records a setting that mockube lacks, and that clients could miss. */
  refuse(setting: string, reason?: string): void {
    this.refusals.add(reason ? `${setting} is not supported: ${reason}` : `${setting} is not supported`);
  }

  /** Records a setting that makes no difference to clients. */
  skip(setting: string): void {
    this.skipped.add(setting);
  }

  note(text: string): void {
    this.notes.add(text);
  }

  /** Returns the warnings to print. Throws the refusals, unless they are to be ignored. */
  conclude(ignoresUnsupported: boolean): string[] {
    const refusals = abridge([...this.refusals]);
    if (refusals.length > 0 && !ignoresUnsupported)
      throw new UserError([...refusals, `to create the cluster without these settings, set ${IGNORE_VARIABLE}=1`]);
    const skipped = abridge([...this.skipped]).join(", ");
    return [...refusals, ...(skipped ? [`these settings have no effect: ${skipped}`] : []), ...this.notes];
  }
}
