import { assertMatch } from "../harness.mjs";
import { versionIn } from "../objects.mjs";

/** Charts of ten projects, with the values for an upgrade. */
const CHARTS = {
  podinfo: "replicaCount=2",
  alertmanager: "replicaCount=2",
  "argo-rollouts": "controller.replicas=1",
  "cert-manager": "replicaCount=2",
  "cloudnative-pg": "replicaCount=2",
  headlamp: "replicaCount=2",
  "ingress-nginx": "controller.replicaCount=2",
  kyverno: "admissionController.replicas=2",
  traefik: "deployment.replicas=2",
  vault: "injector.logLevel=debug",
};

export default {
  title: "Helm",
  does: `Install, upgrade, rollback, test and uninstall, each with \`--wait\`, for ten charts: ${Object.keys(CHARTS).join(", ")}.`,
  differs:
    "A hook or test that needs the chart's real program is skipped and passes, which [`mockube check`](helm.md#read-the-report) reports. podinfo is tested under `mockube run`.",
  cluster: ["--environment=kind"],
  needs: ["helm", "podinfo", ...Object.keys(CHARTS).map((chart) => `charts/${chart}`)],
  version: async (harness) => versionIn(await harness.run("helm version --short")),

  async round(harness) {
    for (const [name, values] of Object.entries(CHARTS)) {
      const helm = (args) => harness.run(`helm ${args} -n ${name} --timeout=280s`);
      const chart = harness.given(`charts/${name}`);
      await harness.run(`kubectl create namespace ${name}`);
      await helm(`install ${name} ${chart} --wait`);
      await helm(`upgrade ${name} ${chart} --set ${values} --wait`);
      await helm(`rollback ${name} 1 --wait`);
      assertMatch(await harness.run(`helm history ${name} -n ${name}`), /^3 .*deployed .*Rollback to 1/m);
      const program = name === "podinfo" ? await harness.operator(name, "deployment/podinfo", "podinfo") : undefined;
      await program?.ready();
      await helm(`test ${name}`);
      await program?.stop();
      await helm(`uninstall ${name} --wait --debug`);
      await harness.run(`kubectl delete namespace ${name}`);
    }
  },
};
