/** Records what an upgrade has done to the variables of running pods, and to the values of Secrets. */
import { isKind } from "../../api/kinds/conventions.js";
import { SECRETS } from "../../client/api.js";
import { refOf } from "../../client/explanations/journal.js";
import { configReferences } from "../../client/helpers/config-references.js";
import type { Informers } from "../../client/index.js";
import { isCertificateOrHash } from "../../diagnosis/containers/credentials.js";
import { activeContainersOf, type InspectedContainer } from "../../diagnosis/containers/inspected.js";
import { currentConfig, environmentOf, findConfig } from "../../diagnosis/containers/settings.js";
import type { CheckContext } from "../../diagnosis/context.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { ignoredCodesOf } from "../../diagnosis/findings/ignored.js";
import { type CheckSubject, helmHooksOf, podSpecOf, templateOf } from "../../diagnosis/objects/workloads.js";
import type { ConfigKind, ConfigObject } from "../../kubelet/pod/start-inputs.js";
import { listRollingWorkloads } from "./availability.js";
import { indexOf } from "./needs.js";
import type { ChangedSecret, StaleVariables } from "./record.js";
import { classifySecretValue, decodeSecret } from "./secret-values.js";
import type { StandIns } from "./stand-ins.js";
import type { RenderedRevision } from "./types.js";

interface StaleVariable {
  readonly variable: string;
  readonly kind: ConfigKind;
  readonly name: string;
}

/** Compares the variables that a container has read with those that it would read now. */
function compareVariables({ informers, configAtStart }: CheckContext, target: InspectedContainer): StaleVariable[] {
  const { namespace = "", uid = "" } = target.pod.metadata;
  const atStart = configAtStart(uid, target.container.name);
  if (!atStart) return [];
  const before = environmentOf(target.container, namespace, atStart);
  const after = environmentOf(target.container, namespace, currentConfig(informers, namespace));
  const stale: StaleVariable[] = [];
  for (const variable of new Set([...before.keys(), ...after.keys()])) {
    const [old, current] = [before.get(variable), after.get(variable)];
    const source = current?.source ?? old?.source;
    const isRenewed = old && current && source?.kind === "Secret" && isCertificateOrHash(current);
    if (source && old?.text !== current?.text && !isRenewed) stale.push({ variable, ...source });
  }
  return stale;
}

/** Whether the workload leaves it to its owner to replace pods. */
function holdsPodsBack({ ref, object }: CheckSubject): boolean {
  if (isKind(object, "Deployment", ref.kind)) return Boolean(object.spec.paused);
  if (isKind(object, "DaemonSet", ref.kind)) return object.spec.updateStrategy?.type === "OnDelete";
  if (!isKind(object, "StatefulSet", ref.kind)) return false;
  const { type, rollingUpdate } = object.spec.updateStrategy ?? {};
  return type === "OnDelete" || Boolean(rollingUpdate?.partition);
}

function listStaleVariablesOf(context: CheckContext, workload: CheckSubject, standIns: StandIns): StaleVariables[] {
  const { namespace } = workload.ref;
  const running = activeContainersOf(context, workload).filter(({ pod }) => pod.status?.phase === "Running");
  const stale = running.flatMap((target) => compareVariables(context, target));
  const groups = Map.groupBy(stale, keyOfObject).values();
  return [...groups].map((group) => {
    const [{ kind, name }] = group;
    const source = { kind, namespace, name };
    return {
      workload: workload.ref,
      source,
      variables: [...new Set(group.map(({ variable }) => variable))].sort(),
      isInvented: standIns.wasInvented(source),
      holdsPodsBack: holdsPodsBack(workload),
      workloadAnnotations: { ...templateOf(workload)?.metadata?.annotations, ...workload.object.metadata.annotations },
      sourceAnnotations: findConfig(context.informers, namespace, source)?.metadata.annotations ?? {},
      silencedCodes: ignoredCodesOf(workload.object),
    };
  });
}

export const listStaleVariables = (context: CheckContext, standIns: StandIns): StaleVariables[] =>
  listRollingWorkloads(context.informers).flatMap((workload) => listStaleVariablesOf(context, workload, standIns));

export const listLiveSecrets = (informers: Informers): readonly ConfigObject[] =>
  informers.informer<ConfigObject>(SECRETS).list();

function listSecretsInUse(informers: Informers): Set<string> {
  const keys = listRollingWorkloads(informers).flatMap((workload) =>
    configReferences(podSpecOf(workload)).map(({ kind, name }) => keyOfObject({ ...workload.ref, kind, name })),
  );
  return new Set(keys);
}

/** Compares the Secrets that a chart defines with `former`, which are from before its upgrade to itself. */
export function listChangedSecrets(
  informers: Informers,
  former: readonly ConfigObject[],
  revision: RenderedRevision,
): ChangedSecret[] {
  const definitions = indexOf(revision);
  const inUse = listSecretsInUse(informers);
  const secrets: ChangedSecret[] = [];
  for (const old of former) {
    const object = refOf("Secret", old);
    const definition = definitions.get(keyOfObject(object))?.object;
    const secret = findConfig(informers, object.namespace, { kind: "Secret", name: object.name });
    if (!definition || !secret) continue;
    const [rendered, before, after] = [definition, old, secret].map(decodeSecret);
    const changed = [...rendered.keys()].filter((key) => before.get(key) !== after.get(key));
    if (changed.length === 0) continue;
    secrets.push({
      object,
      keys: changed.map((key) => ({ key, change: classifySecretValue(key, { rendered, before, after }) })),
      isHook: helmHooksOf(secret).length > 0,
      isReadByWorkload: inUse.has(keyOfObject(object)),
      silencedCodes: ignoredCodesOf(secret),
    });
  }
  return secrets;
}
