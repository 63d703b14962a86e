/** Finds the Helm command that has made a change, from the record that Helm keeps pending while it works. */
import type { ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { includesObject, listRevisionsOf, releaseNameOf } from "../objects/helm-records.js";
import type { ClusterPast } from "./past.js";
import type { PastChange } from "./types.js";
import type { LoggedWrite } from "./writes.js";

/** Others may write while Helm waits, so the manager, or for a deletion the revision's manifest, must agree. */
export function findHelmCommand(
  past: ClusterPast,
  { revision, before, after }: LoggedWrite,
  { action, manager, object: ref }: Pick<PastChange, "action" | "manager" | "object">,
): PastChange["helm"] {
  const object = after ?? before;
  const release = object && releaseNameOf(object);
  if (!release || (action !== "deleted" && !manager?.includes("helm"))) return undefined;
  const namespace = object.metadata.annotations?.["meta.helm.sh/release-namespace"];
  const isRecord = (name: string): boolean => name.startsWith(`sh.helm.release.v1.${release}.v`);
  const [{ status = "", version = "" } = {}] = ["Secret", "ConfigMap"]
    .flatMap((kind) => past.lifelines<ConfigObject>(kind, namespace, isRecord).flat())
    .filter(({ from, to }) => from < revision && revision < to)
    .map((record) => record.object.metadata.labels ?? {})
    .filter((labels) => labels.name === release)
    .sort((a, b) => Number(b.version) - Number(a.version));
  if (status === "uninstalling") return { release };
  if (!status.startsWith("pending-")) return undefined;

  const command = { release, revision: Number(version) };
  if (action !== "deleted") return command;
  const record = listRevisionsOf(past.context.informers, object).find(({ number }) => number === command.revision);
  return record && !record.read().isUnreadable && !includesObject(record, ref) ? command : undefined;
}
