/**
 * A node's view of a Redis Cluster: slot ownership, failure detection and failover. Nodes send each other their whole
 * view when it changes. In a node's record, `main` is the ID of its master (undefined for a master), and `missing`
 * lists the peers that it considers unhealthy. `health` is "" (healthy), "fail?" (timed out) or "fail" (confirmed by a
 * quorum). An epoch is a logical clock: the master with the higher one wins a slot conflict. Source: cluster_legacy.c.
 */
import type { Ballot, ClusterMessage, RedisNode, RedisNodeInfo, RedisNodeReport } from "./messages.js";
import { SLOT_COUNT, SlotOwners, sizeOfRanges } from "./slots.js";

export interface ClusterRules {
  /** The node timeout in milliseconds. */
  readonly nodeTimeoutMs: number;
  /** Whether the cluster fails when any slot has no master. */
  readonly requiresFullCoverage: boolean;
  readonly mayFailOver: boolean;
  /** Returns a random number from 0 to 1, which scales the jitter before an election. */
  random(): number;
  log(text: string): void;
}

/** How long gossip cannot add a node again after `CLUSTER FORGET`. */
const FORGOTTEN_MS = 60_000;
const nodeInfoOf = ({ id, host, port, busPort, hostname, main, epoch }: RedisNodeInfo): RedisNodeInfo => ({
  id,
  host,
  port,
  busPort,
  hostname,
  main,
  epoch,
});

export class ClusterView {
  readonly nodes = new Map<string, RedisNode>();
  /** The highest epoch in the cluster. */
  epoch = 0;
  state: "ok" | "fail" = "fail";
  /** The ID of the destination node, for each slot that is leaving this node. */
  readonly migrating = new Map<number, string>();
  /** The ID of the source node, for each slot that is moving to this node. */
  readonly importing = new Map<number, string>();
  readonly slots = new SlotOwners();
  /** For each forgotten node's ID, the time until which gossip cannot add it again. */
  private readonly forgottenUntil = new Map<string, number>();
  /** This replica's election. `at` is its start time, and `epoch` is set once it has started. */
  private election: (Partial<Ballot> & { readonly at: number }) | undefined;
  private myId: string;

  constructor(
    me: RedisNodeInfo,
    private readonly rules: ClusterRules,
  ) {
    this.myId = me.id;
    this.nodes.set(me.id, { ...me, health: "", isLinked: true, since: 0, offset: 0, missing: [] });
  }

  get me(): RedisNode {
    return this.nodes.get(this.myId) as RedisNode;
  }
  get peers(): readonly RedisNode[] {
    return [...this.nodes.values()].filter(({ id }) => id !== this.myId);
  }
  /** The master that this node follows. */
  get master(): RedisNode | undefined {
    return this.nodes.get(this.me.main ?? "");
  }
  /** The masters that own slots. Only they can vote. */
  get voters(): readonly RedisNode[] {
    return [...this.nodes.values()].filter(({ id, main }) => !main && this.slots.rangesFor(id).length > 0);
  }

  updateNode(id: string, info: Partial<RedisNode>): void {
    const node = this.nodes.get(id);
    if (node) this.nodes.set(id, { ...node, ...info });
  }

  ownerOf = (slot: number): RedisNode | undefined => this.nodes.get(this.slots.ownerOf(slot) ?? "");

  /** Adds a node from `nodes.conf` or from gossip. */
  add(info: RedisNodeInfo, now: number, health: RedisNode["health"] = ""): void {
    this.nodes.set(info.id, { ...nodeInfoOf(info), health, isLinked: false, since: now, offset: 0, missing: [] });
  }

  forget(id: string, now: number): void {
    this.nodes.delete(id);
    this.forgottenUntil.set(id, now + FORGOTTEN_MS);
    this.slots.reassign(id, undefined);
  }

  private wasRecentlyForgotten(id: string, now: number): boolean {
    return (this.forgottenUntil.get(id) ?? 0) > now;
  }

  /** `CLUSTER RESET`: the node leaves its cluster. */
  reset(id: string): void {
    const { me } = this;
    this.nodes.clear();
    this.myId = id;
    this.nodes.set(id, { ...me, id, main: undefined, ...(id === me.id ? {} : { epoch: 0 }) });
    if (id !== me.id) this.epoch = 0;
    this.slots.clear();
    for (const map of [this.migrating, this.importing, this.forgottenUntil]) map.clear();
  }

  /** Builds this node's gossip message. */
  buildGossip(): Omit<ClusterMessage, "to" | "offset"> {
    const report = (node: RedisNode): RedisNodeReport => ({
      ...nodeInfoOf(node),
      health: node.health,
      isLinked: node.isLinked,
      slots: this.slots.rangesFor(node.id),
    });
    const { epoch, isForced } = this.election ?? {};
    const candidacy = epoch === undefined ? undefined : { epoch, ...(isForced ? { isForced } : {}) };
    return { epoch: this.epoch, nodes: [this.me, ...this.peers].map(report), candidacy, vote: this.me.vote };
  }

