/** Each case ends with a further upgrade, after which the workload must still work. */
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect } from "vitest";
import type { Cluster } from "../../../../cluster/index.js";
import type { Json } from "../../../support/http.js";
import { edited, withMetadata } from "../../data/support.js";
import { NGINX, server, waitingFor } from "../../network-support.js";
import { claim, deployment, job, manifest, script, secretVariable, service, statefulSet } from "../../support.js";
import { advance, commandsOf, type Failure, IN_NAMESPACE, remove, run, type Step, says, shell } from "../follow.js";

const DEPLOYMENT = "deployment/shop";
const IN_CHART = "in the chart or the values of Helm release shop";
const FLAG = `-n ${IN_NAMESPACE.namespace}`;

function writeFiles(cluster: Cluster, files: Readonly<Record<string, object>>): void {
  for (const [name, content] of Object.entries(files)) {
    const file = path.join(path.dirname(cluster.kubeconfigFile), name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify(content, undefined, 1));
  }
}

/** As in real charts, a label of each object changes with each revision. */
const upgrade =
  (...objects: object[]): Step =>
  (cluster) => {
    const labels = { revision: "{{ .Release.Revision }}" };
    const items = objects.map((object: Json) => withMetadata(object, { labels }));
    const chart = { apiVersion: "v2", name: "shop", version: "1.0.0" };
    writeFiles(cluster, {
      "shop/Chart.yaml": chart,
      "shop/templates/all.yaml": { apiVersion: "v1", kind: "List", items },
    });
    return shell(`helm upgrade --install shop ./shop ${FLAG}`)(cluster, "");
  };
const upgradeAgain: Step = shell(`helm upgrade shop ./shop ${FLAG}`);

const hasNoWrite: Step = async (_, fix) =>
  expect(commandsOf(fix).filter((line) => !/^mockube help| delete pod\//.test(line))).toEqual([]);

/** Expects these words and no command, and then makes the change in the chart. */
const inChart = (words: string, ...objects: object[]): Step[] => [says(words), hasNoWrite, upgrade(...objects)];

const LOGIN = manifest("v1", "Secret", "login", { stringData: { token: "abc" } });
const READER = server(secretVariable("login", "token"));
const RESTARTED_READER = server({ ...secretVariable("login", "token"), image: "nginx:1.27" });
const NO_SECRET = { object: DEPLOYMENT, cause: /^Secret login does not exist$/ };
const HEADLESS = service({}, { clusterIP: "None" });
const PUBLISHING = service({}, { clusterIP: "None", publishNotReadyAddresses: true });
const PEER = statefulSet(NGINX, waitingFor("nslookup shop-0.shop", "busybox:1.28"));
const USES_CLAIM = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] };
const MOUNT = { volumeMounts: [{ name: "data", mountPath: "/data" }] };
const CLAIM_USER = deployment({ ...NGINX, ...MOUNT }, USES_CLAIM);
const locking = (version: string) =>
  deployment(
    {
      ...script(`exec 9>/data/LOCK; flock -n 9 || exit 1; touch /tmp/ready; sleep 1d # ${version}`),
      ...MOUNT,
      readinessProbe: { exec: { command: ["cat", "/tmp/ready"] } },
    },
    USES_CLAIM,
  );

