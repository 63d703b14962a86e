import { assertMatch } from "../harness.mjs";
import { deployment, EXAMPLE, service, versionIn } from "../objects.mjs";

export default {
  title: "kubectl tree",
  does: "Shows the objects owned by a Deployment, a StatefulSet and a Service after a rollout, which lists every kind.",
  needs: ["kubectl-tree"],
  version: async (harness) => versionIn(await harness.run("kubectl tree --version")),

  async prepare(harness) {
    await harness.run(`kubectl apply -f ${EXAMPLE}`);
    await harness.apply([deployment("shop"), service("shop")]);
  },

  async round(harness) {
    await harness.run("kubectl rollout restart deployment/shop statefulset/web");
    for (const workload of ["deployment/shop", "statefulset/web"])
      await harness.run(`kubectl rollout status ${workload}`);
    assertMatch(await harness.run("kubectl tree deployment shop"), /ReplicaSet\/shop-[\s\S]*Pod\/shop-\S+ +True/);
    assertMatch(await harness.run("kubectl tree statefulset web"), /ControllerRevision\/web-[\s\S]*Pod\/web-2 +True/);
    assertMatch(await harness.run("kubectl tree service shop"), /EndpointSlice\/shop-/);
  },
};
