import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { freePort, must, until } from "../desk.mjs";
import { object, versionIn } from "../objects.mjs";

const custom = (kind, name, spec) => object("monitoring.coreos.com/v1", kind, name, { spec });
const MANIFEST = "manifests/prometheus-operator.yaml";

export default {
  title: "Prometheus operator",
  does: "Runs with `--network host`. Creates and scales Prometheus and Alertmanager StatefulSets with volumes, and generates configuration from a ServiceMonitor and a rule.",
  needs: [MANIFEST, "prometheus-operator"],
  version: async (desk) =>
    versionIn(/image: .*prometheus-operator:.*/.exec(readFileSync(desk.given(MANIFEST), "utf8"))[0]),

  async prepare(desk) {
    await desk.run(`kubectl apply --server-side -f ${desk.given(MANIFEST)}`);
    const port = await freePort();
    const command = `prometheus-operator --web.listen-address=127.0.0.1:${port}`;
    await (
      await desk.operator("default", "deployment/prometheus-operator", command, { flags: [`--port=8080=${port}`] })
    ).ready();
    await desk.shows(
      "kubectl get --raw /api/v1/namespaces/default/services/prometheus-operator:http/proxy/metrics",
      /prometheus_operator_ready/,
    );
  },

  async round(desk, round) {
    const replicas = 1 + (round % 2);
    const storage = {
      volumeClaimTemplate: { spec: { storageClassName: "gp2", resources: { requests: { storage: "1Gi" } } } },
    };
    await desk.apply([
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
    await desk.shows("kubectl get prometheus main", new RegExp(` ${replicas} +${replicas} +True +True `));
    await desk.shows("kubectl get alertmanager main", new RegExp(` ${3 - replicas} +${3 - replicas} +True +True `));
    await until(async () => {
      const packed = await desk.run("kubectl get secret prometheus-main -o jsonpath={.data.prometheus\\.yaml\\.gz}");
      must(gunzipSync(Buffer.from(packed, "base64")).toString(), new RegExp(`serviceMonitor/default/shop-${round}/0`));
    });
    await desk.shows("kubectl get configmap prometheus-main-rulefiles-0 -o yaml", new RegExp(`alert: Down${round}\\b`));
    await desk.run(`kubectl delete servicemonitor/shop-${round} alertmanager/main --cascade=foreground`);
  },
};
