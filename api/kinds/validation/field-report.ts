/**
 * Collects the errors of one part of an object. Field paths become text only when there is an error, so that valid
 * objects, which are validated on every write, do not pay for them.
 */

import type { FieldError } from "../../machinery/field.js";
import { duplicate, forbidden, invalid, notSupported, required, tooLong } from "../../machinery/field.js";
import { byteLength } from "../../machinery/names.js";

/** Returns a message for each way in which a value is malformed. */
type FieldValueFormat<T> = (value: T) => readonly string[];

/** In all methods, `field` is relative to the reported part, and "" is that part itself. */
export class FieldReport {
  /** All errors so far. Nested reports share this list. */
  readonly errors: FieldError[];

  constructor(
    private readonly name: string,
    private readonly parent?: FieldReport,
    private readonly key?: number | string,
  ) {
    this.errors = parent ? parent.errors : [];
  }

  path(field = ""): string {
    let own = this.parent ? this.parent.path(this.name) : this.name;
    if (this.key !== undefined) own += `[${this.key}]`;
    return own && field ? `${own}.${field}` : own || field;
  }

  /** Returns the report for a field, or for its entry with an index or map key. */
  at(field: string, key?: number | string): FieldReport {
    return new FieldReport(field, this, key);
  }

  each<T>(
    field: string,
    items: readonly T[] | null | undefined,
    check: (item: T, report: FieldReport, index: number) => void,
  ): void {
    if (!items) return;
    for (let i = 0; i < items.length; i++) check(items[i], this.at(field, i), i);
  }

  add(errors: FieldError | FieldError[]): void {
    if (!Array.isArray(errors)) this.errors.push(errors);
    else for (const error of errors) this.errors.push(error);
  }

  required(field: string, detail?: string): void {
    this.add(required(this.path(field), detail));
  }

  invalid(field: string, value: unknown, detail: string): void {
    this.add(invalid(this.path(field), value, detail));
  }

  forbidden(field: string, detail: string): void {
    this.add(forbidden(this.path(field), detail));
  }

  duplicate(field: string, value: unknown): void {
    this.add(duplicate(this.path(field), value));
  }

  /** Checks the format of a value, unless it is absent. Returns whether it passed. */
  checkFormat<T>(
    field: string,
    value: T | null | undefined,
    format: FieldValueFormat<T>,
    show?: (value: T) => unknown,
  ): boolean {
    if (value == null) return true;
    const messages = format(value);
    for (const message of messages) this.invalid(field, show ? show(value) : value, message);
    return messages.length === 0;
  }

  /** Checks that a value is not absent, empty or zero, and then its format. */
  checkRequired<T>(field: string, value: T | null | undefined, format?: FieldValueFormat<T>): void {
    if (!value) this.required(field);
    else if (format) this.checkFormat(field, value, format);
  }

  /** Checks that a value is listed, unless it is absent. */
  checkEnum(field: string, value: string | null | undefined, supported: readonly string[]): void {
    if (value != null && !supported.includes(value)) this.add(notSupported(this.path(field), value, supported));
  }

  checkRequiredEnum(field: string, value: string | undefined, supported: readonly string[]): void {
    if (value) this.checkEnum(field, value, supported);
    else this.required(field);
  }

  checkMaxBytes(field: string, value: string | undefined, max: number): void {
    if (value && byteLength(value) > max) this.add(tooLong(this.path(field), max));
  }
}

/** Returns the errors that `check` reports for the part at `path`. */
export function errorsAt(path: string, check: (report: FieldReport) => void): FieldError[] {
  const report = new FieldReport(path);
  check(report);
  return report.errors;
}

/** Returns the errors that `check` reports for the items of the list at `path`. */
export function errorsOfItems<T>(
  path: string,
  items: readonly T[] | null | undefined,
  check: (item: T, report: FieldReport, index: number) => void,
): FieldError[] {
  return items?.length ? errorsAt(path, (report) => report.each("", items, check)) : [];
}

/** Adds a detail to an error whose constructor takes none. */
export const withErrorDetail = (error: FieldError, detail: string): FieldError => ({
  ...error,
  message: `${error.message}: ${detail}`,
});
