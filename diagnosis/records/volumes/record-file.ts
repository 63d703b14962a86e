/** A bounded map that is saved as lines of JSON, so that a change costs only its own line. */
import { appendFileSync, mkdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { assertDiskRoom } from "../../../host/files/disk-headroom.js";
import { replaceFileSync } from "../../../host/files/replace-file.js";

/** The entry that was changed longest ago is dropped first. */
export const MAX_RECORDS = 1000;

/** A line starts with its separator, so that it stays readable after a line that a crash has cut short. */
const formatLine = (entry: readonly unknown[]): string => `\n${JSON.stringify(entry)}`;

function readLines(file: string): string[] {
  try {
    return readFileSync(file, "utf8").split("\n").slice(1);
  } catch {
    // Most namespaces have no file.
    return [];
  }
}

export class RecordFile<T> {
  readonly #entries = new Map<string, T>();
  #lineCount = 0;
  #hasUnsavedChanges = false;

  /** `tryWrite` runs a write, and handles its error. The entries that `isMinor` selects are dropped before the others. */
  constructor(
    private readonly file: string,
    private readonly tryWrite: (write: () => void) => void,
    private readonly isMinor: (value: T) => boolean = () => true,
  ) {
    for (const line of readLines(file)) {
      try {
        const [key, value] = JSON.parse(line);
        this.#change(key, value);
      } catch {
        // See formatLine.
      }
    }
  }

  get entries(): ReadonlyMap<string, T> {
    return this.#entries;
  }

  get isSaved(): boolean {
    return !this.#hasUnsavedChanges;
  }

  /** `undefined` removes the entry. */
  set(key: string, value: T | undefined): void {
    if (JSON.stringify(this.#entries.get(key)) === JSON.stringify(value)) return;
    this.#change(key, value);
    const mustRewrite = this.#hasUnsavedChanges || this.#lineCount > 2 * MAX_RECORDS;
    this.#hasUnsavedChanges = true;
    this.tryWrite(() => {
      const folder = path.dirname(this.file);
      const text = mustRewrite ? [...this.#entries].map(formatLine).join("") : formatLine([key, value]);
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      assertDiskRoom(folder, text.length);
      (mustRewrite ? replaceFileSync : appendFileSync)(this.file, text, { mode: 0o600 });
      if (mustRewrite) this.#lineCount = this.#entries.size;
      this.#hasUnsavedChanges = false;
    });
  }

  #change(key: string, value: T | undefined): void {
    this.#lineCount++;
    this.#entries.delete(key);
    if (value) this.#entries.set(key, value);
    if (this.#entries.size > MAX_RECORDS) this.#entries.delete(this.#findExpendableKey());
  }

  #findExpendableKey(): string {
    for (const [key, value] of this.#entries) if (this.isMinor(value)) return key;
    return this.#entries.keys().next().value ?? "";
  }
}
