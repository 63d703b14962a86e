/** Holds back what is delivered to a frozen process or over a broken path, and delivers it later in order. */
export class Backlog {
  private holds = 0;
  private readonly deliveries = new Set<() => void>();

  get isHeld(): boolean {
    return this.holds > 0;
  }

  get size(): number {
    return this.deliveries.size;
  }

  /** Holds may overlap. Each needs its own `release`. */
  hold(): void {
    this.holds++;
  }

  release(): void {
    this.holds--;
    // The loop also visits what a delivery adds.
    for (const deliver of this.deliveries) {
      if (this.isHeld) return;
      this.deliveries.delete(deliver);
      deliver();
    }
  }

  add(deliver: () => void): void {
    if (this.isHeld || this.size > 0) this.deliveries.add(deliver);
    else deliver();
  }

  discard(): void {
    this.deliveries.clear();
  }
}

/** A backlog exists only once a fault has needed it. */
export function deliverThrough(backlog: Backlog | undefined, deliver: () => void): void {
  if (backlog) backlog.add(deliver);
  else deliver();
}
