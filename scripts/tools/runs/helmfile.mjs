import { must } from "../desk.mjs";
import { versionIn } from "../objects.mjs";

export default {
  title: "Helmfile",
  does: "Syncs two dependent releases, changes their values and destroys them.",
  needs: ["helmfile", "helm", "charts/podinfo", "charts/alertmanager"],
  cluster: ["--environment=kind"],
  version: async (desk) => versionIn(await desk.run("helmfile --version")),

  async round(desk) {
    const sync = (replicaCount) => {
      const release = (name, needs) => ({
        name,
        namespace: "shop",
        chart: desk.given(`charts/${name}`),
        values: [{ replicaCount }],
        needs,
      });
      const releases = JSON.stringify([release("alertmanager", []), release("podinfo", ["alertmanager"])]);
      desk.write("helmfile.yaml", `helmDefaults: { wait: true, timeout: 280 }\nreleases: ${releases}\n`);
      return desk.run("helmfile sync --skip-deps");
    };
    await sync(1);
    await sync(2);
    must(
      await desk.run("kubectl get deployment/podinfo statefulset/alertmanager -n shop"),
      /podinfo +2\/2[\s\S]*alertmanager +2\/2/,
    );
    await desk.run("helmfile destroy --skip-deps");
    await desk.run("kubectl delete namespace shop");
  },
};
