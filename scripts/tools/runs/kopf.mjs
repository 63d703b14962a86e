import { fileURLToPath } from "node:url";
import { deployment, object, versionIn } from "../objects.mjs";

const OPERATOR = fileURLToPath(new URL("../files/greetings.py", import.meta.url));
const RBAC = "rbac.authorization.k8s.io";
const versions = [
  {
    name: "v1",
    served: true,
    storage: true,
    schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
  },
];
const greeting = (text) => object("example.com/v1", "Greeting", "hello", { spec: { text } });

export default {
  title: "Kopf",
  does: "A Python operator manages a ConfigMap for a custom resource, writes status and Events, and uses a finalizer.",
  needs: ["kopf"],
  version: async (desk) => versionIn(await desk.run("kopf --version")),

  async prepare(desk) {
    const spec = {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Greeting", plural: "greetings" },
      versions,
    };
    await desk.apply([
      object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "greetings.example.com", { spec }),
      object(`${RBAC}/v1`, "ClusterRoleBinding", "greetings", {
        roleRef: { apiGroup: RBAC, kind: "ClusterRole", name: "cluster-admin" },
        subjects: [{ kind: "ServiceAccount", name: "default", namespace: "default" }],
      }),
      deployment("greetings", 1, {
        name: "main",
        image: "example.com/greetings:1",
        args: ["--all-namespaces", "--standalone", "--liveness=http://0.0.0.0:8080/healthz"],
        readinessProbe: { httpGet: { path: "/healthz", port: 8080 } },
      }),
    ]);
    await (
      await desk.operator("default", "deployment/greetings", `kopf run ${OPERATOR}`, {
        env: { PYTHONDONTWRITEBYTECODE: "1" },
      })
    ).ready();
  },

  async round(desk, round) {
    for (const text of [`hello-${round}`, `again-${round}`]) {
      await desk.apply(greeting(text));
      await desk.shows("kubectl get configmap hello -o jsonpath={.data.text}", new RegExp(`^${text}$`));
      await desk.shows("kubectl get greeting hello -o jsonpath={.status.write.text}", new RegExp(`^${text}$`));
    }
    await desk.run("kubectl delete greeting hello");
    await desk.shows("kubectl get configmaps", /^(?![\s\S]*hello)/);
    await desk.shows("kubectl get events", new RegExp(`goodbye to again-${round}`));
  },
};