  /**
   * Whether to process a message. Messages from this node itself are ignored. Apart from MEET, a message must be
   * addressed to this node, and its sender must not have been removed recently with `CLUSTER FORGET`.
   */
  accepts({ to, nodes: [sender] }: ClusterMessage, now: number): boolean {
    if (sender.id === this.myId) return false;
    const isMeet = to === undefined;
    if (isMeet) return true;
    return to === this.myId && (this.nodes.has(sender.id) || !this.wasRecentlyForgotten(sender.id, now));
  }

  /** Merges the view that another node has sent. */
  onGossip({ epoch, nodes: [sender, ...peers], candidacy, vote, offset }: ClusterMessage, now: number): void {
    this.epoch = Math.max(this.epoch, epoch, sender.epoch);
    const existing = this.nodes.get(sender.id);
    if (existing && (existing.host !== sender.host || existing.port !== sender.port))
      this.rules.log(`Address updated for node ${sender.id} (), now ${sender.host}:${sender.port}`);
    if (!existing) this.add(sender, now);
    else if (existing.health === "fail")
      this.rules.log(
        `Clear FAIL state for node ${sender.id} ():${sender.main ? "replica" : "master"} is reachable again.`,
      );

    const missing = peers.filter(({ health }) => health !== "").map(({ id }) => id);
    this.updateNode(sender.id, {
      ...nodeInfoOf(sender),
      health: "",
      isLinked: true,
      candidacy,
      vote,
      offset,
      missing,
      ...(existing?.isLinked ? {} : { since: now }),
    });
    this.applySlotClaims(sender);
    for (const report of peers) this.applyGossip(report, now);

    // If two masters share an epoch, neither would win a slot conflict. The one with the smaller ID takes a new epoch.
    const { me } = this;
    if (!me.main && !sender.main && sender.epoch === me.epoch && me.id < sender.id) this.bumpEpoch();
  }

  /** Applies gossip about a third node. */
  private applyGossip(report: RedisNodeReport, now: number): void {
    const { id, isLinked, health } = report;
    if (id === this.myId) return;
    const existing = this.nodes.get(id);
    if (!existing) {
      if (!isLinked || this.wasRecentlyForgotten(id, now)) return;
      this.add(report, now);
    } else if (!existing.isLinked && isLinked) this.updateNode(id, nodeInfoOf(report));
    else if (!existing.isLinked && health === "fail" && existing.health !== "fail") {
      this.rules.log(`FAIL message received about ${id} ()`);
      this.updateNode(id, { health });
    }
    this.applySlotClaims(report);
  }

  /** Records the slots that a master claims. Source: clusterUpdateSlotsConfigWith. */
  private applySlotClaims(report: RedisNodeReport): void {
    if (report.main) return;
    const shard = this.me.main ? this.master : this.me;
    const shardHasSlots = (): boolean => shard !== undefined && this.slots.rangesFor(shard.id).length > 0;
    const won = this.slotsWonBy(report);
    const isShardAtRisk = won.length > 0 && shardHasSlots();
    for (const slot of won) this.slots.assign(slot, report.id);

    // Follow the node that took over this shard, or else the node that this node's master follows.
    const leader = isShardAtRisk && !shardHasSlots() ? report.id : this.master?.main;
    if (leader && leader !== this.myId) this.becomeReplicaOf(leader);
  }

  /** The claimed slots that change their owner: those that no node defends with its epoch, unless being imported. */
  private slotsWonBy({ id, epoch, slots }: RedisNodeReport): number[] {
    const won: number[] = [];
    for (const [from, to] of slots) {
      for (let slot = from; slot <= to; slot++) {
        const isContested = this.slots.ownerOf(slot) !== id && !this.importing.has(slot);
        if (isContested && epoch > (this.ownerOf(slot)?.epoch ?? Number.NEGATIVE_INFINITY)) won.push(slot);
      }
    }
    return won;
  }

  private becomeReplicaOf(id: string): void {
    this.rules.log(`Configuration change detected. Reconfiguring myself as a replica of ${id} ()`);
    this.updateNode(this.myId, { main: id });
  }

  /** Bumps this node's epoch above all others. Returns false if it is already the highest. */
  bumpEpoch(): boolean {
    const highest = Math.max(this.epoch, ...[...this.nodes.values()].map(({ epoch }) => epoch));
    const { epoch } = this.me;
    const isUnique = this.peers.every((node) => node.epoch < highest);
    if (epoch > 0 && epoch === highest && isUnique) return false;
    this.epoch = highest + 1;
    this.updateNode(this.myId, { epoch: this.epoch });
    return true;
  }

  onDisconnect(id: string, now: number): void {
    this.updateNode(id, { isLinked: false, since: now });
  }

  /** Runs failure detection and elections on the current view. */
  evaluate(now: number): void {
    const quorum = Math.floor(this.voters.length / 2) + 1;
    this.detectFailures(now, quorum);
    this.castVotes();
    this.runElection(now, quorum);
    this.updateState();
  }

