/**
 * The findings of a validation so far, as kube-openapi's validate.Result keeps them: each message once, and the number
 * of passed checks. This number decides which of several alternatives reports its errors.
 */
import { type FieldError, MAX_FINDINGS } from "../../../../machinery/field.js";

/** One finding, before the path of the object is known. `name` is undefined where the finding belongs to no field. */
export interface SchemaFinding {
  readonly message: string;
  readonly name: string | undefined;
  error(field: string): FieldError;
}

export class SchemaReport {
  readonly findings: SchemaFinding[] = [];
  matches = 0;
  #messages: Set<string> | undefined;

  get size(): number {
    return this.findings.length;
  }

  /** Whether more findings would not be reported. */
  get isFull(): boolean {
    return this.findings.length >= MAX_FINDINGS;
  }

  add(finding: SchemaFinding): void {
    if (this.isFull) return;
    this.#messages ??= new Set();
    if (this.#messages.has(finding.message)) return;
    this.#messages.add(finding.message);
    this.findings.push(finding);
  }

  merge(other: SchemaReport): void {
    for (const finding of other.findings) this.add(finding);
    this.matches += other.matches;
  }

  /** Removes the findings after the first `size`. */
  cutTo(size: number): void {
    for (const { message } of this.findings.splice(size)) this.#messages?.delete(message);
  }
}
