import { readFileSync } from "node:fs";
import { object, versionIn } from "../objects.mjs";
import { openRepository } from "../repository.mjs";

const metadata = { name: "shop", namespace: "flux-system" };

export default {
  title: "Flux",
  does: "The source and kustomize controllers run behind Flux's NetworkPolicies. Syncs from a local repository, follows a commit and corrects drift.",
  needs: ["git", "manifests/flux.yaml", "source-controller", "kustomize-controller"],
  version: async (harness) =>
    `controllers ${versionIn(/image: .*source-controller.*/.exec(readFileSync(harness.given("manifests/flux.yaml"), "utf8"))[0])}`,

  async prepare(harness) {
    const repository = await openRepository(harness);
    await harness.run(`kubectl apply --server-side -f ${harness.given("manifests/flux.yaml")}`);
    const parts = await Promise.all(
      ["source-controller", "kustomize-controller"].map((name) =>
        harness.operator("flux-system", `deployment/${name}`, name),
      ),
    );
    await Promise.all(parts.map(({ ready }) => ready()));
    const sourceRef = { kind: "GitRepository", name: "shop" };
    await harness.apply([
      object("source.toolkit.fluxcd.io/v1", "GitRepository", metadata, {
        spec: { url: repository.url, ref: { branch: "main" }, interval: "10s" },
      }),
      object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", metadata, {
        spec: { sourceRef, path: "web", targetNamespace: "default", interval: "15s", prune: true, wait: true },
      }),
    ]);
    return repository;
  },

  async round(harness, round, { commit }) {
    const replicas = 2 + (round % 3);
    const revision = await commit(replicas);
    const waitForReplicas = () => harness.shows("kubectl get statefulset web", new RegExp(` ${replicas}/${replicas} `));
    await harness.shows(
      "kubectl get kustomization shop -n flux-system",
      new RegExp(`True +Applied revision: main@sha1:${revision}`),
    );
    await waitForReplicas();
    await harness.run("kubectl scale statefulset web --replicas=1");
    await harness.run("kubectl delete service nginx");
    await waitForReplicas();
    await harness.shows("kubectl get service nginx", /None/);
  },
};
