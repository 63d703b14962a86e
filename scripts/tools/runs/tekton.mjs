import { readFileSync } from "node:fs";
import { until } from "../harness.mjs";
import { object, versionIn } from "../objects.mjs";

const custom = (kind, name, spec) => object("tekton.dev/v1", kind, name, { spec });

export default {
  title: "Tekton",
  does: "The controller and webhook run a two-task pipeline with a volume to completion, and reject an invalid task.",
  differs: "Steps succeed without running their scripts, because Tekton's entrypoint is not simulated.",
  needs: ["manifests/tekton.yaml", "tekton-controller", "tekton-webhook"],
  version: async (harness) =>
    versionIn(/pipeline.tekton.dev\/release.*/.exec(readFileSync(harness.given("manifests/tekton.yaml"), "utf8"))[0]),

  async prepare(harness) {
    await harness.run(`kubectl apply --server-side -f ${harness.given("manifests/tekton.yaml")}`);
    const parts = await Promise.all(
      ["webhook", "controller"].map((part) =>
        harness.operator("tekton-pipelines", `deployment/tekton-pipelines-${part}`, `tekton-${part}`),
      ),
    );
    await Promise.all(parts.map(({ ready }) => ready()));
    const steps = [{ name: "work", image: "busybox:1.36", script: "echo done >> $(workspaces.shared.path)/log" }];
    const task = (name, more) => ({ name, taskRef: { name: "work" }, workspaces: [{ name: "shared" }], ...more });
    const workspaces = [{ name: "shared" }];
    await until(() =>
      harness.apply([
        custom("Task", "work", { workspaces, steps }),
        custom("Pipeline", "build", { workspaces, tasks: [task("first"), task("second", { runAfter: ["first"] })] }),
      ]),
    );
  },

  async round(harness, round) {
    const volumeClaimTemplate = {
      spec: { storageClassName: "gp2", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
    };
    await harness.apply(
      custom("PipelineRun", `build-${round}`, {
        pipelineRef: { name: "build" },
        workspaces: [{ name: "shared", volumeClaimTemplate }],
      }),
    );
    await harness.shows(`kubectl get pipelinerun build-${round}`, /True +Succeeded/);
    await harness.apply(custom("Task", "wrong", { steps: [{ name: "no-image" }] }), {
      fails: /webhook.pipeline.tekton.dev" denied/,
    });
    await harness.run(`kubectl delete pipelinerun build-${round} --cascade=foreground`);
  },
};
