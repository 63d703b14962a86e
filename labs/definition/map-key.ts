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
