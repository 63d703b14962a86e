/**
 * What `agnhost nettest` has seen of its peers, and the verdict that follows from it.
 * Source: test/images/agnhost/nettest.
 */

const MAX_LOG_ENTRIES = 500;

/** Counts by hostname. Peers choose the names, so an object's keys would not be safe. */
type PeerCounts = Map<string, number>;

function increment(counts: PeerCounts, peer: string): void {
  counts.set(peer, (counts.get(peer) ?? 0) + 1);
}

const countsOrNull = (counts: PeerCounts): object | null => (counts.size > 0 ? Object.fromEntries(counts) : null);
const linesOrNull = (lines: string[]): string[] | null => (lines.length > 0 ? lines : null);

export class NettestReport {
  isFinished = false;
  private readonly answers: PeerCounts = new Map();
  private readonly requests: PeerCounts = new Map();
  private readonly errors: string[] = [];
  private readonly entries: string[] = [];

  constructor(readonly hostname: string) {}

  log(entry: string): void {
    this.entries.push(entry);
    if (this.entries.length > MAX_LOG_ENTRIES) this.entries.shift();
  }

  /** Counts a peer's answer. Throws if the body is not JSON, or is `null`. */
  addAnswer(body: string): void {
    increment(this.answers, String((JSON.parse(body) as { Hostname?: unknown }).Hostname));
  }

  /** Counts a peer's request, or records what is wrong with it. */
  addRequest(body: string): void {
    let source: unknown;
    try {
      source = (JSON.parse(body) as { Source?: unknown } | null)?.Source;
    } catch (error) {
      this.errors.push((error as Error).message);
    }
    if (typeof source === "string" && source !== "") increment(this.requests, source);
    else this.errors.push(`${this.hostname}: Got request with no source`);
  }

  verdict(expectedPeers: number): "pass" | "running" | "fail" {
    if (Math.min(this.answers.size, this.requests.size) >= expectedPeers) return "pass";
    return this.isFinished ? "fail" : "running";
  }

  format(): string {
    const fields = {
      Hostname: this.hostname,
      Sent: countsOrNull(this.answers),
      Received: countsOrNull(this.requests),
      Errors: linesOrNull(this.errors),
      Log: linesOrNull(this.entries),
      StillContactingPeers: !this.isFinished,
    };
    return JSON.stringify(fields, null, "\t");
  }
}
