import { describe, expect, it } from "vitest";
import { asDeployed, withoutSkippedUpdates } from "../../../testing/check/applications/deployed.js";
import { planUpgrade } from "../../../testing/check/applications/plan.js";
import { claim, job, type Manifest, manifest } from "../../diagnosis/support.js";
import {
  application,
  CASCADE,
  crd,
  fluxKustomization,
  helmRelease,
  ofApplication,
  ofKustomization,
  ofRelease,
  syncOptions,
  withMarks,
} from "./gitops.js";
import { revision } from "./records.js";

const settings = manifest("v1", "ConfigMap", "settings");
const data = claim();
const KEEP = { "helm.sh/resource-policy": "keep" };
const flux = (name: string, value: string) => ({ [`kustomize.toolkit.fluxcd.io/${name}`]: value });
const NO_PRUNE = flux("prune", "disabled");

const deployed = (objects: readonly object[]) => asDeployed(revision(...objects), "it");

/** Returns what happens to the first object of the old revision. */
function fateOf(before: readonly object[], after: readonly object[]): string {
  const [old, current] = [before, after].map(deployed);
  const planned = planUpgrade({ old, current })
    .values()
    .find(({ item }) => item === old.objects[0]);
  return [planned?.action ?? "update", planned?.isManual && "by hand", planned?.isRace && "in a race"]
    .filter(Boolean)
    .join(" ");
}

const kustomized = (spec: object, ...objects: Manifest[]) => [
  ...ofKustomization("shop", ...objects, settings),
  fluxKustomization("shop", spec),
];
const released = (spec: object, ...objects: Manifest[]) => [
  ...ofRelease("shop", ...objects, settings),
  helmRelease("shop", spec),
];
const synced = (policy: object | undefined, ...objects: Manifest[]) => [
  ...ofApplication("shop", ...objects, settings),
  application("shop", policy),
];
const automatic = (...options: string[]) => ({ automated: { prune: true }, syncOptions: options });

describe("an object that the new revision lacks", () => {
  it.each([
    ["a Kustomization", kustomized({}, data), kustomized({}), "prune"],
    ["prune: false", kustomized({ prune: false }, data), kustomized({ prune: false }), "keep"],
    ["prune: false that is new", kustomized({}, data), kustomized({ prune: false }), "prune"],
    ["prune: false that is withdrawn", kustomized({ prune: false }, data), kustomized({}), "prune"],
    ["Flux's annotation", kustomized({}, withMarks(data, NO_PRUNE)), kustomized({}), "keep"],
    ["Flux's label", kustomized({}, withMarks(data, {}, flux("prune", "Disabled"))), kustomized({}), "keep"],
    ["Helm's annotation under a Kustomization", kustomized({}, withMarks(data, KEEP)), kustomized({}), "prune"],
    ["a HelmRelease", released({}, data), released({}), "prune"],
    ["Helm's annotation", released({}, withMarks(data, KEEP)), released({}), "keep"],
    ["Flux's annotation under a HelmRelease", released({}, withMarks(data, NO_PRUNE)), released({}), "prune"],
    ["an Application that prunes", synced(undefined, data), synced(undefined), "prune"],
    ["an Application that does not", synced({ automated: {} }, data), synced({ automated: {} }), "prune by hand"],
    ["an Application that begins to", synced({}, data), synced(undefined), "prune"],
    [
      "automatic syncs that are off",
      synced({ automated: { prune: true, enabled: false } }, data),
      synced({}),
      "prune by hand",
    ],
    [
      "Prune=false",
      synced(undefined, withMarks(data, syncOptions("Validate=false, Prune=false"))),
      synced(undefined),
      "keep",
    ],
    [
      "Prune=confirm",
      synced(undefined, withMarks(data, syncOptions("Prune=confirm"))),
      synced(undefined),
      "prune by hand",
    ],
    [
      "Prune=false on the Application",
      synced(automatic("Prune=false"), data),
      synced(automatic("Prune=false")),
      "keep",
    ],
    [
      "an option that overrides that",
      synced(automatic("Prune=false"), withMarks(data, syncOptions("Prune=true"))),
      synced(automatic("Prune=false")),
      "prune",
    ],
    ["Helm's annotation under an Application", synced(undefined, withMarks(data, KEEP)), synced(undefined), "prune"],
    ["a CRD that Argo CD tracks", synced(undefined, crd), synced(undefined), "prune"],
    ["a CRD that it does not", [crd, ...synced(undefined)], synced(undefined), "keep"],
    ["a CRD without any owner", [crd, settings], [settings], "prune"],
    ["an owner without a definition", ofApplication("shop", data, settings), ofApplication("shop", settings), "prune"],
    ["a hook", released({}, withMarks(data, { "helm.sh/hook": "pre-install" })), released({}), "keep"],
  ])("has the right fate with %s", (_, before, after, expected) => {
    expect(fateOf(before, after)).toBe(expected);
  });
});

