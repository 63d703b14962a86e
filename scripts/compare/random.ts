import { createHash } from "node:crypto";

/** Random choices that depend only on a seed. */
export class SeededChoices {
  private draws = 0;

  constructor(private readonly seed: string) {}

  /** An integer from `min` to `max`, inclusive. */
  integer(min: number, max: number): number {
    const hash = createHash("sha256")
      .update(`${this.seed} ${this.draws++}`)
      .digest();
    return min + (hash.readUInt32BE() % (max - min + 1));
  }

  chance(percent: number): boolean {
    return this.integer(1, 100) <= percent;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.integer(0, items.length - 1)];
  }

  /** Returns the text with the given probability, and otherwise an empty string. */
  maybe(percent: number, text: string): string {
    return this.chance(percent) ? text : "";
  }

  list<T>(min: number, max: number, create: (index: number) => T): T[] {
    return Array.from({ length: this.integer(min, max) }, (_, index) => create(index));
  }
}
