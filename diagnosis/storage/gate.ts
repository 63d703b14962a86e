/**
 * The gate that every fix passes before it is shown. mockube cannot foresee all that a deletion will do, so the gate does
 * not judge whether a fix is safe. It begins the fix with a step that keeps any deletion from erasing a volume.
 */
import { isKind } from "../../api/kinds/conventions.js";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../client/api.js";
import { command, commandLine, formatPatch } from "../../client/component/commands.js";
import { isSameObject, type NamedObject, refOf } from "../../client/component/journal.js";
import { advise, type FixEffect, type Phrase, type PhraseValue, say } from "../../client/component/phrase.js";
import type { CheckContext } from "../context.js";
import { formatList, nameClaims } from "../finding.js";
import { podsOf, topWorkloadOf } from "../workloads.js";
import { forecastReplacement, forecastTemporaryVolumes } from "./forecast.js";
import { claimNamesOf, findClaim } from "./lookup.js";
import { isRetained, storageOf } from "./record.js";
import { findSubject, listClaimsAtStake, listDoomedClaims } from "./stakes.js";

interface Exposed {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
}

const MAX_NAMED_CLAIMS = 8;
const BOUND_VOLUMES = 'jsonpath={.items[?(@.status.phase=="Bound")].spec.volumeName}';

const listEffects = (value: PhraseValue): FixEffect[] =>
  typeof value === "object" ? [...(value.effect ? [value.effect] : []), ...value.values.flatMap(listEffects)] : [];

function listExposed(context: CheckContext, claims: readonly PersistentVolumeClaim[]): Exposed[] {
  return [...new Set(claims)].flatMap((claim) => {
    const { volume } = storageOf(context, claim.metadata.namespace, claim.metadata.name);
    return volume && !isRetained(volume) ? { claim, volume } : [];
  });
}

/** Selects the volumes through their claims, whose names are the same in another cluster. */
function selectVolumes(exposed: readonly Exposed[], wholeNamespace: string | undefined): string {
  // No way of nesting a command works in both PowerShell and cmd.exe.
  if (process.platform === "win32") return commandLine(...exposed.map(({ volume }) => volume.metadata.name ?? ""));
  const namespaces = new Set(exposed.map(({ claim }) => claim.metadata.namespace ?? ""));
  const [namespace] = namespaces;
  const scope = namespaces.size > 1 || wholeNamespace === "" ? ["-A"] : ["-n", namespace];
  const isNamed = wholeNamespace === undefined && namespaces.size === 1 && exposed.length <= MAX_NAMED_CLAIMS;
  const query = isNamed
    ? [...exposed.map(({ claim }) => claim.metadata.name ?? ""), ...scope, "-o", "jsonpath={..volumeName}"]
    : [...scope, "-o", BOUND_VOLUMES];
  return `$(${commandLine("kubectl", "get", "pvc", ...query)})`;
}

/** If the inner command fails, the outer command has no name to patch, and fails too. */
const formatRetain = (exposed: readonly Exposed[], wholeNamespace: string | undefined): string =>
  `kubectl patch pv ${selectVolumes(exposed, wholeNamespace)} ${commandLine("-p", formatPatch({ spec: { persistentVolumeReclaimPolicy: "Retain" } }))}`;

/** People paste single commands, so a command that deletes repeats the protection, and runs only if that succeeds. */
function guardCommands(phrase: Phrase, retainFor: (effect: FixEffect) => string | undefined): Phrase {
  const retain = phrase.effect?.isCommand && retainFor(phrase.effect);
  if (retain) return { ...phrase, values: [`${retain} && ${phrase.values[0]}`] };
  return {
    ...phrase,
    values: phrase.values.map((value) => (typeof value === "object" ? guardCommands(value, retainFor) : value)),
  };
}

const endsOnlyOwnClaims = ({ kind }: NamedObject): boolean => kind === "Pod" || kind.startsWith("PersistentVolume");

function describeScope(exposed: readonly Exposed[], wholeNamespace: string | undefined): Phrase {
  if (wholeNamespace === undefined) return nameClaims(exposed.map(({ claim }) => claim.metadata.name ?? ""));
  return wholeNamespace ? say`all claims in namespace ${wholeNamespace}` : say`all claims`;
}

