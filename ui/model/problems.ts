/** Applies the problems that the server's diagnosis reports to the view model. Pure. */
import { keyOf } from "../history/summary.js";
import type { ReportedProblem } from "../protocol/problems.js";
import type { IngressModel } from "./ingresses.js";
import type { ViewModel } from "./view-model.js";
import type { ClaimModel } from "./volumes.js";
import type { WorkloadModel } from "./workloads.js";

function withRefusedBackends(ingress: IngressModel, problem: ReportedProblem | undefined): IngressModel {
  if (!problem) return ingress;
  const refused = new Set(
    problem.refusedBackends.map(({ namespace, name, port }) => `${keyOf("Service", namespace, name)}:${port}`),
  );
  return {
    ...ingress,
    routes: ingress.routes.map((route) => ({
      ...route,
      isRefused: route.isRefused || refused.has(`${route.to}:${route.port}`),
    })),
  };
}

export function withProblems(model: ViewModel, reported: readonly ReportedProblem[]): ViewModel {
  const keyOfProblem = ({ object: { kind, namespace = "", name } }: ReportedProblem) => keyOf(kind, namespace, name);
  const problems = new Map(reported.map((problem) => [keyOfProblem(problem), problem]));
  function withCondition(claim: ClaimModel): ClaimModel {
    const condition = problems.get(claim.key)?.condition;
    return condition ? { ...claim, condition } : claim;
  }
  return {
    ...model,
    problems,
    volumes: { ...model.volumes, claims: model.volumes.claims.map(withCondition) },
    ingresses: model.ingresses.map((ingress) => withRefusedBackends(ingress, problems.get(ingress.key))),
  };
}

/** Whether a problem is a deletion that decides the fate of a volume's files. */
export const isAboutFiles = (problem: ReportedProblem): boolean =>
  problem.isAboutFiles === true || problem.condition === "deleting";

export interface ListedProblem {
  /** The key of an object that has the problem. */
  readonly key: string;
  readonly message: string;
}

/** Lists each message of these objects once, with those about files first. */
export function listProblemsOf({ problems }: ViewModel, keys: Iterable<string>): ListedProblem[] {
  const found = [...keys].flatMap((key) => {
    const problem = problems?.get(key);
    return problem ? { key, message: problem.message, rank: isAboutFiles(problem) ? 0 : 1 } : [];
  });
  const byMessage = new Map<string, ListedProblem>();
  for (const { key, message } of found.sort((a, b) => a.rank - b.rank))
    if (!byMessage.has(message)) byMessage.set(message, { key, message });
  return [...byMessage.values()];
}

/** Returns what the diagnosis reports about a workload, its pods and their owners, whatever they are waiting for. */
export function warningsOf(model: ViewModel, { key, slots }: WorkloadModel): string[] {
  if (!model.problems?.size) return [];
  const keys = [key, ...slots.flatMap((slot) => [slot.pod?.owner ?? key, slot.key])];
  return listProblemsOf(model, keys).map(({ message }) => message);
}

/** Says what is wrong with a card's object. Without a diagnosis, as in the past, that is the reason of its condition. */
export function problemTextOf({ problems, snapshot }: ViewModel, key: string): string {
  const object = snapshot.get(key);
  return problems?.get(key)?.message ?? ((object && "problem" in object && object.problem) || "");
}

/** Like `problemTextOf`, with the facts of the cause on further lines. */
export const problemWithFactsOf = (model: ViewModel, key: string): string =>
  [problemTextOf(model, key), ...(model.problems?.get(key)?.facts ?? [])].join("\n");
