/** Finds the objects that a lab step is about, so that the web UI's cluster map can show them. */
import { keyOf } from "../../ui/history/summary.js";
import { parseGetArgs } from "../commands/get.js";

/** The kinds that the web UI's cluster map shows, each with the plural and short names that kubectl accepts. */
const MAP_KINDS: Readonly<Record<string, readonly string[]>> = {
  CronJob: ["cronjobs", "cj"],
  DaemonSet: ["daemonsets", "ds"],
  Deployment: ["deployments", "deploy"],
  Gateway: ["gateways", "gtw"],
  HTTPRoute: ["httproutes"],
  Ingress: ["ingresses", "ing"],
  Job: ["jobs"],
  PersistentVolume: ["persistentvolumes", "pv"],
  PersistentVolumeClaim: ["persistentvolumeclaims", "pvc"],
  Pod: ["pods", "po"],
  ReplicaSet: ["replicasets", "rs"],
  Service: ["services", "svc"],
  StatefulSet: ["statefulsets", "sts"],
};

/**
 * Converts `kubectl get` arguments to the key of that object in the web UI, such as `Pod/default/web`. Returns
 * undefined unless they name an object that the cluster map can show.
 */
export function mapKeyOf(getArgs: string): string | undefined {
  const request = parseGetArgs(getArgs);
  if (!request?.name) return undefined;
  // Drop the API group from a type such as `deployments.apps`.
  const [type] = request.type.toLowerCase().split(".");
  const kind = Object.keys(MAP_KINDS).find((name) => name.toLowerCase() === type || MAP_KINDS[name].includes(type));
  const namespace = kind === "PersistentVolume" ? "" : (request.namespace ?? "default");
  return kind && keyOf(kind, namespace, request.name);
}

/** The fields of a step that name objects, as arguments of `kubectl get`. */
interface StepSubjects {
  readonly show?: string;
  readonly checks: readonly { readonly get?: string }[];
}

/** Returns the keys of the step's `show` object, and then of the objects that its checks name. */
export function findSubjects({ show, checks }: StepSubjects): string[] {
  const candidates = [show, ...checks.map((check) => check.get)];
  return [...new Set(candidates.flatMap((getArgs = "") => mapKeyOf(getArgs) ?? []))];
}

const MAX_NAMESPACES = 20;
/** Matches a name after `-n`, and before or after the word "namespace". */
const NAMESPACE_MENTION =
  /(?<=(?:\s-n|[Nn]amespace(?: called| named)?)[ =:`*"']{1,6})[a-z0-9][a-z0-9-]{0,62}|\b[a-z0-9][a-z0-9-]{0,62}(?=[ `*"']{1,6}(?:[Nn]amespace|네임스페이스))/g;

/**
 * Returns the keys of the namespaces that a task may be about, in the order of their mention. Some are ordinary words,
 * which the map lacks. Private scripts are not searched, because finding the namespace may be the task.
 */
export function findNamespaceKeys(...texts: readonly string[]): string[] {
  const names = new Set([...texts.flatMap((text) => text.match(NAMESPACE_MENTION) ?? []), "default"]);
  return [...names].slice(0, MAX_NAMESPACES).map((name) => keyOf("Namespace", "", name));
}
