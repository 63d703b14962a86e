import { assertMatch } from "../harness.mjs";
import { versionIn } from "../objects.mjs";

export default {
  title: "Helmfile",
  does: "Syncs two dependent releases, changes their values and destroys them.",
  needs: ["helmfile", "helm", "charts/podinfo", "charts/alertmanager"],
  cluster: ["--environment=kind"],
  version: async (harness) => versionIn(await harness.run("helmfile --version")),

  async round(harness) {
    const sync = (replicaCount) => {
      const release = (name, needs) => ({
        name,
        namespace: "shop",
        chart: harness.given(`charts/${name}`),
        values: [{ replicaCount }],
        needs,
      });
      const releases = JSON.stringify([release("alertmanager", []), release("podinfo", ["alertmanager"])]);
      harness.write("helmfile.yaml", `helmDefaults: { wait: true, timeout: 280 }\nreleases: ${releases}\n`);
      return harness.run("helmfile sync --skip-deps");
    };
    await sync(1);
    await sync(2);
    assertMatch(
      await harness.run("kubectl get deployment/podinfo statefulset/alertmanager -n shop"),
      /podinfo +2\/2[\s\S]*alertmanager +2\/2/,
    );
    await harness.run("helmfile destroy --skip-deps");
    await harness.run("kubectl delete namespace shop");
  },
};
