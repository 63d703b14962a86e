/**
 * Collects unique errors and counts passed checks, like kube-openapi's validate.Result. If all alternatives of an
 * `anyOf` or `oneOf` fail, the one with the highest count is reported.
 */
import { type FieldError, MAX_FIELD_ERRORS } from "../../../../machinery/field.js";

/**
 * A validation error that is not yet a FieldError. `name` is the field's path within the validated value, or undefined
 * if the error belongs to no field.
 */
export interface SchemaViolation {
  readonly message: string;
  readonly name: string | undefined;
  toFieldError(field: string): FieldError;
}

export class SchemaReport {
  readonly errors: SchemaViolation[] = [];
  /** A score for how well the value matched the schema. It grows with the checks that were run or passed. */
  matchCount = 0;
  #messages: Set<string> | undefined;

  get errorCount(): number {
    return this.errors.length;
  }

  /** Whether the error limit has been reached. */
  get isFull(): boolean {
    return this.errors.length >= MAX_FIELD_ERRORS;
  }

  add(error: SchemaViolation): void {
    if (this.isFull) return;
    this.#messages ??= new Set();
    if (this.#messages.has(error.message)) return;
    this.#messages.add(error.message);
    this.errors.push(error);
  }

  merge(other: SchemaReport): void {
    for (const error of other.errors) this.add(error);
    this.matchCount += other.matchCount;
  }

  /** Removes the errors after the first `size`. */
  truncate(size: number): void {
    for (const { message } of this.errors.splice(size)) this.#messages?.delete(message);
  }
}