const HELM: Failure[] = [
  {
    name: "a Secret that an upgrade has removed",
    // Helm deletes last, so a pod of the same upgrade might still get the Secret.
    breakWith: [upgrade(LOGIN, READER), upgrade(READER), upgrade(RESTARTED_READER)],
    ...NO_SECRET,
    proves: ["which last had it in revision"],
    follow: inChart(`bring Secret login back ${IN_CHART}, which last had it in revision 1`, LOGIN, RESTARTED_READER),
  },
  {
    name: "a Secret that the chart has never had",
    breakWith: [upgrade(READER)],
    ...NO_SECRET,
    follow: [says("unless it should come from the chart"), run("kubectl create secret", "abc"), upgradeAgain],
  },
  {
    name: "a Secret that has gone with its release",
    breakWith: [
      upgrade(LOGIN),
      shell(`helm uninstall shop --keep-history ${FLAG}`),
      (cluster) => cluster.apply(READER, IN_NAMESPACE),
    ],
    ...NO_SECRET,
    proves: ["again, whose revision"],
    follow: inChart("install Helm release shop again", LOGIN),
  },
  {
    name: "a release's Service that was deleted by hand",
    breakWith: [
      upgrade(
        HEADLESS,
        edited(statefulSet(NGINX), ({ spec }) => Object.assign(spec, { replicas: 2 })),
      ),
      remove("service/shop"),
    ],
    object: "statefulset/shop",
    code: "NoPodDNSNames",
    cause: /shop/,
    proves: ["{0}, because {1} contains {2}"],
    follow: [says("upgrade the release, because Helm release shop contains Service shop"), hasNoWrite, upgradeAgain],
  },
  {
    name: "a wrong image in a chart",
    breakWith: [upgrade(server({ image: "nginx:99.99" }))],
    object: DEPLOYMENT,
    cause: /nginx:99.99/,
    proves: ["change {0} in {1}, and {2}"],
    follow: inChart(`correct the image's name or tag: change deployment/shop ${IN_CHART}`, server()),
  },
  {
    name: "a wrong image that was set by hand in a release",
    breakWith: [upgrade(server()), shell(`kubectl set image ${DEPLOYMENT} main=nginx:99.99 ${FLAG}`)],
    object: DEPLOYMENT,
    cause: /nginx:99.99/,
    proves: ["undo what"],
    follow: [says("undo what kubectl-set has changed in deployment/shop"), run("kubectl rollout undo"), upgradeAgain],
  },
  {
    name: "an upgrade that crashes",
    breakWith: [upgrade(server()), advance(10), upgrade(deployment(script("exit 1")))],
    object: DEPLOYMENT,
    cause: /exited with code 1/,
    proves: ["the pod template of its revision"],
    follow: inChart(`give deployment/shop the pod template of its revision 1 ${IN_CHART}`, server()),
  },
  {
    name: "a chart whose peers wait for their names",
    options: { dnsPort: 0 },
    breakWith: [upgrade(HEADLESS, PEER)],
    object: "statefulset/shop",
    cause: /publishes only pods that are Ready/,
    proves: ["set {0} for {1} in {2}, and {3}"],
    follow: inChart(`set spec.publishNotReadyAddresses: true for service/shop ${IN_CHART}`, PUBLISHING, PEER),
  },
  {
    name: "a chart whose new pod waits for the lock of the old one",
    breakWith: [upgrade(claim(), locking("1")), advance(30), upgrade(claim(), locking("2"))],
    object: DEPLOYMENT,
    cause: /holds the lock$/,
    proves: ["make the same change in"],
    follow: [
      run("kubectl patch"),
      upgrade(
        claim(),
        edited(locking("2"), ({ spec }) => Object.assign(spec, { strategy: { type: "Recreate" } })),
      ),
    ],
  },
  {
    name: "a chart's claim with a misspelt class",
    breakWith: [upgrade(claim({ storageClassName: "standrad" }), CLAIM_USER)],
    object: DEPLOYMENT,
    cause: /standrad/,
    proves: ["creates it again"],
    follow: [
      says("delete persistentvolumeclaim/data if it is still Pending, and upgrade the release"),
      remove("pvc/data"),
      ...inChart("set spec.storageClassName to standard", claim({ storageClassName: "standard" }), CLAIM_USER),
    ],
  },
  {
    name: "a chart's Job with a wrong image",
    breakWith: [upgrade(job("seed", { ...script("true"), image: "busybox:99.99" }))],
    object: "job/seed",
    cause: /busybox:99.99/,
    facts: /a change to job\/seed belongs in the chart or the values of Helm release shop/,
    follow: [remove("job/seed"), ...inChart("delete job/seed, and upgrade the release", job("seed", script("true")))],
  },
];

export const HELM_RELEASES: Failure[] = HELM.map((failure) => ({
  ...failure,
  // A fix that ends with an upgrade has met the next one already, but a conflict may need another change.
  follow: failure.follow && [...failure.follow, upgradeAgain],
}));

const kustomize =
  (literals: readonly string[], workload: object, generator: object = {}): Step =>
  (cluster) => {
    const configMapGenerator = [{ name: "settings", literals, ...generator }];
    writeFiles(cluster, {
      "app/kustomization.yaml": { resources: ["web.yaml"], configMapGenerator },
      "app/web.yaml": withMetadata(workload as Json, IN_NAMESPACE),
    });
    return shell("kubectl apply -k app")(cluster, "");
  };
const reading = (key: string, image = "nginx") =>
  server({ image, env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "settings", key } } }] });

export const GENERATORS: Failure[] = [
  {
    name: "a generator without the namespace of its workload",
    breakWith: [kustomize(["color=red"], reading("color"))],
    object: DEPLOYMENT,
    cause: /^ConfigMap settings does not exist$/,
    facts: /ConfigMap default\/settings-\w{10} has the name that a kustomization's generator gives/,
    proves: ["let kustomize add the hash"],
    follow: [
      hasNoWrite,
      ...["red", "blue"].map((color) => kustomize([`color=${color}`], reading("color"), IN_NAMESPACE)),
    ],
  },
  {
    name: "a wrong image in a workload that uses a generated object",
    breakWith: [kustomize(["color=red"], reading("color", "nginx:99.99"), IN_NAMESPACE)],
    object: DEPLOYMENT,
    cause: /nginx:99.99/,
    follow: [
      says("in its kustomization"),
      hasNoWrite,
      ...["red", "blue"].map((color) => kustomize([`color=${color}`], reading("color"), IN_NAMESPACE)),
    ],
  },
  {
    name: "a key that a generator lacks",
    breakWith: [kustomize(["color=red"], reading("port"), IN_NAMESPACE)],
    object: DEPLOYMENT,
    cause: /has no key port$/,
    follow: [
      says("in the kustomization that generates it"),
      hasNoWrite,
      ...["red", "blue"].map((color) => kustomize([`color=${color}`, "port=80"], reading("port"), IN_NAMESPACE)),
    ],
  },
];
