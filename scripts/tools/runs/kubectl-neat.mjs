import { must } from "../desk.mjs";
import { deployment, service, versionIn } from "../objects.mjs";

export default {
  title: "kubectl neat",
  does: "Cleans the manifests of a Deployment, a pod and a Service, then recreates the objects from them.",
  needs: ["kubectl-neat"],
  version: async (desk) => versionIn(await desk.run("kubectl neat version")),
  prepare: (desk) => desk.apply([deployment("shop"), service("shop")]),

  async round(desk) {
    await desk.run("kubectl rollout status deployment/shop");
    const [pod] = (await desk.run("kubectl get pods -l app=shop -o name")).split("\n");
    for (const object of [pod, "service/shop", "deployment/shop"]) {
      const clean = must(
        await desk.run(`kubectl neat get -- ${object} -o yaml`),
        /^(?![\s\S]*(?:resourceVersion|\nstatus):)/,
      );
      await desk.run(`kubectl delete ${object} --cascade=foreground`);
      await desk.run("kubectl create -f -", { input: clean });
    }
    await desk.run(`kubectl delete ${pod} --ignore-not-found`);
  },
};
