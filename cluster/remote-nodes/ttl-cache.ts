/** Answers that are valid for a while. Callers that ask at the same time share one question. */
export class TtlCache<T> {
  private readonly entries = new Map<string, { readonly answer: Promise<T>; until: number }>();
  /** The oldest answers go first: what clients send must not fill the memory. */
  static readonly MAX_ENTRIES = 1000;

  constructor(private readonly now: () => number) {}

  getOrLoad(key: string, load: () => Promise<T>, ms: number | ((answer: T) => number)): Promise<T> {
    const known = this.entries.get(key);
    if (known && this.now() < known.until) return known.answer;
    this.entries.delete(key);
    const made = { answer: load(), until: Number.POSITIVE_INFINITY };
    this.entries.set(key, made);
    made.answer.then(
      (answer) => {
        made.until = this.now() + (typeof ms === "number" ? ms : ms(answer));
      },
      () => {
        if (this.entries.get(key) === made) this.entries.delete(key);
      },
    );
    if (this.entries.size > TtlCache.MAX_ENTRIES) this.entries.delete(this.entries.keys().next().value as string);
    return made.answer;
  }
}