describe("the objects of an owner that is removed", () => {
  const withoutFinalizer = [...ofApplication("shop", data), application("shop", {}, [])];
  it.each([
    ["a Kustomization", kustomized({}, data), "prune"],
    ["a suspended Kustomization", kustomized({ suspend: true }, data), "keep"],
    ["the policy Orphan", kustomized({ deletionPolicy: "Orphan" }, data), "keep"],
    ["prune: false", kustomized({ prune: false }, data), "keep"],
    ["prune: false with the policy Delete", kustomized({ prune: false, deletionPolicy: "Delete" }, data), "prune"],
    ["Flux's annotation with that policy", kustomized({ deletionPolicy: "Delete" }, withMarks(data, NO_PRUNE)), "keep"],
    ["a HelmRelease", released({}, data), "prune"],
    ["a suspended HelmRelease", released({ suspend: true }, data), "keep"],
    ["Helm's annotation", released({}, withMarks(data, KEEP)), "keep"],
    ["an Application with the finalizer", synced({}, data), "prune"],
    [
      "a finalizer with a suffix",
      [...ofApplication("shop", data), application("shop", {}, [`${CASCADE}/background`])],
      "prune",
    ],
    ["an Application without it", withoutFinalizer, "keep"],
    ["Prune=false, which does not apply", synced({}, withMarks(data, syncOptions("Prune=false"))), "prune"],
    ["Delete=false", synced({}, withMarks(data, syncOptions("Delete=false"))), "keep"],
    ["Delete=confirm", synced({}, withMarks(data, syncOptions("Delete=confirm"))), "prune by hand"],
    ["Helm's annotation under an Application", synced({}, withMarks(data, KEEP)), "keep"],
    ["a CRD under an Application", synced({}, crd), "keep"],
  ])("have the right fate with %s", (_, before, expected) => {
    expect(fateOf(before, [])).toBe(expected);
  });

  it.each([
    ["prunes", fluxKustomization("all"), ofKustomization, "prune"],
    ["does not prune", fluxKustomization("all", { prune: false }), ofKustomization, "keep"],
    ["waits for a person", application("all", {}), ofApplication, "prune by hand"],
  ])("follow a parent that %s", (_, parent, ofParent, expected) => {
    const rest = [...ofParent("all", settings), parent];
    expect(fateOf([...ofRelease("shop", data), ...ofParent("all", helmRelease("shop")), ...rest], rest)).toBe(expected);
  });

  it("are deleted if the owner applies itself", () => {
    expect(fateOf(ofKustomization("all", data, fluxKustomization("all")), [])).toBe("prune");
  });
});

