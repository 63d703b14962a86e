import type { AuditRecord } from "../../server/audit/event.js";

/** The maximum total size of the buffered request bodies. Other fields are small and are not counted. */
const MAX_BYTES = 64 * 1024 * 1024;

const size = ({ requestObject }: AuditRecord): number => requestObject?.length ?? 0;

/** A bounded buffer of audit events, oldest first. An event that is added twice keeps its position. */
export class RecentRequests {
  private events: (AuditRecord | undefined)[] = [];
  /** The index of the first event that is not dropped. */
  private first = 0;
  private bytes = 0;
  /**
   * The events of unfinished requests, such as watches, and their sizes. Each event is added again when its request
   * ends.
   */
  private readonly open = new Map<AuditRecord, number>();
  dropped = 0;

  constructor(private readonly keep: number) {}

  add(event: AuditRecord): void {
    const before = this.open.get(event);
    if (before === undefined) {
      this.events.push(event);
      if (event.stage === "ResponseStarted") this.open.set(event, size(event));
    } else this.open.delete(event);
    this.bytes += size(event) - (before ?? 0);
    while (this.events.length - this.first > this.keep || this.bytes > MAX_BYTES) this.drop();
  }

  get all(): readonly AuditRecord[] {
    return this.events.slice(this.first) as AuditRecord[];
  }

  clear(): void {
    this.events = [];
    this.first = this.bytes = this.dropped = 0;
    this.open.clear();
  }

  private drop(): void {
    const oldest = this.events[this.first] as AuditRecord;
    this.events[this.first++] = undefined;
    this.bytes -= this.open.get(oldest) ?? size(oldest);
    this.open.delete(oldest);
    this.dropped++;
    // compact only when half of the array is unused, for amortized constant time
    if (this.first * 2 <= this.events.length) return;
    this.events = this.events.slice(this.first);
    this.first = 0;
  }
}
