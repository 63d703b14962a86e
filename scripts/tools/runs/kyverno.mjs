import { readFileSync } from "node:fs";
import { assertMatch, until } from "../harness.mjs";
import { deployment, object, pod, versionIn } from "../objects.mjs";

const PODS = { any: [{ resources: { kinds: ["Pod"], namespaces: ["default"] } }] };

export default {
  title: "Kyverno",
  does: "The admission controller creates its own certificates and webhooks. Policies reject pods and Deployments, add a label, and stop applying once deleted.",
  needs: ["manifests/kyverno.yaml", "kyverno-admission-controller"],
  version: async (harness) =>
    versionIn(/image: .*kyverno\/kyverno:.*/.exec(readFileSync(harness.given("manifests/kyverno.yaml"), "utf8"))[0]),

  async prepare(harness) {
    await harness.run(`kubectl apply --server-side -f ${harness.given("manifests/kyverno.yaml")}`);
    await (
      await harness.operator("kyverno", "deployment/kyverno-admission-controller", "kyverno-admission-controller")
    ).ready();
  },

  async round(harness, round) {
    const label = `team-${round}`;
    const validate = {
      failureAction: "Enforce",
      message: `${label} is missing`,
      pattern: { metadata: { labels: { [label]: "?*" } } },
    };
    const mutate = { patchStrategicMerge: { metadata: { labels: { round: `r${round}` } } } };
    const rules = [
      { name: "mark", match: PODS, mutate },
      { name: "team", match: PODS, validate },
    ];
    const dryRun = (manifest, fails) =>
      harness.run("kubectl create --dry-run=server -f -", { input: JSON.stringify(manifest), fails });
    await until(() => harness.apply(object("kyverno.io/v1", "ClusterPolicy", "labels", { spec: { rules } })));
    await until(() => dryRun(pod("nameless"), new RegExp(`${label} is missing`)));
    await until(() => dryRun(deployment("nameless"), /autogen-team/));
    await harness.apply(pod({ name: "named", labels: { [label]: "shop" } }));
    assertMatch(await harness.run("kubectl get pod named --show-labels"), new RegExp(`round=r${round}`));
    await harness.run("kubectl delete pod/named clusterpolicy/labels");
    await until(() => dryRun(pod("nameless")));
  },
};
