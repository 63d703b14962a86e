/** Finds the objects that a step is about, so that the web UI's cluster map can show them. Pure. */
import { keyOf } from "../../ui/history/summary.js";
import type { StepDefinition } from "./format.js";
import { parseGetArgs } from "./get.js";

/** The kinds on the map, with the plural and the short name that kubectl accepts. */
const MAP_KINDS: Readonly<Record<string, readonly string[]>> = {
  CronJob: ["cronjobs", "cj"],
  DaemonSet: ["daemonsets", "ds"],
  Deployment: ["deployments", "deploy"],
  Ingress: ["ingresses", "ing"],
  Job: ["jobs"],
  PersistentVolume: ["persistentvolumes", "pv"],
  PersistentVolumeClaim: ["persistentvolumeclaims", "pvc"],
  Pod: ["pods", "po"],
  ReplicaSet: ["replicasets", "rs"],
  Service: ["services", "svc"],
  StatefulSet: ["statefulsets", "sts"],
};

/** Returns the map's key for the object that `kubectl get` arguments name, or undefined if the map cannot show it. */
export function mapKeyOf(getArgs: string): string | undefined {
  const request = parseGetArgs(getArgs);
  if (!request?.name) return undefined;
  const [type] = request.type.toLowerCase().split(".");
  const kind = Object.keys(MAP_KINDS).find((name) => name.toLowerCase() === type || MAP_KINDS[name].includes(type));
  const namespace = kind === "PersistentVolume" ? "" : (request.namespace ?? "default");
  return kind && keyOf(kind, namespace, request.name);
}

/** Returns the keys of the step's `show` object, and then of the objects that its checks name. */
export function findSubjects({ show, checks }: StepDefinition): string[] {
  const candidates = [show, ...checks.map((check) => check.get)];
  return [...new Set(candidates.flatMap((getArgs = "") => mapKeyOf(getArgs) ?? []))];
}
