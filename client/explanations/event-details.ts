import { BoundedMap } from "../../api/machinery/bounded-map.js";

interface DetailedEvent {
  readonly uid?: string | undefined;
  readonly fieldPath?: string | undefined;
  readonly reason: string;
}

const MAX_ENTRIES = 200;
const MAX_LENGTH = 2048;

const keyOf = ({ uid, fieldPath, reason }: DetailedEvent): string => [uid, fieldPath, reason].join();

/** Remembers the errors that Events leave out, and that a real component writes to its log. They outlive their objects. */
export class EventDetails {
  private readonly details = new BoundedMap<string, string>(MAX_ENTRIES);

  add(source: DetailedEvent, detail: string): void {
    // Copy the text, because a slice would keep all of it in memory.
    this.details.set(keyOf(source), Buffer.from(detail.slice(0, MAX_LENGTH)).toString());
  }

  find(source: DetailedEvent): string | undefined {
    return this.details.get(keyOf(source));
  }
}
