/** Tells a failed test which objects in its cluster are not ready, and why. */
import type { Cluster, Explanation, Reason } from "mockube";

/** Workloads come before the objects that they own, so that each problem is reported once. */
const KINDS = [
  "deployments",
  "statefulsets",
  "daemonsets",
  "replicasets",
  "jobs",
  "pods",
  "persistentvolumeclaims",
] as const;
const MAX_REPORTED = 3;
const MAX_LINE_LENGTH = 400;

const keyOf = ({ kind, namespace, name }: Reason["about"]): string => `${kind}/${namespace}/${name}`;

function* dependencyKeys(reasons: readonly Reason[]): Iterable<string> {
  for (const reason of reasons) {
    yield keyOf(reason.about);
    yield* reason.waitsFor.map(keyOf);
    yield* dependencyKeys(reason.below);
  }
}

/** A few lines about the objects that are not ready, or an empty text. */
export async function describeUnreadyObjects(cluster: Pick<Cluster, "list" | "why">): Promise<string> {
  const told = new Set<string>();
  const found: Explanation[] = [];
  for (const kind of KINDS) {
    for (const { metadata } of await cluster.list(kind, { allNamespaces: true })) {
      if (metadata.ownerReferences?.some(({ controller }) => controller)) continue;
      const explanation = await cluster.why(`${kind}/${metadata.name}`, { namespace: metadata.namespace });
      if (explanation.reasons.length === 0 || told.has(keyOf(explanation.object))) continue;
      for (const key of dependencyKeys(explanation.reasons)) told.add(key);
      found.push(explanation);
    }
  }
  if (found.length === 0) return "";
  const lines = found.slice(0, MAX_REPORTED).flatMap(({ text }) => text.split("\n"));
  const short = lines.map((line) => (line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)} …` : line));
  if (found.length > MAX_REPORTED) short.push(`and ${found.length - MAX_REPORTED} more`);
  return ["Not ready in this test's cluster:", ...short.map((line) => `  ${line}`)].join("\n");
}

/** The error of a test, as runners keep it until they print it. */
export interface TestFailure {
  message: string;
  stack?: string;
}

/** Adds to an error which objects are not ready. If this fails, the original error stays. */
export async function explainFailure(
  failure: TestFailure | undefined,
  cluster: Pick<Cluster, "list" | "why">,
): Promise<void> {
  const trouble = await describeUnreadyObjects(cluster).catch(() => "");
  // the error of `wait` already contains this
  if (!failure || !trouble || failure.message.includes(trouble.split("\n")[1].trim())) return;
  const { message, stack } = failure;
  failure.message = `${message}\n\n${trouble}`;
  // runners search for the stack's lines after the message
  failure.stack = stack?.replace(message, () => failure.message);
}
