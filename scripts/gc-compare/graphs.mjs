// Generates owner graphs from a seed, and lists the ways to make one smaller.
import { createHash } from "node:crypto";

export const CUSTOM_KIND = "Widget";
const HOLD = "example.com/hold";
const KINDS = ["ConfigMap", "ConfigMap", "ConfigMap", "Secret", "Secret", CUSTOM_KIND, CUSTOM_KIND, "ClusterRole"];
const FINALIZERS = [[HOLD], [HOLD], [HOLD], [HOLD], ["orphan"], ["foregroundDeletion"], [HOLD, "foregroundDeletion"]];
const POLICIES = ["Foreground", "Foreground", "Foreground", "Background", "Orphan", undefined];

function seededChoices(seed) {
  let draws = 0;
  const below = (limit) => createHash("sha256").update(`${seed} ${draws++}`).digest().readUInt32BE() % limit;
  return { below, chance: (percent) => below(100) < percent, pick: (items) => items[below(items.length)] };
}

/** Returns the steps of one graph. They are plain JSON. */
export function generate(seed, index) {
  const { below, chance, pick } = seededChoices(`${seed} ${index}`);
  const deletesDefinition = chance(20);
  const objects = [];
  const steps = [];

  const referenceTo = ({ name }) => ({
    name,
    blocks: pick([true, true, true, false, undefined]),
    lowerCase: chance(12) || undefined,
    wrongUid: chance(3) || undefined,
  });
  // Early objects have most of the dependents, so deleting them has the most effect.
  const pickEarly = () => objects[Math.min(below(objects.length), below(objects.length))];

  function create() {
    const isRoot = objects.length === 0;
    const ownerCount = isRoot ? 0 : pick([0, 1, 1, 1, 1, 1, 2, 2, 3]);
    const owners = new Set(Array.from({ length: ownerCount }, () => pick(objects)));
    const step = {
      do: "create",
      name: String.fromCharCode(97 + objects.length),
      kind: isRoot && deletesDefinition ? CUSTOM_KIND : pick(KINDS),
      elsewhere: (!isRoot && chance(10)) || undefined,
      finalizers: chance(40) ? pick(FINALIZERS) : undefined,
      owners: [...owners].map(referenceTo),
    };
    objects.push(step);
    return step;
  }
  const own = () => ({ do: "own", name: pickEarly().name, owners: [referenceTo(pick(objects))] });
  const remove = () => ({ do: "delete", name: pickEarly().name, policy: pick(POLICIES) });
  const release = () => {
    const held = objects.filter(({ finalizers }) => finalizers?.includes(HOLD));
    return held.length > 0 ? { do: "release", name: pick(held).name } : remove();
  };
  const changeReference = (action) => () => {
    const { name, owners } = pick(objects);
    return owners.length > 0 ? { do: action, name, owner: pick(owners).name } : remove();
  };

  const repeat = (count, next) => {
    for (let i = 0; i < count; i++) steps.push(next());
  };
  repeat(2 + below(5), create);
  repeat(pick([0, 0, 1, 1, 2]), own);
  if (!deletesDefinition) steps.push(remove());
  const later = [remove, remove, release, release, create, own, changeReference("disown"), changeReference("unblock")];
  repeat(below(5), () => pick(later)());
  // This comes last, because upstream notices the loss of a kind at some point in the next 30 seconds.
  if (deletesDefinition) steps.push({ do: "deleteDefinition" });
  return JSON.parse(JSON.stringify(steps));
}

/** Lists the parts that a graph could do without, as paths such as `3`, `3.finalizers` and `3.owners.1.lowerCase`. */
export const removableParts = (steps) =>
  steps.flatMap((step, i) => [
    `${i}`,
    ...["kind", "elsewhere", "finalizers"].filter((field) => field in step).map((field) => `${i}.${field}`),
    ...(step.owners ?? []).flatMap(({ name: _, ...flags }, j) => [
      `${i}.owners.${j}`,
      ...Object.keys(flags).map((flag) => `${i}.owners.${j}.${flag}`),
    ]),
  ]);

/** Returns a graph without some of its `removableParts`, and without what refers to objects that are never created. */
export function without(steps, parts) {
  const prune = (value, prefix) => {
    if (typeof value !== "object") return value;
    const entries = Object.entries(value)
      .filter(([key]) => !parts.includes(prefix + key))
      .map(([key, child]) => [key, prune(child, `${prefix}${key}.`)]);
    return Array.isArray(value) ? entries.map(([, child]) => child) : Object.fromEntries(entries);
  };
  const kept = prune(steps, "");
  const isCreated = ({ name }) => kept.some((step) => step.do === "create" && step.name === name);
  return kept
    .filter((step) => !step.name || isCreated(step))
    .map((step) => (step.owners ? { ...step, owners: step.owners.filter(isCreated) } : step));
}
