import type { ContainerConfig, RunningContainer } from "../../containers/contract/index.js";
import type { ClusterActivity } from "../kernel/scheduling/cluster-activity.js";
import { ContainerWork } from "../kernel/scheduling/work.js";
import { RESUME_BUDGET, type WorkBudget } from "../kernel/scheduling/work-budget.js";

/** The first budgets of the containers that were busy in a fork's origin, by `runId`. */
export type InheritedBudgets = ReadonlyMap<string, WorkBudget>;

/** Knows the work of a cluster's running containers, for each other, for its forks and for `mockube status`. */
export class WorkRegistry {
  private readonly running = new Map<ContainerWork, Pick<ContainerConfig, "runId" | "pod" | "name">>();
  /** Has only the containers that have not resumed yet. */
  private readonly inherited: Map<string, WorkBudget>;

  constructor(
    private readonly activity: ClusterActivity,
    inherited?: InheritedBudgets,
  ) {
    this.inherited = new Map(inherited);
  }

  /** Creates a container's work, and keeps it until the container that `start` returns has exited. */
  register(config: ContainerConfig, start: (work: ContainerWork) => RunningContainer): RunningContainer {
    const { runId = "", pod, name, isResumed } = config;
    const budget = isResumed ? (this.inherited.get(runId) ?? RESUME_BUDGET) : undefined;
    const work = new ContainerWork(this.activity, budget, this.running);
    this.inherited.delete(runId);
    const container = start(work);
    this.running.set(work, { runId, pod, name });
    void container.exited.then(() => this.running.delete(work));
    return container;
  }

  budgetsForFork(): InheritedBudgets {
    const budgets = new Map(this.inherited);
    for (const [work, { runId }] of this.running) {
      const budget = work.budgetForCopy();
      if (budget && runId) budgets.set(runId, budget);
    }
    return budgets;
  }

  get hasEndlessWork(): boolean {
    return [...this.running.keys()].some(({ isEndless }) => isEndless);
  }

  /** Returns `namespace/pod/container` for each throttled container. */
  listThrottled(): string[] {
    return [...this.running].flatMap(([work, { pod, name }]) => (work.throttle.isActive ? `${pod}/${name}` : []));
  }
}
