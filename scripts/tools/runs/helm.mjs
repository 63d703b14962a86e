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

/** The charts that have tests. Their tests need programs that are not simulated, so they must fail and say why. */
const WITH_TESTS = ["kyverno", "podinfo", "vault"];

export default {
  title: "Helm",
  does: `Install, upgrade, rollback and uninstall, each with \`--wait\`, for ten charts: ${Object.keys(CHARTS).join(", ")}.`,
  differs:
    "`helm test` [fails](pods.md#a-check-that-cannot-pass) for kyverno, podinfo and vault, whose tests need real programs. The other charts have no tests. A hook's program is skipped unless it is simulated, which [`mockube check`](helm.md#read-the-report) reports.",
  cluster: ["--environment=kind"],
  needs: ["helm", ...Object.keys(CHARTS).map((chart) => `charts/${chart}`)],
  version: async (harness) => versionIn(await harness.run("helm version --short")),

  async round(harness) {
    for (const [name, values] of Object.entries(CHARTS)) {
      const helm = (args, options) => harness.run(`helm ${args} -n ${name} --timeout=280s`, options);
      const chart = harness.given(`charts/${name}`);
      await harness.run(`kubectl create namespace ${name}`);
      await helm(`install ${name} ${chart} --wait`);
      await helm(`upgrade ${name} ${chart} --set ${values} --wait`);
      await helm(`rollback ${name} 1 --wait`);
      assertMatch(await harness.run(`helm history ${name} -n ${name}`), /^3 .*deployed .*Rollback to 1/m);
      const fails = WITH_TESTS.includes(name) ? /mockube fails this container .* not simulated/ : undefined;
      await helm(`test ${name} --logs`, { fails });
      await helm(`uninstall ${name} --wait --debug`);
      await harness.run(`kubectl delete namespace ${name}`);
    }
  },
};
