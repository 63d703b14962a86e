/**
 * Changes a workload that has a marker in each volume, and follows the printed fixes. A marker may be lost only if a fix
 * has said so beforehand, and a finding says so afterwards.
 * MOCKUBE_SEED=7 replays that seed. MOCKUBE_LONG=1 runs 300 seeds, starting at MOCKUBE_SEED.
 */
import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { PODS } from "../../../client/api.js";
import type { Cluster } from "../../../cluster/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import type { Json } from "../../support/http.js";
import { longRunCount } from "../../support/long.js";
import { canFollowAdvice, commandsOf, IN_NAMESPACE, shell, stepsOf } from "../advice/follow.js";
import { RecipeReader } from "../advice/recipes.js";
import { manifest, start } from "../support.js";
import { CLAIMS, changeWorkload, generateWorkload, IMAGE, type Pick } from "./changes.js";
import { findLostMarkers, type Marker, namesVolume, plantMarkers } from "./markers.js";

const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const SEEDS = Array.from({ length: longRunCount(300) || (process.env.MOCKUBE_SEED ? 1 : 8) }, (_, i) => FIRST_SEED + i);
const ABOUT_DATA = /^(ErasedClaim|StrandedClaim|HiddenData|MovedMount)$/;
const { namespace } = IN_NAMESPACE;

class User {
  constructor(
    private readonly cluster: Cluster,
    private readonly appliesOnServer: boolean,
  ) {}

  async run(command: string): Promise<void> {
    await shell(command)(this.cluster, "");
    await this.cluster.time.advance(60_000);
  }

  async apply(object: Json): Promise<void> {
    if (!this.appliesOnServer)
      return this.run(`echo '${JSON.stringify(object)}' | kubectl apply --validate=false -n ${namespace} -f -`);
    await this.cluster.apply(object, IN_NAMESPACE);
    await this.cluster.time.advance(60_000);
  }

  /** Follows the recipe for a refused update. As its page says, the manifest gets the replica count. */
  async replace(before: Json, changed: Json): Promise<void> {
    const reader = new RecipeReader(this.cluster);
    const isChanged = (field: string) => !isDeepStrictEqual(before.spec[field], changed.spec[field]);
    changed.spec.replicas ??= before.spec.replicas;
    await reader.deleteObject(`${before.kind.toLowerCase()}/shop`);
    if (isChanged("selector") || isChanged("serviceName")) await reader.deletePods(...(await this.listPods()));
    await this.apply(changed);
  }

  /** A step that this does not understand fails the test. */
  async follow(fix: string): Promise<void> {
    for (const step of stepsOf(fix.replace(/; or roll back: `.*?`/, ""))) {
      const reader = new RecipeReader(this.cluster);
      const commands = commandsOf(step).filter((command) => !command.startsWith("mockube help"));
      if (step.includes("mockube help")) await reader.protect();
      if (/^(delete the old pods|to replace the pod)/.test(step)) await reader.deletePods(...(await this.listPods()));
      else if (step.startsWith("lower the partition"))
        commands.push(
          `kubectl patch sts/shop -n ${namespace} -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":0}}}}'`,
        );
      else if (commands.length === 0) expect(step).toMatch(/^copy any files|help protect-volumes/);
      for (const command of commands) await this.run(command.replace(/\bIMAGE\b/, IMAGE));
    }
  }

  private async listPods(): Promise<string[]> {
    const { items } = await this.cluster.client.resource(PODS).list(namespace);
    return items.map(({ metadata }) => metadata.name ?? "");
  }
}

const lastOrdinalOf = ({ spec }: Json): number => (spec.ordinals?.start ?? 0) + spec.replicas - 1;

/** Whether the marker's replica is gone, and no other replica has taken its position. */
function isScaledAway({ pod, volume }: Marker, before: Json, after: Json): boolean {
  if (volume !== "data") return false;
  const ordinal = Number(pod.split("-").at(-1));
  const isBelow = ordinal < (after.spec.ordinals?.start ?? 0);
  return isBelow
    ? ordinal >= after.spec.replicas || lastOrdinalOf(after) <= lastOrdinalOf(before)
    : ordinal > lastOrdinalOf(after);
}

