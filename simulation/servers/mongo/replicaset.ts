/**
 * A member's view of its replica set, and the election of the primary. Members send each other heartbeats when their
 * state changes. If there is no primary, a secondary starts a new term as a candidate. The others vote in their
 * heartbeats, and a majority makes it the primary. Source: topology_coordinator.cpp.
 */
import type { MongoMember, MongoSetConfig } from "./config.js";

export type MongoRole = "PRIMARY" | "SECONDARY" | "ARBITER" | "REMOVED";

export interface MongoHeartbeat {
  readonly host: string;
  /** Incremented by each election. */
  readonly term: number;
  readonly role: MongoRole;
  readonly config: MongoSetConfig;
  /** The length of the sender's oplog. */
  readonly position: number;
  /** The term in which the sender is a candidate. */
  readonly candidacy?: number | undefined;
  /** The sender's latest vote: the term of the election, and the candidate that it chose. */
  readonly vote?: { readonly term: number; readonly host: string } | undefined;
}

interface KnownMember {
  readonly heartbeat: MongoHeartbeat;
  /** The time at which the member connected. */
  readonly connectedAt: number;
}

/** The delay between the members' election attempts, in priority order. Real MongoDB uses random delays instead. */
const ELECTION_STAGGER_MS = 200;
const CANDIDACY_TIMEOUT_MS = 1000;

export const isNewer = (config: MongoSetConfig, other: MongoSetConfig | undefined): boolean =>
  !other || config.term > other.term || (config.term === other.term && config.version > other.version);

export class ReplicaSetView {
  config: MongoSetConfig | undefined;
  /** This member's name in the configuration. */
  host = "";
  term = 0;
  role: MongoRole = "SECONDARY";
  vote: MongoHeartbeat["vote"];
  /** When this member became the primary. */
  electedAt = 0;
  /** The members that are connected. */
  readonly connectedMembers = new Map<string, KnownMember>();
  /** The members that were connected, and no longer are. */
  readonly lostMembers = new Set<string>();
  /** The term and start time of the election in which this member is a candidate. */
  private candidacy: { readonly term: number; readonly at: number } | undefined;
  /** When the primary was lost, and how long this member waits before it calls an election. */
  private withoutPrimary: { readonly since: number; readonly wait: number } | undefined;
  /** This member calls no election before this time. */
  private frozenUntil = 0;
  /** When this primary lost contact with the majority. */
  private isolatedSince: number | undefined;

  constructor(private readonly log: (text: string) => void) {}

  get members(): readonly MongoMember[] {
    return this.config?.members ?? [];
  }
  get me(): MongoMember | undefined {
    return this.members.find(({ host }) => host === this.host);
  }
  get electionTimeoutMs(): number {
    return this.config?.settings.electionTimeoutMillis ?? 10_000;
  }
  get majority(): number {
    return Math.floor(this.members.filter(({ votes }) => votes > 0).length / 2) + 1;
  }

  /** The primary's name. */
  get primary(): string | undefined {
    if (this.role === "PRIMARY") return this.host;
    return [...this.connectedMembers.values()].find(
      ({ heartbeat }) => heartbeat.role === "PRIMARY" && heartbeat.term === this.term,
    )?.heartbeat.host;
  }

  /** Builds this member's heartbeat, if it has a configuration. `position` is the length of its oplog. */
  buildHeartbeat(position: number): MongoHeartbeat | undefined {
    const { config, host, term, role, candidacy, vote } = this;
    return config && { host, term, role, config, position, candidacy: candidacy?.term, vote };
  }

  /** Installs a configuration in which this member is named `host`. */
  installConfig(config: MongoSetConfig, host: string): void {
    this.config = config;
    this.host = host;
    let role: MongoRole = "REMOVED";
    if (this.me) role = this.me.arbiterOnly ? "ARBITER" : "SECONDARY";
    // A primary keeps its role, unless it was removed or made an arbiter.
    const staysPrimary = this.role === "PRIMARY" && role === "SECONDARY";
    if (!staysPrimary) this.setRole(role);

    for (const name of this.connectedMembers.keys())
      if (!this.members.some((member) => member.host === name)) this.connectedMembers.delete(name);
  }

  private setRole(role: MongoRole): void {
    if (role !== this.role) this.log(`${this.role} to ${role}`);
    this.role = role;
    this.candidacy = undefined;
    this.isolatedSince = undefined;
  }

  /** Handles a heartbeat. `to` is the name by which the sender knows this member. */
  onHeartbeat(heartbeat: MongoHeartbeat, to: string, now: number): void {
    if (isNewer(heartbeat.config, this.config)) this.installConfig(heartbeat.config, to);
    // A renamed member may have received the configuration under its old name first.
    else if (this.config && !this.me && this.members.some(({ host }) => host === to))
      this.installConfig(this.config, to);
    if (!this.members.some(({ host }) => host === heartbeat.host)) return;
    this.lostMembers.delete(heartbeat.host);
    const before = this.connectedMembers.get(heartbeat.host);
    this.connectedMembers.set(heartbeat.host, { heartbeat, connectedAt: before?.connectedAt ?? now });
    if (heartbeat.term <= this.term) return;
    this.term = heartbeat.term;
    if (this.role === "PRIMARY") this.setRole("SECONDARY");
  }