  /**
   * Marks a peer as suspected ("fail?") once it has been disconnected for the timeout, and as failed once a quorum of
   * masters agree.
   */
  private detectFailures(now: number, quorum: number): void {
    const { nodeTimeoutMs, log } = this.rules;
    const { voters } = this;
    for (const { id, isLinked, since, health } of this.peers) {
      if (isLinked || health === "fail" || (health === "" && now < since + nodeTimeoutMs)) continue;
      this.updateNode(id, { health: "fail?" });
      const witnesses = voters.filter(
        (voter) => voter.id === this.myId || (voter.isLinked && voter.missing.includes(id)),
      );
      if (witnesses.length < quorum) continue;
      log(`Marking node ${id} () as failing (quorum reached).`);
      this.updateNode(id, { health: "fail" });
    }
  }

  /** The cluster is "ok" if the required slots are served, and a majority of the voters is reachable. */
  private updateState(): void {
    const servedRanges = this.voters
      .filter(({ health }) => health !== "fail")
      .flatMap(({ id }) => this.slots.rangesFor(id));
    const hasSlotCoverage = !this.rules.requiresFullCoverage || sizeOfRanges(servedRanges) === SLOT_COUNT;
    const reachableVoters = this.voters.filter(({ health }) => health === "").length;
    const state = hasSlotCoverage && reachableVoters > this.voters.length / 2 ? "ok" : "fail";
    if (state !== this.state) this.rules.log(`Cluster state changed: ${state}`);
    this.state = state;
  }

  /** Votes for a replica whose master fails. Source: clusterSendFailoverAuthIfNeeded. */
  private castVotes(): void {
    for (const { id, main, candidacy } of this.peers) {
      const { me } = this;
      if (!candidacy || me.main || this.slots.rangesFor(me.id).length === 0) continue;
      const needsFailover = candidacy.isForced || this.nodes.get(main ?? "")?.health === "fail";
      if (!needsFailover || this.slots.rangesFor(main ?? "").length === 0) continue;
      const isOldEpoch = candidacy.epoch < this.epoch;
      const hasVotedInEpoch = candidacy.epoch <= (me.vote?.epoch ?? 0);
      if (isOldEpoch || hasVotedInEpoch) continue;
      this.rules.log(`Failover auth granted to ${id} () for epoch ${candidacy.epoch}`);
      this.updateNode(me.id, { vote: { epoch: candidacy.epoch, id } });
    }
  }

  private get electionRetryMs(): number {
    return 2 * Math.max(2 * this.rules.nodeTimeoutMs, 2000);
  }

  /**
   * Advances this replica's election: schedules it, starts it in a new epoch, and promotes the replica at a quorum.
   * Source: clusterHandleSlaveFailover.
   */
  private runElection(now: number, quorum: number): void {
    const { master, me, rules } = this;
    const isForced = this.election?.isForced === true;
    const needsFailover =
      master &&
      this.slots.rangesFor(master.id).length > 0 &&
      (isForced || (master.health === "fail" && rules.mayFailOver));
    const hasTimedOut = this.election?.epoch !== undefined && now >= this.election.at + this.electionRetryMs;
    if (!needsFailover || hasTimedOut) this.election = undefined;
    if (!needsFailover) return;

    if (!this.election) {
      // Wait one more second for each replica that has more data, so that the most up-to-date one goes first.
      const rank = this.peers.filter(
        (node) => node.main === master.id && node.isLinked && node.offset > me.offset,
      ).length;
      const delayMs = 500 + Math.floor(rules.random() * 500) + rank * 1000;
      this.election = { at: now + delayMs };
      rules.log(`Start of election delayed for ${delayMs} milliseconds (rank #${rank}, offset ${me.offset}).`);
    }
    if (now < this.election.at) return;

    if (this.election.epoch === undefined) {
      this.election = { ...this.election, epoch: ++this.epoch };
      rules.log(`Starting a failover election for epoch ${this.epoch}.`);
    }

    const { epoch = 0 } = this.election;
    const supporters = this.voters.filter(({ vote }) => vote?.id === me.id && vote.epoch === epoch);
    if (supporters.length < quorum) return;
    rules.log("Failover election won: I'm the new master.");
    this.promote(epoch);
  }

  /** `CLUSTER FAILOVER`: asks for votes at once. */
  forceElection(now: number): void {
    this.election = { at: now, isForced: true };
  }

  /** Promotes this replica to master. */
  promote(epoch: number): void {
    const { master } = this;
    this.election = undefined;
    this.updateNode(this.myId, { main: undefined, epoch });
    if (master) this.slots.reassign(master.id, this.myId);
  }

  /** The next time at which a timeout can change the view. */
  nextDeadline(): number {
    const peerDeadlines = this.peers
      .filter(({ isLinked, health }) => !isLinked && health === "")
      .map(({ since }) => since + this.rules.nodeTimeoutMs);
    return Math.min(...peerDeadlines, this.electionDeadline());
  }

  /** When a scheduled election starts, or a running election times out. */
  private electionDeadline(): number {
    const { election } = this;
    if (!election) return Number.POSITIVE_INFINITY;
    return election.epoch === undefined ? election.at : election.at + this.electionRetryMs;
  }
}