it.runIf(canFollowAdvice).each(SEEDS)("loses no data unannounced with seed %i", async (seed) => {
  const random = seededRandom(seed);
  const pick: Pick = (items) => items[Math.floor(random() * items.length)];
  const cluster = await start({ environment: pick(["kind", "gke"]), pace: "instant" });
  const user = new User(cluster, pick([true, true, false]));
  const check = () => cluster.check({ timeoutMs: 0 });
  const workload = generateWorkload(pick);
  const target = `${workload.kind.toLowerCase()}/shop`;
  await cluster.apply([manifest("v1", "Namespace", namespace), ...CLAIMS], IN_NAMESPACE);
  await user.apply(workload);
  if (!workload.spec.replicas) await user.run(`kubectl scale ${target} -n ${namespace} --replicas=3`);
  const before: Json = await cluster.get(target, IN_NAMESPACE);
  const markers = await plantMarkers(cluster, namespace);
  expect(markers).toHaveLength(before.spec.replicas * workload.spec.template.spec.containers[0].volumeMounts.length);

  const { changed, fields } = changeWorkload(workload, pick);
  const story = [`changed: ${fields}`, JSON.stringify(workload), JSON.stringify(changed)];
  await user.apply(changed).catch((error) => expect(`${error}`).toContain("is invalid"));

  const refusal = (await check()).findings.find(({ code }) => code === "RefusedUpdate");
  const isRecreationAdvised = /help (immutable-field|enlarge-volumes)/.test(refusal?.fix ?? "");
  if (refusal && isRecreationAdvised) {
    story.push(refusal.fix);
    await user.replace(before, changed);
  } else if (refusal) {
    // People delete a workload anyway, and the findings must then tell what that has done.
    story.push(refusal.message);
    await user.run(`kubectl delete ${target} -n ${namespace}`);
    await user.apply(changed);
  }

  // A broken image or OnDelete leads to fixes that delete pods.
  for (let round = 0; round < 4; round++) {
    const { fix, message } = (await cluster.why(target, IN_NAMESPACE)).causes?.find((cause) => cause.fix) ?? {};
    if (!fix) break;
    story.push(fix);
    const earlier = await findLostMarkers(cluster, namespace, markers);
    await user.follow(fix);
    const lost = (await findLostMarkers(cluster, namespace, markers)).filter((marker) => !earlier.includes(marker));
    // A corrected image lets the user's own rollout continue, which ends temporary volumes.
    const isIntended = (marker: Marker) => fields.includes("brokenImage") && !marker.claim;
    expect(
      lost.filter((marker) => !isIntended(marker) && !namesVolume(`${message}\n${fix}`, marker)),
      story.join("\n"),
    ).toEqual([]);
  }

  const after: Json = await cluster.get(target, IN_NAMESPACE);
  const { findings, text } = await check();
  const evidence = [...story, text].join("\n");
  const lost = await findLostMarkers(cluster, namespace, markers);
  if (isRecreationAdvised) {
    expect(
      lost.filter((marker) => marker.claim),
      evidence,
    ).toEqual([]);
    expect(
      findings.filter(({ code }) => /^(OutdatedPod|RefusedUpdate)/.test(code)),
      evidence,
    ).toEqual([]);
  }
  const reported = findings.filter(({ code }) => ABOUT_DATA.test(code)).map(({ message }) => message.split("\n")[0]);
  const isNamedIn = (message: string, { claim }: Marker) => message.split(/[ ,]+/).includes(claim ?? "?");
  const unreported = lost.filter(
    (marker) =>
      marker.claim && !isScaledAway(marker, before, after) && !reported.some((message) => isNamedIn(message, marker)),
  );
  expect(unreported, evidence).toEqual([]);
  expect(
    reported.filter((message) => !lost.some((marker) => isNamedIn(message, marker))),
    evidence,
  ).toEqual([]);
});