  onDisconnect(host: string, now: number): void {
    const isPrimary = host === this.primary;
    if (this.connectedMembers.delete(host)) this.lostMembers.add(host);
    if (isPrimary) this.withoutPrimary = { since: now, wait: this.electionTimeoutMs };
  }

  /**
   * Implements `rs.stepDown()`. This member becomes a secondary and calls no election for `seconds`, so that another
   * member can take over.
   */
  stepDown(now: number, seconds: number): void {
    this.setRole("SECONDARY");
    this.frozenUntil = now + seconds * 1000;
  }

  /** Updates this member's role and vote from the current view. `position` is the length of its oplog. */
  evaluate(now: number, position: number): void {
    const { me } = this;
    if (!me) return;
    const reachableVoters = this.members.filter(
      ({ votes, host }) => votes > 0 && (host === me.host || this.connectedMembers.has(host)),
    ).length;
    const hasMajority = reachableVoters >= this.majority;
    if (this.role === "PRIMARY") this.stepDownIfIsolated(now, hasMajority);
    this.castVote(me, position);
    if (this.role === "SECONDARY") this.runForElection(me, now, hasMajority);
  }

  /** Steps down once this primary has been without a majority for the election timeout. */
  private stepDownIfIsolated(now: number, hasMajority: boolean): void {
    this.isolatedSince = hasMajority ? undefined : (this.isolatedSince ?? now);
    if (this.isolatedSince === undefined || now < this.isolatedSince + this.electionTimeoutMs) return;
    this.setRole("SECONDARY");
  }

  /** Votes once per term, for a candidate that is up to date. */
  private castVote({ votes, host }: MongoMember, position: number): void {
    for (const { heartbeat } of this.connectedMembers.values()) {
      const { candidacy = 0 } = heartbeat;
      if (votes === 0 || heartbeat.host === host) continue;
      const isOldTerm = candidacy < this.term;
      const hasVotedInTerm = candidacy <= (this.vote?.term ?? 0);
      const isCandidateBehind = heartbeat.position < position;
      if (isOldTerm || hasVotedInTerm || isCandidateBehind) continue;
      this.vote = { term: candidacy, host: heartbeat.host };
    }
  }

  /**
   * Starts an election if one is due, then counts the votes. This member becomes the primary with a majority, or gives
   * up after a timeout.
   */
  private runForElection(me: MongoMember, now: number, hasMajority: boolean): void {
    const electionAt = this.electionTime(me, now);
    if (electionAt === undefined) {
      this.candidacy = undefined;
      return;
    }
    if (now < electionAt || !hasMajority) return;

    if (!this.candidacy) {
      this.term++;
      this.candidacy = { term: this.term, at: now };
      this.vote = { term: this.term, host: me.host };
    }

    const { candidacy } = this;
    if (this.countVotesFor(me, candidacy.term) >= this.majority) {
      this.setRole("PRIMARY");
      this.electedAt = now;
      this.withoutPrimary = undefined;
    } else if (now >= candidacy.at + CANDIDACY_TIMEOUT_MS) {
      this.candidacy = undefined;
      // The election failed. The next attempt starts after this member's stagger delay.
      this.frozenUntil = now;
    }
  }

  private countVotesFor(me: MongoMember, term: number): number {
    const supporters = this.members.filter(({ host, votes }) => {
      const vote = host === me.host ? this.vote : this.connectedMembers.get(host)?.heartbeat.vote;
      return votes > 0 && vote?.host === me.host && vote.term === term;
    });
    return supporters.length;
  }

  /**
   * Returns the time at which this member calls an election, or undefined if it has no reason to. Also updates
   * `withoutPrimary`.
   */
  private electionTime(me: MongoMember, now: number): number | undefined {
    if (me.priority === 0) return undefined;
    const membersByPriority = [...this.members].sort((a, b) => b.priority - a.priority || a._id - b._id);
    const staggerMs = membersByPriority.indexOf(me) * ELECTION_STAGGER_MS;
    const primary = this.members.find(({ host }) => host === this.primary);
    if (!primary) {
      this.withoutPrimary ??= { since: now, wait: 0 };
      return Math.max(this.withoutPrimary.since + this.withoutPrimary.wait, this.frozenUntil) + staggerMs;
    }
    this.withoutPrimary = undefined;
    // If this member has a higher priority than the primary, it calls an election to take over.
    const since = this.connectedMembers.get(primary.host)?.connectedAt ?? now;
    return me.priority > primary.priority
      ? Math.max(since + this.electionTimeoutMs, this.frozenUntil) + staggerMs
      : undefined;
  }

  /** The next time at which a timeout can change this member's role. */
  nextDeadline(now: number): number {
    const { me, isolatedSince } = this;
    if (me && this.role === "PRIMARY" && isolatedSince !== undefined) return isolatedSince + this.electionTimeoutMs;
    const at = me && this.role === "SECONDARY" ? this.electionTime(me, now) : undefined;
    if (at === undefined) return Number.POSITIVE_INFINITY;
    if (now < at) return at;
    return this.candidacy ? this.candidacy.at + CANDIDACY_TIMEOUT_MS : Number.POSITIVE_INFINITY;
  }
}
