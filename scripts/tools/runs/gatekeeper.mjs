import { assertMatch, until } from "../harness.mjs";
import { object, pod, versionIn } from "../objects.mjs";

const REGO = `package labelled
violation[{"msg": msg}] {
  not input.review.object.metadata.labels[input.parameters.label]
  msg := sprintf("%v is missing", [input.parameters.label])
}`;
const TEMPLATE = object("templates.gatekeeper.sh/v1", "ConstraintTemplate", "labelled", {
  spec: {
    crd: {
      spec: {
        names: { kind: "Labelled" },
        validation: { openAPIV3Schema: { type: "object", properties: { label: { type: "string" } } } },
      },
    },
    targets: [{ target: "admission.k8s.gatekeeper.sh", rego: REGO }],
  },
});
const match = { kinds: [{ apiGroups: [""], kinds: ["Pod"] }], namespaces: ["default"] };

export default {
  title: "Gatekeeper",
  does: "Installed from its chart, with the webhook (three replicas) and audit under `mockube run`. A Rego constraint rejects a pod, the audit flags an existing one, and a mutation adds an annotation.",
  needs: ["helm", "charts/gatekeeper", "gatekeeper"],
  version: async (harness) =>
    versionIn(/^appVersion.*/m.exec(await harness.run(`helm show chart ${harness.given("charts/gatekeeper")}`))[0]),

  async prepare(harness) {
    // the chart's last hook waits until the webhook answers
    const helm = harness.background(
      "helm",
      `helm install gatekeeper ${harness.given("charts/gatekeeper")} -n gatekeeper-system --create-namespace --set auditInterval=15`,
    );
    await until(() =>
      harness.run(
        "kubectl get -n gatekeeper-system deployment/gatekeeper-controller-manager deployment/gatekeeper-audit",
      ),
    );
    const parts = await Promise.all(
      ["controller-manager", "audit"].map((part) =>
        harness.operator("gatekeeper-system", `deployment/gatekeeper-${part}`, "gatekeeper"),
      ),
    );
    await Promise.all(parts.map(({ ready }) => ready()));
    await helm.ended;
    assertMatch(helm.output, /STATUS: deployed/);
    await helm.stop();
    const mutation = {
      match: { ...match, scope: "Namespaced" },
      location: "metadata.annotations.seen",
      parameters: { assign: { value: "by-gatekeeper" } },
    };
    await until(() =>
      harness.apply([TEMPLATE, object("mutations.gatekeeper.sh/v1", "AssignMetadata", "seen", { spec: mutation })]),
    );
  },

  async round(harness, round) {
    const label = `team-${round}`;
    await until(() => harness.apply(pod(`older-${round}`)));
    await until(() =>
      harness.apply(
        object("constraints.gatekeeper.sh/v1beta1", "Labelled", "team", { spec: { match, parameters: { label } } }),
      ),
    );
    const dryRun = (manifest, fails) =>
      harness.run("kubectl create --dry-run=server -o yaml -f -", { input: JSON.stringify(manifest), fails });
    await until(() => dryRun(pod("nameless"), new RegExp(`${label} is missing`)));
    assertMatch(await dryRun(pod({ name: "named", labels: { [label]: "shop" } })), /seen: by-gatekeeper/);
    await harness.shows("kubectl get labelled team -o jsonpath={.status.violations}", new RegExp(`older-${round}`));
    await harness.run(`kubectl delete labelled/team pod/older-${round}`);
  },
};
