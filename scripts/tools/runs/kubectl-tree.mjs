import { must } from "../desk.mjs";
import { deployment, EXAMPLE, service, versionIn } from "../objects.mjs";

export default {
  title: "kubectl tree",
  does: "Shows the objects owned by a Deployment, a StatefulSet and a Service after a rollout, which lists every kind.",
  needs: ["kubectl-tree"],
  version: async (desk) => versionIn(await desk.run("kubectl tree --version")),

  async prepare(desk) {
    await desk.run(`kubectl apply -f ${EXAMPLE}`);
    await desk.apply([deployment("shop"), service("shop")]);
  },

  async round(desk) {
    await desk.run("kubectl rollout restart deployment/shop statefulset/web");
    for (const workload of ["deployment/shop", "statefulset/web"]) await desk.run(`kubectl rollout status ${workload}`);
    must(await desk.run("kubectl tree deployment shop"), /ReplicaSet\/shop-[\s\S]*Pod\/shop-\S+ +True/);
    must(await desk.run("kubectl tree statefulset web"), /ControllerRevision\/web-[\s\S]*Pod\/web-2 +True/);
    must(await desk.run("kubectl tree service shop"), /EndpointSlice\/shop-/);
  },
};
