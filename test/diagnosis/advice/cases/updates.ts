import { expect } from "vitest";
import type { Json } from "../../../support/http.js";
import { manifest, statefulSet } from "../../support.js";
import { advance, apply, type Failure, IN_NAMESPACE, inPod, run, runAll, type Step, says, shell } from "../follow.js";

/** With this policy, an ordinary deletion would take the claims with it. */
function setWith(edit: (spec: Json) => unknown = () => {}) {
  const set = JSON.parse(JSON.stringify(statefulSet({ image: "nginx" })));
  Object.assign(set.spec, { replicas: 2, persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } });
  edit(set.spec);
  return set;
}

const refusing = (changed: Json) => ({
  breakWith: [
    apply(setWith()),
    advance(30),
    inPod("touch /data/row /tmp/same-pod"),
    (cluster) => expect(cluster.apply(changed, IN_NAMESPACE)).rejects.toThrow("is invalid"),
  ] satisfies Step[],
  object: "statefulset/shop",
  code: "RefusedUpdate",
  cause: /refused an update/,
});

const LABELLED = setWith((spec) =>
  Object.assign(spec.volumeClaimTemplates[0].metadata, { labels: { chart: "shop-2" } }),
);
const RESELECTED = setWith((spec) => {
  spec.selector.matchLabels = spec.template.metadata.labels = { app: "store", tier: "db" };
});

const LARGER = setWith((spec) =>
  Object.assign(spec.volumeClaimTemplates[0].spec.resources.requests, { storage: "5Gi" }),
);
const RENAMED = setWith((spec) => Object.assign(spec, { serviceName: "peers" }));
const ON_DELETE = { updateStrategy: { type: "OnDelete" } };
const hide = (spec: Json) => Object.assign(spec.template.spec.containers[0].volumeMounts[0], { subPath: "db" });
const parallel = (set: Json) => ({ ...set, spec: { ...set.spec, podManagementPolicy: "Parallel" } });
const recreating = (changed: Json) => ({
  breakWith: [
    apply(setWith()),
    advance(30),
    shell("kubectl delete sts/shop -n store --cascade=orphan"),
    apply(changed),
  ],
  object: "statefulset/shop",
});

/** The manifest has no replica count, as with an autoscaler. */
const unscaled = (whenScaled: string) =>
  setWith((spec) => Object.assign(spec, { replicas: undefined, persistentVolumeClaimRetentionPolicy: { whenScaled } }));
const withReplicas = (set: Json, replicas: number) => ({ ...set, spec: { ...set.spec, replicas } });
function refusingAfter(set: Json, command: string) {
  const failure = refusing(parallel(set));
  return { ...failure, breakWith: [apply(set), shell(`${command} sts/shop -n store`), ...failure.breakWith.slice(1)] };
}

const OWN_CLASS = manifest("storage.k8s.io/v1", "StorageClass", "standard", {
  provisioner: "kubernetes.io/no-provisioner",
});

export const UPDATES: Failure[] = [
  {
    name: "a class with the name of the environment's class",
    ...refusing(OWN_CLASS),
    options: { environment: "local" },
    object: "storageclass/standard",
    workload: "statefulset/shop",
    proves: ["remove the existing class"],
    follow: [run("kubectl delete"), apply(OWN_CLASS)],
  },
  {
    name: "a changed claim template",
    ...refusing(LABELLED),
    facts: /^spec.volumeClaimTemplates\[data\].metadata.labels.chart: <none> → "shop-2"\n.*only to new claims/,
    proves: [
      "without its pods",
      "first set the reclaim policy",
      "see what has happened",
      "or repeat the upgrade",
      "to make this change",
      "{0}; then {1}",
    ],
    follow: [run("kubectl delete"), apply(LABELLED), advance(60), inPod("cat /data/row /tmp/same-pod")],
  },
  {
    name: "a changed selector",
    ...refusing(RESELECTED),
    facts: /^spec.selector.matchLabels.app: "shop" → "store"\n.*tier: <none> → "db"$/,
    proves: ["the labels of the new selector"],
    follow: [run("kubectl delete"), run("kubectl label"), apply(RESELECTED), advance(60), inPod("cat /data/row")],
  },
  {
    name: "a change that was not meant",
    ...refusing(RENAMED),
    proves: ["restore the old value of"],
    follow: [says("old value of spec.serviceName;"), apply(setWith())],
  },
  {
    name: "an immutable field together with a subPath",
    ...refusing(parallel(setWith(hide))),
    facts: /subPath: <none> → "db"\n.*would not find the data of claim data-shop-0 at \/data, because .* subPath db/,
    proves: ["do not delete the StatefulSet"],
    follow: [apply(setWith())],
  },
  {
    name: "a replica count that only the cluster has",
    ...refusingAfter(unscaled("Retain"), "kubectl scale --replicas=2"),
    proves: ["does not inherit the count"],
    follow: [says("spec.replicas: 2"), run("kubectl delete"), apply(parallel(setWith()))],
  },
  {
    name: "such a count with whenScaled: Delete",
    ...refusingAfter(unscaled("Delete"), "kubectl scale --replicas=2"),
    follow: [says("spec.replicas: 2"), run("kubectl delete"), apply(parallel(withReplicas(unscaled("Delete"), 2)))],
  },
  {
    name: "a subPath that only the cluster has",
    ...refusingAfter(
      setWith(),
      `kubectl patch --type=json -p '[{"op":"add","path":"/spec/template/spec/containers/0/volumeMounts/0/subPath","value":"db"}]'`,
    ),
    proves: ["add to the manifest what"],
    follow: [says("kubectl-patch has changed"), run("kubectl delete"), apply(parallel(setWith(hide)))],
  },
  {
    name: "claims that are smaller than their template",
    ...recreating(LARGER),
    options: { environment: "gke" },
    code: "OutdatedClaim",
    cause: /data-shop-0, data-shop-1 have 1Gi, but their template has 5Gi/,
    proves: ["expand the claims"],
    follow: [runAll],
  },
  {
    name: "small claims that cannot grow",
    ...recreating(LARGER),
    code: "OutdatedClaim",
    cause: /have 1Gi/,
    facts: /no driver can expand/,
    proves: ["in the claim template back to"],
    follow: [run("kubectl delete"), apply(setWith())],
  },
  {
    name: "adopted pods with an old subdomain",
    ...recreating(RENAMED),
    code: "OutdatedPod",
    cause: /has the subdomain shop/,
    proves: ["restart the pods"],
    follow: [runAll],
  },
  {
    name: "such pods under OnDelete",
    ...recreating({ ...RENAMED, spec: { ...RENAMED.spec, ...ON_DELETE } }),
    code: "OutdatedPod",
    cause: /has the subdomain shop/,
    proves: ["replace the pods, one"],
    follow: [runAll],
  },
  {
    name: "old pods whose replacements would hide their data",
    breakWith: [
      apply(setWith((spec) => Object.assign(spec, ON_DELETE))),
      advance(30),
      apply(setWith((spec) => hide(Object.assign(spec, ON_DELETE)))),
    ],
    object: "statefulset/shop",
    code: null,
    cause: /only partly updated/,
    proves: ["(beware: "],
    follow: [shell("kubectl delete pods --all -n store")],
  },
];
