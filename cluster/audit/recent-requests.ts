import type { AuditRecord } from "../../server/audit/event.js";

/** The maximum total size of the buffered request bodies. Other fields are small and are not counted. */
const MAX_BYTES = 64 * 1024 * 1024;

const bodySize = ({ requestObject }: AuditRecord): number => requestObject?.length ?? 0;

/** A bounded buffer of audit events, oldest first. An event that is added twice keeps its position. */
export class RecentRequests {
  private events: (AuditRecord | undefined)[] = [];
  /** The index of the first event that is not dropped. */
  private oldestIndex = 0;
  private bytes = 0;
  /**
   * The events of unfinished requests, such as watches, and their sizes. Each event is added again when its request
   * ends.
   */
  private readonly unfinishedSizes = new Map<AuditRecord, number>();
  /** The number of events that were dropped to stay within the limits. */
  droppedCount = 0;

  constructor(private readonly maxEvents: number) {}

  add(event: AuditRecord): void {
    const countedBytes = this.unfinishedSizes.get(event);
    if (countedBytes === undefined) {
      this.events.push(event);
      this.bytes += bodySize(event);
      if (event.stage === "ResponseStarted") this.unfinishedSizes.set(event, bodySize(event));
    } else {
      // The request has ended. Its event is already buffered, so only update the size.
      this.unfinishedSizes.delete(event);
      this.bytes += bodySize(event) - countedBytes;
    }

    while (this.events.length - this.oldestIndex > this.maxEvents || this.bytes > MAX_BYTES) this.dropOldest();
  }

  get all(): readonly AuditRecord[] {
    return this.events.slice(this.oldestIndex) as AuditRecord[];
  }

  clear(): void {
    this.events = [];
    this.oldestIndex = 0;
    this.bytes = 0;
    this.droppedCount = 0;
    this.unfinishedSizes.clear();
  }

  private dropOldest(): void {
    const oldest = this.events[this.oldestIndex] as AuditRecord;
    this.events[this.oldestIndex] = undefined;
    this.oldestIndex++;
    this.bytes -= this.unfinishedSizes.get(oldest) ?? bodySize(oldest);
    this.unfinishedSizes.delete(oldest);
    this.droppedCount++;

    // Compact the array only when more than half of it is unused, so that dropping an event takes amortized constant
    // time.
    if (this.oldestIndex * 2 <= this.events.length) return;
    this.events = this.events.slice(this.oldestIndex);
    this.oldestIndex = 0;
  }
}