function protect(context: CheckContext, fix: Phrase, effects: readonly FixEffect[], namespace: string): Phrase {
  const atStake = effects.flatMap((effect) => listClaimsAtStake(context, effect));
  const exposed = listExposed(context, [...atStake, ...listDoomedClaims(context.informers, namespace)]);
  if (exposed.length === 0) return fix;

  const wholeNamespace = effects.find(({ repeatsUpdateIn }) => repeatsUpdateIn !== undefined)?.repeatsUpdateIn;
  const retain = formatRetain(exposed, wholeNamespace);
  const guarded = guardCommands(fix, (effect) => {
    if (wholeNamespace !== undefined && !effect.deletes?.every(endsOnlyOwnClaims)) return retain;
    // An earlier step may have ended the claims of the other steps, or made this step's claim Lost.
    const own = listExposed(context, listClaimsAtStake(context, effect));
    return own.length > 0 ? formatRetain(own, undefined) : undefined;
  });
  const scope = describeScope(exposed, wholeNamespace);
  const isOnlyDoomed = !exposed.some(({ claim }) => atStake.includes(claim)) && !effects.some(({ rebinds }) => rebinds);
  const claims = isOnlyDoomed ? say`${scope}, which only a pod still keeps` : scope;
  const policies = formatList(exposed.map(({ volume }) => volume.spec.persistentVolumeReclaimPolicy ?? ""));
  return advise`first set the reclaim policy Retain for ${claims}: ${`\`${retain}\``} (to undo this, set it back to ${policies} where it has changed, but only on a Bound volume: see docs/volumes.md); only if that succeeds, ${guarded}`;
}

const listEndedPods = ({ informers }: CheckContext, effects: readonly FixEffect[]): Pod[] =>
  effects
    .flatMap(({ deletes = [], replacesPodsOf = [] }) => [...deletes, ...replacesPodsOf])
    .flatMap((ref) => findSubject(informers, ref))
    .flatMap((subject) => podsOf(informers, subject));

/** Lists what the new pods will lack although no volume is erased. Replicas are alike, so the mounts of one are named. */
function foreseeLosses(
  context: CheckContext,
  pods: readonly Pod[],
  effects: readonly FixEffect[],
  about: NamedObject,
): Phrase[] {
  const { informers } = context;
  const workloads = findSubject(informers, about).map((subject) =>
    isKind(subject.object, "Pod", about.kind) ? topWorkloadOf(informers, subject.object) : subject,
  );
  const mounted = [...pods, ...workloads.flatMap((workload) => podsOf(informers, workload))].flatMap((pod) => [
    ...claimNamesOf(pod).values(),
  ]);
  const isRebound = (claim: PersistentVolumeClaim): boolean =>
    effects.some(({ rebinds }) => rebinds && isSameObject(rebinds, refOf("PersistentVolumeClaim", claim)));
  const deleting = [...new Set(mounted)]
    .flatMap((name) => findClaim(informers, about.namespace, name) ?? [])
    .filter((claim) => claim.metadata.deletionTimestamp && claim.status?.phase === "Bound" && !isRebound(claim))
    .map(({ metadata }) => metadata.name ?? "");
  const ofMounts = pods.map((pod) => forecastReplacement(context, pod));
  return [
    ...(deleting.length > 0
      ? [say`a new pod gets none of the files of ${nameClaims(deleting)}, whose deletion has begun`]
      : []),
    ...(ofMounts.find((losses) => losses.length > 0) ?? []),
  ];
}

/** `about` is the object of the finding or the reason. */
export function passGate(context: CheckContext, about: NamedObject, fix: Phrase): Phrase {
  const namespace = about.kind === "Namespace" ? about.name : (about.namespace ?? "");
  const effects = listEffects(fix);
  const pods = listEndedPods(context, effects);
  const losses = foreseeLosses(context, pods, effects, about);
  const [temporary] = forecastTemporaryVolumes(pods);

  let steps = fix;
  if (temporary) steps = advise`copy any files that you need (${temporary}); then ${steps}`;
  if (losses.length > 0) steps = advise`${steps} (beware: ${losses.reduce((all, loss) => say`${all}; ${loss}`)})`;
  const whole = protect(context, steps, effects, namespace);

  const concernsData =
    whole !== steps ||
    pods.some((pod) => claimNamesOf(pod).size > 0) ||
    effects.some(
      (effect) =>
        effect.rebinds || effect.repeatsUpdateIn !== undefined || listClaimsAtStake(context, effect).length > 0,
    );
  if (!concernsData) return whole;
  return advise`${whole}; then see what has happened: ${command("mockube", "check", ...(namespace ? ["-n", namespace] : []))}`;
}