describe("an object that both revisions have", () => {
  const charted = (label: string, object: Manifest = data) => withMarks(object, {}, { "helm.sh/chart": label });
  const OTHER_CHART = { chart: { spec: { chart: "store" } } };
  const hook = (value: string) => withMarks(data, { "helm.sh/hook": value });
  const replaced = withMarks(data, syncOptions("Force=true,Replace=true"));
  it.each([
    ["other values", released({}, data), released({ values: { a: 1 } }, data), "update"],
    ["another release name", released({}, data), released({ releaseName: "store" }, data), "recreate"],
    ["the default release name written out", released({}, data), released({ releaseName: "shop" }, data), "update"],
    [
      "a target namespace, which is part of the name",
      released({}, data),
      released({ targetNamespace: "default" }, data),
      "recreate",
    ],
    [
      "that namespace with the old name",
      released({}, data),
      released({ targetNamespace: "default", releaseName: "shop" }, data),
      "update",
    ],
    ["another storage namespace", released({}, data), released({ storageNamespace: "helm" }, data), "recreate"],
    [
      "a reinstallation that it is kept from",
      released({}, withMarks(data, KEEP)),
      released({ releaseName: "store" }, withMarks(data, KEEP)),
      "update",
    ],
    [
      "a reinstallation that withdraws that",
      released({}, withMarks(data, KEEP)),
      released({ releaseName: "store" }, data),
      "recreate",
    ],
    ["another chart in the reference", released({}, data), released(OTHER_CHART, data), "recreate"],
    [
      "InPlaceUpdate",
      released({}, data),
      released({ ...OTHER_CHART, upgrade: { chartNameChangeStrategy: "InPlaceUpdate" } }, data),
      "update",
    ],
    [
      "InPlaceUpdate and another name",
      released({}, data),
      released({ releaseName: "store", upgrade: { chartNameChangeStrategy: "InPlaceUpdate" } }, data),
      "recreate",
    ],
    [
      "another chart in the label",
      ofRelease("shop", charted("shop-1.0.0")),
      ofRelease("shop", charted("store-1.0.0")),
      "recreate",
    ],
    [
      "another version in the label",
      released({}, charted("shop-1.0.0")),
      released({}, charted("shop-v2.0.0-rc.1")),
      "update",
    ],
    [
      "the same chart in another folder",
      released({}, charted("shop-1.0.0")),
      released(OTHER_CHART, charted("shop-1.0.0")),
      "update",
    ],
    [
      "another chart with the same subchart",
      released({}, charted("redis-1.0.0"), charted("shop-1.0.0", job("a"))),
      released(OTHER_CHART, charted("redis-1.0.0"), charted("store-1.0.0", job("a"))),
      "recreate",
    ],
    ["a new owner", kustomized({}, data), [...kustomized({}), ...ofKustomization("other", data)], "recreate in a race"],
    [
      "a new owner, and an old one that keeps it",
      kustomized({ prune: false }, data),
      [...kustomized({ prune: false }), ...ofKustomization("other", data)],
      "update",
    ],
    ["its first owner", [data], kustomized({}, data), "update"],
    ["force: true", kustomized({}, data), kustomized({ force: true }, data), "force"],
    [
      "Flux's label force",
      kustomized({}, data),
      kustomized({}, withMarks(data, {}, flux("force", "enabled"))),
      "force",
    ],
    ["upgrade.force", released({}, data), released({ upgrade: { force: true } }, data), "update"],
    ["Force and Replace", synced({}, replaced), synced({}, replaced), "recreate"],
    ["both, and no owner", [data], [replaced], "recreate"],
    [
      "both, if only what differs is synced",
      synced({}, replaced),
      synced(automatic("ApplyOutOfSyncOnly=true"), replaced),
      "force",
    ],
    ["Replace alone", synced({}, data), synced({}, withMarks(data, syncOptions("Replace=true"))), "update"],
    ["a hook of upgrades", released({}, hook("pre-upgrade")), released({}, hook("pre-upgrade")), "recreate"],
    ["a hook of the installation", released({}, hook("pre-install")), released({}, hook("pre-install")), "update"],
    ["that hook under an Application", synced({}, hook("pre-install")), synced({}, hook("pre-install")), "recreate"],
    [
      "a hook under a Kustomization",
      kustomized({}, hook("pre-upgrade")),
      kustomized({}, hook("pre-upgrade")),
      "update",
    ],
  ])("has the right fate with %s", (_, before, after, expected) => {
    expect(fateOf(before, after)).toBe(expected);
  });
});

describe("what is applied", () => {
  it.each([
    [{ "helm.sh/hook": "test" }, false],
    [{ "helm.sh/hook": "pre-delete,post-rollback" }, false],
    [{ "helm.sh/hook": "pre-delete,post-upgrade" }, true],
    [{ "argocd.argoproj.io/hook": "SyncFail" }, false],
    [{ "argocd.argoproj.io/hook": "Skip", "helm.sh/hook": "pre-install" }, false],
    [{ "argocd.argoproj.io/hook": "PreSync" }, true],
  ])("has a hook with %j: %s", (annotations, isApplied) => {
    expect(deployed([withMarks(job("a"), annotations)]).objects).toHaveLength(Number(isApplied));
  });

  it.each([
    ["IfNotPresent", true, ["old"]],
    ["IfNotPresent", false, ["new"]],
    ["Ignore", true, ["old"]],
    ["Ignore", false, []],
    ["Merge", true, ["new"]],
  ])("follows ssa: %s, if the object exists: %s", (policy, exists, expected) => {
    const old = deployed(exists ? ofKustomization("shop", withMarks(settings, { age: "old" })) : []);
    const current = deployed(ofKustomization("shop", withMarks(settings, { age: "new", ...flux("ssa", policy) })));
    const { objects } = withoutSkippedUpdates(current, old);
    expect(objects.map(({ object }) => object.metadata.annotations?.age)).toEqual(expected);
  });

  it.each([
    ["a HelmRelease", released({ targetNamespace: "tea" }, data), "tea"],
    ["a Kustomization", kustomized({ targetNamespace: "tea" }, data), "tea"],
    [
      "an Application",
      [withMarks(data, { "argocd.argoproj.io/tracking-id": "team_shop:/PersistentVolumeClaim:tea/data" })],
      "tea",
    ],
  ])("is in the namespace of %s", (_, objects, expected) => {
    expect(deployed(objects).objects[0].object.metadata.namespace).toBe(expected);
  });
});
