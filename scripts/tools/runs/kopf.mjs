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
  version: async (harness) => versionIn(await harness.run("kopf --version")),

  async prepare(harness) {
    const spec = {
      group: "example.com",
      scope: "Namespaced",
      names: { kind: "Greeting", plural: "greetings" },
      versions,
    };
    await harness.apply([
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
      await harness.operator("default", "deployment/greetings", `kopf run ${OPERATOR}`, {
        env: { PYTHONDONTWRITEBYTECODE: "1" },
      })
    ).ready();
  },

  async round(harness, round) {
    for (const text of [`hello-${round}`, `again-${round}`]) {
      await harness.apply(greeting(text));
      await harness.shows("kubectl get configmap hello -o jsonpath={.data.text}", new RegExp(`^${text}$`));
      await harness.shows("kubectl get greeting hello -o jsonpath={.status.write.text}", new RegExp(`^${text}$`));
    }
    await harness.run("kubectl delete greeting hello");
    await harness.shows("kubectl get configmaps", /^(?![\s\S]*hello)/);
    await harness.shows("kubectl get events", new RegExp(`goodbye to again-${round}`));
  },
};
