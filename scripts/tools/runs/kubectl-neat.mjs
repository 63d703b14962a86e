import { assertMatch } from "../harness.mjs";
import { deployment, service, versionIn } from "../objects.mjs";

export default {
  title: "kubectl neat",
  does: "Cleans the manifests of a Deployment, a pod and a Service, then recreates the objects from them.",
  needs: ["kubectl-neat"],
  version: async (harness) => versionIn(await harness.run("kubectl neat version")),
  prepare: (harness) => harness.apply([deployment("shop"), service("shop")]),

  async round(harness) {
    await harness.run("kubectl rollout status deployment/shop");
    const [pod] = (await harness.run("kubectl get pods -l app=shop -o name")).split("\n");
    for (const object of [pod, "service/shop", "deployment/shop"]) {
      const clean = assertMatch(
        await harness.run(`kubectl neat get -- ${object} -o yaml`),
        /^(?![\s\S]*(?:resourceVersion|\nstatus):)/,
      );
      await harness.run(`kubectl delete ${object} --cascade=foreground`);
      await harness.run("kubectl create -f -", { input: clean });
    }
    await harness.run(`kubectl delete ${pod} --ignore-not-found`);
  },
};
