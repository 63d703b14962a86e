/**
 * Turns the DNS responses of one real pod into the lookups that a simulated resolver reports for `mockube why`. A
 * resolver tries a name in each search domain, so most failed queries are only steps of a lookup. The first step looks
 * like a query for an absolute name. It is recorded as such a lookup, because the program may exit at once, and the
 * second step withdraws that record.
 */

import { readMessage } from "../../../api/dns-wire/read.js";
import { FLAG, TYPE } from "../../../api/dns-wire/records.js";
import { BoundedMap } from "../../../api/machinery/bounded-map.js";
import type { NetworkAttempt, NetworkRefusal, OnDenied } from "../../../containers/contract/index.js";
import { toLookupRefusal } from "../../../simulation/lib/dns/resolver.js";
import { type DnsFailure, failureOf, isOutage } from "../../../simulation/lib/dns/search.js";

/** Queries that are further apart than this, in real time, belong to different lookups. */
const LOOKUP_MS = 10_000;
const MAX_NAMES = 512;
const RCODE_MASK = 15;

interface SearchSettings {
  readonly searchDomains: readonly string[];
  /** A name with this many dots is tried before the search domains. */
  readonly ndots: number;
}

interface RecentQuery {
  readonly isFound: boolean;
  /** Set if the name server has not said whether the name exists. */
  readonly outage: DnsFailure | undefined;
  readonly at: number;
}

export class LookupRecorder {
  /** The outcomes of recent queries by name, oldest first. */
  private readonly recent = new BoundedMap<string, RecentQuery>(MAX_NAMES);
  /** What a resolver appends to a name, in order. The last suffix is empty. */
  private readonly suffixes: readonly string[];

  constructor(
    private readonly search: SearchSettings,
    private readonly onAttempt: (attempt: NetworkAttempt) => void,
    private readonly now = () => performance.now(),
  ) {
    this.suffixes = [...search.searchDomains.map((domain) => `.${domain.toLowerCase().replace(/\.$/, "")}`), ""];
  }

  /** Sends a query with `ask`, records its outcome, and returns the response. */
  async observe(
    query: Uint8Array,
    ask: (onDenied: OnDenied) => Promise<Uint8Array | undefined>,
  ): Promise<Uint8Array | undefined> {
    let refusal: NetworkRefusal = { reason: "noAnswer" };
    const response = await ask((denial) => (refusal = denial));
    this.onAttempt(response ? {} : { refusal });
    const message = readMessage(Buffer.from(response ?? query));
    // Only A queries count. Resolvers also ask for IPv6 addresses and clients' names, which fail in working clusters
    // too.
    if (message?.question?.type !== TYPE.A) return response;
    const { header, question, answers } = message;
    const name = question.labels.join(".").toLowerCase();
    if (!response) {
      this.remember(name, false, "TIMEOUT");
      return response;
    }
    const isTruncated = (header.flags & FLAG.tc) !== 0;
    const isFound = isTruncated || answers.some(({ data }) => data.type === TYPE.A);
    const failure = failureOf({ rcode: header.flags & RCODE_MASK, answers });
    this.record(name, isFound, isOutage(failure) ? failure : undefined);
    return response;
  }

  /** Records the outcome of a query. `query` is a name without its trailing dot. */
  record(query: string, isFound: boolean, outage?: DnsFailure): void {
    const { suffixes } = this;
    const nameWithout = (suffix: string): string => query.slice(0, query.length - suffix.length);
    // A pod may spell one name in several ways, and a query can then continue any of those lookups.
    const steps = suffixes.filter(
      (suffix, i) => i > 0 && query.endsWith(suffix) && this.isLaterStep(nameWithout(suffix), i),
    );
    this.remember(query, isFound, outage);
    for (const suffix of steps) this.recordStep(nameWithout(suffix), suffixes.indexOf(suffix));
    if (steps.length === 0 && !isFound) this.fail(`${query}.`);
    // An outage can end the search at any step, also at the last one, after the lookup has been recorded.
    else if (outage && !this.wasFound(nameWithout(steps[0]))) this.fail(nameWithout(steps[0]));
    if (!isFound) return;

    this.onAttempt({ host: `${query}.` });
    for (const name of suffixes.filter((suffix) => query.endsWith(suffix)).map(nameWithout)) {
      this.onAttempt({ host: name });
      this.withdrawAbsolute(name);
    }
  }

  /**
   * Whether a query continues an earlier lookup of `name`. Some programs query all search domains at once, but no
   * program asks for the bare name after a success.
   */
  private isLaterStep(name: string, step: number): boolean {
    const earlier = this.suffixes.slice(0, step).map((suffix) => this.outcomeOf(name + suffix));
    return this.suffixes[step] ? earlier[0] !== undefined : earlier.every((isFound) => isFound === false);
  }

  private recordStep(name: string, step: number): void {
    const { suffixes } = this;
    this.onAttempt({ host: `${name}${suffixes[0]}.` });
    this.withdrawAbsolute(name);
    // Not every resolver tries the bare name, so the last search domain ends the lookup. If the bare name is found
    // afterwards, that clears the failure.
    const isLast = step === Math.max(1, suffixes.length - 2);
    if (isLast && !suffixes.slice(0, step + 1).some((suffix) => this.outcomeOf(name + suffix))) this.fail(name);
  }

  private withdrawAbsolute(name: string): void {
    if (name.split(".").length > this.search.ndots) this.onAttempt({ host: `${name}.` });
  }

  /** A resolver can hide an outage behind a later NXDOMAIN, but the outage is the cause. */
  private fail(host: string): void {
    const name = host.replace(/\.$/, "");
    const outage = this.suffixes.map((suffix) => this.findRecent(name + suffix)?.outage).find(Boolean);
    this.onAttempt({ host, refusal: toLookupRefusal(outage) });
  }

  private wasFound(name: string): boolean {
    return this.suffixes.some((suffix) => this.outcomeOf(name + suffix));
  }

  private findRecent(query: string): RecentQuery | undefined {
    const outcome = this.recent.get(query);
    return outcome && this.now() - outcome.at < LOOKUP_MS ? outcome : undefined;
  }

  /** Whether a recent query has found the name, or undefined if there was no such query. */
  private outcomeOf(query: string): boolean | undefined {
    return this.findRecent(query)?.isFound;
  }

  private remember(query: string, isFound: boolean, outage: DnsFailure | undefined): void {
    this.recent.set(query, { isFound, outage, at: this.now() });
  }
}
