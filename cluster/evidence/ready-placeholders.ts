/** Counts the placeholders that were Ready, for one line of the report at the end of a run. */

const MAX_RECORDED = 1000;
const MAX_LISTED = 3;

/** A cluster shares this record with its forks. Replicas count once, as do the copies in forks and other namespaces. */
export class ReadyPlaceholders {
  /** As in `deployment/shop (example.com/shop:2)`, oldest first. */
  private readonly names = new Set<string>();
  private readonly images = new Set<string>();
  private takenCount = 0;

  add(workload: string, image: string): void {
    if (this.names.size >= MAX_RECORDED) return;
    this.names.add(`${workload} (${image})`);
    this.images.add(image);
  }

  hasImage(image: string): boolean {
    return this.images.has(image);
  }

  describeAll(): string | undefined {
    return this.describeFrom(0);
  }

  /** Leaves out what an earlier call has counted. */
  takeNew(): string | undefined {
    const line = this.describeFrom(this.takenCount);
    this.takenCount = this.names.size;
    return line;
  }

  private describeFrom(start: number): string | undefined {
    const names = [...this.names].slice(start);
    if (names.length === 0) return undefined;
    const count = `${this.names.size >= MAX_RECORDED ? "at least " : ""}${names.length}${start > 0 ? " more" : ""}`;
    const statement =
      names.length === 1
        ? "container was Ready, although mockube did not run its image"
        : "containers were Ready, although mockube did not run their images";
    return `${count} ${statement}: ${names.slice(0, MAX_LISTED).join(", ")}${names.length > MAX_LISTED ? ", …" : ""}`;
  }
}
