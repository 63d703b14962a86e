import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { assertMatch, freePort, until } from "../harness.mjs";
import { object, versionIn } from "../objects.mjs";

const custom = (kind, name, spec) => object("monitoring.coreos.com/v1", kind, name, { spec });
const MANIFEST = "manifests/prometheus-operator.yaml";

export default {
  title: "Prometheus operator",
  does: "Runs with `--network host`. Creates and scales Prometheus and Alertmanager StatefulSets with volumes, and generates configuration from a ServiceMonitor and a rule.",
  needs: [MANIFEST, "prometheus-operator"],
  version: async (harness) =>
    versionIn(/image: .*prometheus-operator:.*/.exec(readFileSync(harness.given(MANIFEST), "utf8"))[0]),

  async prepare(harness) {
    await harness.run(`kubectl apply --server-side -f ${harness.given(MANIFEST)}`);
    const port = await freePort();
    const command = `prometheus-operator --web.listen-address=127.0.0.1:${port}`;
    await (
      await harness.operator("default", "deployment/prometheus-operator", command, { flags: [`--port=8080=${port}`] })
    ).ready();
    await harness.shows(
      "kubectl get --raw /api/v1/namespaces/default/services/prometheus-operator:http/proxy/metrics",
      /prometheus_operator_ready/,
    );
  },

  async round(harness, round) {
    const replicas = 1 + (round % 2);
    const storage = {
      volumeClaimTemplate: { spec: { storageClassName: "gp2", resources: { requests: { storage: "1Gi" } } } },
    };
    await harness.apply([
      custom("Prometheus", "main", { replicas, storage, serviceMonitorSelector: {}, ruleSelector: {} }),
      custom("Alertmanager", "main", { replicas: 3 - replicas }),
      custom("ServiceMonitor", `shop-${round}`, {
        selector: { matchLabels: { app: "shop" } },
        endpoints: [{ port: "http" }],
      }),
      custom("PrometheusRule", "shop", {
        groups: [{ name: "shop", rules: [{ alert: `Down${round}`, expr: "up == 0" }] }],
      }),
    ]);
    await harness.shows("kubectl get prometheus main", new RegExp(` ${replicas} +${replicas} +True +True `));
    await harness.shows("kubectl get alertmanager main", new RegExp(` ${3 - replicas} +${3 - replicas} +True +True `));
    await until(async () => {
      const packed = await harness.run("kubectl get secret prometheus-main -o jsonpath={.data.prometheus\\.yaml\\.gz}");
      assertMatch(
        gunzipSync(Buffer.from(packed, "base64")).toString(),
        new RegExp(`serviceMonitor/default/shop-${round}/0`),
      );
    });
    await harness.shows(
      "kubectl get configmap prometheus-main-rulefiles-0 -o yaml",
      new RegExp(`alert: Down${round}\\b`),
    );
    await harness.run(`kubectl delete servicemonitor/shop-${round} alertmanager/main --cascade=foreground`);
  },
};
