/**
 * Finds devices for all claims of a pod on one node. Source:
 * k8s.io/dynamic-resource-allocation/structured/internal/incubating/allocator_incubating.go.
 */

import type { ResourceClaim } from "../../../client/helpers/resource-claims.js";
import { ConstraintState } from "./constraints.js";
import type { ClaimSearch, DeviceLedger } from "./ledger.js";
import type { DeviceCandidate, DevicePool } from "./pools.js";
import {
  AllocationError,
  type ClassLister,
  listOptions,
  MAX_DEVICES,
  nameOfClaim,
  type RequestOption,
  UnusablePoolError,
} from "./requests.js";

/**
 * Limits the device search for one pod, across all nodes. Using up a new budget takes about half a second. Upstream
 * instead allows ten seconds per node.
 */
export interface SearchBudget {
  steps: number;
}
export const createSearchBudget = (): SearchBudget => ({ steps: 300_000 });

/** A request option, reduced to "take `count` of these candidates". */
interface DeviceDraw {
  readonly search: ClaimSearch;
  readonly option: RequestOption;
  readonly candidates: readonly DeviceCandidate[];
  readonly count: number;
}

/** One of the requests of all claims, which are served in order. */
interface SearchStage {
  readonly draws: readonly DeviceDraw[];
  readonly beginsClaim: boolean;
}

/** "oversized" is a failure that other devices cannot mend, because the claim would hold too many. */
type StageOutcome = "solved" | "failed" | "oversized";

export function startClaimSearch(claim: ResourceClaim, classes: ClassLister): ClaimSearch {
  const { requests, constraints = [] } = claim.spec.devices ?? {};
  return {
    claim,
    requests: (requests ?? []).map((request) => listOptions(claim, request, classes)),
    constraints: constraints.map((constraint) => new ConstraintState(constraint)),
    chosen: [],
  };
}

const wantsAll = ({ request }: RequestOption): boolean => request.allocationMode === "All";
const describeOption = ({ claim }: ClaimSearch, option: RequestOption): string =>
  `claim ${nameOfClaim(claim)}, request ${option.shortName}`;

export class DeviceSearch {
  private readonly devices: readonly DeviceCandidate[];

  constructor(
    private readonly nodeName: string,
    private readonly pools: readonly DevicePool[],
    private readonly ledger: DeviceLedger,
    private readonly budget: SearchBudget,
  ) {
    this.devices = pools.flatMap(({ devices }) => devices);
  }

  /** Leaves the first solution in the claims' `chosen`. Returns false if there is none. */
  solve(searches: readonly ClaimSearch[]): boolean {
    const stages = searches.flatMap((search) => this.stagesOf(search));
    return this.serve(stages, 0) === "solved";
  }

  private stagesOf(search: ClaimSearch): SearchStage[] {
    const stages = search.requests.map((options, i) => ({
      draws: options.map((option) => this.drawFor(search, option)),
      beginsClaim: i === 0,
    }));
    const fewest = stages.reduce((sum, { draws }) => sum + Math.min(...draws.map(({ count }) => count)), 0);
    if (fewest > MAX_DEVICES)
      throw new AllocationError(
        `claim ${nameOfClaim(search.claim)}: number of requested devices ${fewest} exceeds the claim limit of ${MAX_DEVICES}`,
      );
    return stages;
  }

  private drawFor(search: ClaimSearch, option: RequestOption): DeviceDraw {
    if (!wantsAll(option)) return { search, option, candidates: this.devices, count: option.request.count ?? 1 };
    const unusable = this.pools.find(({ state }) => state !== "usable");
    if (unusable) {
      const condition = unusable.state === "invalid" ? "invalid" : "being updated";
      throw new UnusablePoolError(
        `${describeOption(search, option)}: asks for all devices, but resource pool ${unusable.driver}/${unusable.name} is currently ${condition}`,
      );
    }
    const candidates = this.devices.filter((candidate) => this.ledger.quote(search.claim, option, candidate));
    return { search, option, candidates, count: candidates.length };
  }

  /** Serves the stages from `index` on. */
  private serve(stages: readonly SearchStage[], index: number): StageOutcome {
    if (index === stages.length) return "solved";
    const { draws, beginsClaim } = stages[index];
    const { savepoint } = this.ledger;
    // The size of one claim says nothing about the devices of the claim before it.
    let failure: StageOutcome = beginsClaim ? "failed" : "oversized";
    for (const draw of draws) {
      this.spendStep();
      if (draw.search.chosen.length + draw.count > MAX_DEVICES) continue;
      let outcome: StageOutcome = "failed";
      const selections = wantsAll(draw.option) ? this.wholeSet(draw) : this.combinations(draw);
      while (outcome === "failed" && !selections.next().done) outcome = this.serve(stages, index + 1);
      if (outcome === "solved") return outcome;
      if (outcome === "failed") failure = outcome;
      this.ledger.rollBack(savepoint);
    }
    return failure;
  }

  /** Pauses once, if the ledger can hold all candidates and there are any. */
  private *wholeSet(draw: DeviceDraw): Generator<void> {
    if (draw.count > 0 && draw.candidates.every((candidate) => this.take(draw, candidate))) yield;
  }

  /** Pauses whenever the ledger holds another combination of candidates. They come in ascending order. */
  private *combinations(draw: DeviceDraw): Generator<void> {
    const picks: { readonly position: number; readonly savepoint: number }[] = [];
    for (let position = 0; ; position++) {
      if (picks.length < draw.count && position < draw.candidates.length) {
        const { savepoint } = this.ledger;
        if (this.take(draw, draw.candidates[position])) picks.push({ position, savepoint });
        continue;
      }
      if (picks.length === draw.count) yield;
      const last = picks.pop();
      if (!last) return;
      this.ledger.rollBack(last.savepoint);
      position = last.position;
    }
  }

  private take({ search, option }: DeviceDraw, candidate: DeviceCandidate): boolean {
    const result = this.ledger.add(search, option, candidate);
    if (result === "conflict" && wantsAll(option))
      throw new AllocationError(
        `${describeOption(search, option)}: cannot add device ${candidate.id} because a claim constraint would not be satisfied`,
      );
    if (result === "added") this.spendStep();
    return result === "added";
  }

  private spendStep(): void {
    if (--this.budget.steps < 0)
      throw new AllocationError(`node ${this.nodeName}: timed out trying to allocate devices`);
  }
}
