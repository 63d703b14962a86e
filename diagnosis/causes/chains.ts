/**
 * Builds the chain of reasons that block an object, following its dependencies recursively. A "decision" is a
 * controller's record of what an object is waiting for.
 */
import { type ControllerDecision, isSameObject } from "../../client/explanations/journal.js";
import { inEnglish, type NamedObject } from "../../client/explanations/phrase.js";
import { type DecisionChain, flattenChain } from "../findings/sentence.js";

/** The longest chain that is followed. */
const MAX_DEPTH = 8;

/** Selects the dependencies of a decision that are explained. */
type DependencySelector = (decision: ControllerDecision) => readonly NamedObject[];

const decisionKey = ({ by, about, state, because }: ControllerDecision): string =>
  [by, about.kind, about.namespace, about.name, inEnglish(state), inEnglish(because)].join("\0");

/**
 * Whether a decision only refers back to objects already in the chain, as when a pod and its claim wait for each other.
 */
const leadsBack = ({ waitsFor = [] }: ControllerDecision, path: readonly NamedObject[]): boolean =>
  waitsFor.length > 0 && waitsFor.every((dependency) => path.some((object) => isSameObject(object, dependency)));

/**
 * Builds the tree of decisions that `root` waits for. No decision appears twice, even if objects wait for each other.
 */
function buildChain(
  root: ControllerDecision,
  getDecisions: (object: NamedObject) => readonly ControllerDecision[],
  selectDependencies: DependencySelector,
): DecisionChain {
  const seen = new Set([decisionKey(root)]);

  /** Builds the chain for one decision. `path` lists the objects already visited. */
  const buildSubtree = (decision: ControllerDecision, path: readonly NamedObject[]): DecisionChain => {
    if (path.length >= MAX_DEPTH) return { ...decision, below: [] };
    const visited = [...path, decision.about];
    const dependencies = selectDependencies(decision);
    return { ...decision, below: dependencies.flatMap((dependency) => expandDependency(dependency, visited)) };
  };

  const expandDependency = (dependency: NamedObject, path: readonly NamedObject[]): DecisionChain[] => {
    const candidates = getDecisions(dependency).filter((decision) => !leadsBack(decision, path));
    // Prefer the decisions that were recorded for the dependency itself over those that were recorded for other
    // objects.
    const direct = candidates.filter((decision) => isSameObject(decision.reconciledObject, dependency));
    const preferred = direct.length > 0 ? direct : candidates;

    const unseen: ControllerDecision[] = [];
    for (const decision of preferred) {
      const key = decisionKey(decision);
      if (seen.has(key)) continue;
      seen.add(key);
      unseen.push(decision);
    }
    return unseen.map((decision) => buildSubtree(decision, path));
  };

  return buildSubtree(root, []);
}

/**
 * The decisions about `object`, each with the chain of decisions that it waits for. A decision that is part of
 * another's chain is not repeated at the top level.
 */
export function buildDecisionChains(
  object: NamedObject,
  getDecisions: (object: NamedObject) => readonly ControllerDecision[],
  selectDependencies: DependencySelector = ({ waitsFor = [] }) => waitsFor,
): DecisionChain[] {
  const trees = getDecisions(object).map((decision) => buildChain(decision, getDecisions, selectDependencies));
  const seen = new Set<string>();
  const kept = new Set<DecisionChain>();
  // Visit the largest trees first, so that the trees contained in them are skipped.
  for (const tree of [...trees].sort((a, b) => flattenChain(b).length - flattenChain(a).length)) {
    if (seen.has(decisionKey(tree))) continue;
    kept.add(tree);
    for (const below of flattenChain(tree)) seen.add(decisionKey(below));
  }
  return trees.filter((tree) => kept.has(tree));
}
