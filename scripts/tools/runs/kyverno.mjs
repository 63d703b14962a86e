import { readFileSync } from "node:fs";
import { must, until } from "../desk.mjs";
import { deployment, object, pod, versionIn } from "../objects.mjs";

const PODS = { any: [{ resources: { kinds: ["Pod"], namespaces: ["default"] } }] };

export default {
  title: "Kyverno",
  does: "The admission controller creates its own certificates and webhooks. Policies reject pods and Deployments, add a label, and stop applying once deleted.",
  needs: ["manifests/kyverno.yaml", "kyverno-admission-controller"],
  version: async (desk) =>
    versionIn(/image: .*kyverno\/kyverno:.*/.exec(readFileSync(desk.given("manifests/kyverno.yaml"), "utf8"))[0]),

  async prepare(desk) {
    await desk.run(`kubectl apply --server-side -f ${desk.given("manifests/kyverno.yaml")}`);
    await (
      await desk.operator("kyverno", "deployment/kyverno-admission-controller", "kyverno-admission-controller")
    ).ready();
  },

  async round(desk, round) {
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
    const tryOut = (one, fails) =>
      desk.run("kubectl create --dry-run=server -f -", { input: JSON.stringify(one), fails });
    await until(() => desk.apply(object("kyverno.io/v1", "ClusterPolicy", "labels", { spec: { rules } })));
    await until(() => tryOut(pod("nameless"), new RegExp(`${label} is missing`)));
    await until(() => tryOut(deployment("nameless"), /autogen-team/));
    await desk.apply(pod({ name: "named", labels: { [label]: "shop" } }));
    must(await desk.run("kubectl get pod named --show-labels"), new RegExp(`round=r${round}`));
    await desk.run("kubectl delete pod/named clusterpolicy/labels");
    await until(() => tryOut(pod("nameless")));
  },
};
