import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import type { ObjectSummary } from "../../../ui/history/summary.js";
import { filterToProblems } from "../../../ui/model/filter.js";
import { layOutMaps } from "../../../ui/model/map/map.js";
import { splitIntoComponents } from "../../../ui/model/map/parts.js";
import { withProblems } from "../../../ui/model/problems.js";
import { buildViewModel, type ViewModel } from "../../../ui/model/view-model.js";
import { apiPathOf, whyPath } from "../../../ui/requests/paths.js";
import { type HistoryStream, recordHistory } from "../../../ui/server/history.js";
import { en } from "../../../ui/texts/en.js";
import { libraryTarget, must } from "../../cluster/parity/target.js";
import { gateway, manifest, route, service, to } from "../../controllers/gateway/objects.js";

let cluster: Cluster;
let history: HistoryStream;
let model: ViewModel;

async function currentSnapshot(): Promise<Map<string, ObjectSummary>> {
  const lines = history.streamLines();
  const { scene, changes } = JSON.parse(String((await once(lines, "data"))[0]));
  lines.destroy();
  const snapshot = new Map<string, ObjectSummary>(scene);
  for (const { key, now } of changes) {
    if (now) snapshot.set(key, now);
    else snapshot.delete(key);
  }
  return snapshot;
}

const linesOf = (shown: ViewModel) =>
  layOutMaps({ model: shown, texts: en, waits: new Map(), toggled: new Set() }).maps.map(({ bands }) =>
    bands[0].sheets[0].strokesByGap.flat().map(({ id }) => id),
  );

beforeAll(async () => {
  cluster = await startCluster({ nodes: 0, environment: "none", clock: "manual", gatewayApi: true });
  await cluster.apply([
    manifest("Namespace", "team", {}, "v1"),
    ...["web", "team/api"].map((key) => service(key)),
    ...["front", "idle"].map((key) => gateway(key)),
    route("shop", [to("web"), to("team/api")]),
  ]);
  await cluster.time.settle();
  history = recordHistory(cluster);
  model = buildViewModel(await currentSnapshot(), () => true);
});
afterAll(async () => {
  history.stop();
  await cluster.stop();
});

describe("Gateways on the map", () => {
  const [front, shop] = ["Gateway/default/front", "HTTPRoute/default/shop"];

  it("lead through their routes to the Services of each namespace", () => {
    expect(linesOf(model)).toEqual([
      [`${front} ${shop}`, `${shop} Service/default/web`],
      [`${front} ${shop}`, `${shop} Service/team/api`],
    ]);
  });

  it("appear once in a dense map", () => {
    const keys = splitIntoComponents(model, new Map(), []).flatMap(({ gateways }) => gateways.map(({ key }) => key));
    expect(keys).toEqual([front, "Gateway/default/idle"]);
  });

  it("connect to their routes' pods as the proxy that NetworkPolicies see", () => {
    expect(model.network.proxies.get(model.ingresses[0].ingress.proxy?.name ?? "")?.client).toMatchObject({
      address: "172.18.0.1",
      pod: { namespace: "mockube-gateway" },
    });
  });

  it("show a route's problem", () => {
    expect(filterToProblems(model, new Map(), false).ingresses).toMatchObject([
      { ingress: { problem: "RefNotPermitted" } },
    ]);
  });

  it.each([front, shop])("have paths for the details of %s", async (key) => {
    const { kind } = await must(libraryTarget(cluster), "GET", apiPathOf(key) ?? "");
    expect(await must(libraryTarget(cluster), "GET", whyPath(key, "ko"))).toMatchObject({ object: { kind } });
  });

  describe("with the diagnosis", () => {
    let diagnosed: ViewModel;
    const linesIn = (shown: ViewModel) =>
      layOutMaps({ model: shown, texts: en, waits: new Map(), toggled: new Set() }).maps.flatMap(({ bands }) =>
        bands[0].sheets[0].strokesByGap.flat(),
      );
    beforeAll(async () => {
      const httpRoute = (name: string, parent: object, rule: object) =>
        manifest("HTTPRoute", name, { parentRefs: [parent], rules: [rule] });
      const backend = { service: { name: "web", port: { number: 81 } } };
      await cluster.apply([
        service("next"),
        httpRoute("typo", { name: "frnot" }, { backendRefs: [{ name: "web", port: 80 }] }),
        httpRoute("deaf", { name: "front", sectionName: "none" }, { backendRefs: [{ name: "web", port: 80 }] }),
        httpRoute(
          "canary",
          { name: "front" },
          {
            matches: [{ method: "GET", path: { value: "/cart" } }],
            backendRefs: [
              { name: "web", port: 80, weight: 4 },
              { name: "next", port: 80 },
            ],
          },
        ),
        manifest("Ingress", "door", { defaultBackend: backend }, "networking.k8s.io/v1"),
      ]);
      await cluster.time.settle();
      const { problems } = await must(libraryTarget(cluster), "GET", "/mockube/problems");
      diagnosed = withProblems(
        buildViewModel(await currentSnapshot(), () => true),
        problems,
      );
    });

    it("count as problems exactly if `why` has a finding about them", async () => {
      const names = filterToProblems(diagnosed, new Map(), false).ingresses.map(({ ingress }) => ingress.name);
      expect(names).toEqual(["deaf", "shop", "typo", "door"]);
      for (const { key, ingress } of diagnosed.ingresses) {
        const { findings = [] } = await cluster.why(`${ingress.kind}/${ingress.name}`);
        const own = findings.find(({ object }) => object.kind === ingress.kind);
        expect(diagnosed.problems?.get(key)?.message).toBe(own?.message.split("\n")[0]);
      }
    });

    it("keep the Service of a refused link among the problems, but not its working routes", () => {
      const services = diagnosed.services.map((item) => ({ ...item, condition: "serving" as const }));
      const problems = new Map([...(diagnosed.problems ?? [])].filter(([key]) => !key.startsWith("Service/")));
      const shown = filterToProblems({ ...diagnosed, services, problems }, new Map(), true);
      expect(shown.services.map(({ service }) => service.name)).toEqual(["web", "api"]);
      expect(shown.ingresses.map(({ ingress }) => ingress.name)).not.toContain("canary");
    });

    it("mark only the links that are refused", () => {
      const refused = linesIn(diagnosed).filter(({ line }) => line.isRefused);
      expect(refused.map(({ id }) => id)).toEqual([
        `${front} HTTPRoute/default/deaf`,
        "Ingress/default/door Service/default/web",
        `${shop} Service/team/api`,
      ]);
    });

    it("have paths and weights on their lines, in labels that do not overlap", () => {
      const strokes = linesIn(diagnosed);
      expect(
        strokes.filter(({ id }) => id.startsWith("HTTPRoute/default/canary")).flatMap(({ line }) => line.routes),
      ).toMatchObject([
        { match: "GET /cart", percent: 80 },
        { match: "GET /cart", percent: 20 },
      ]);
      const labels = strokes
        .flatMap(({ id, label }) => (label && id.includes("Service/default") ? label : []))
        .sort((a, b) => a.top - b.top);
      expect(labels).toHaveLength(6);
      for (const [i, { top }] of labels.slice(1).entries())
        expect(top).toBeGreaterThanOrEqual(labels[i].top + labels[i].height);
    });
  });

  it("go and come with their CRD", async () => {
    const isShown = async () => (await currentSnapshot()).has(front);
    const snapshot = await cluster.snapshot();
    await cluster.delete("crd/gateways.gateway.networking.k8s.io");
    await expect.poll(isShown).toBe(false);
    await cluster.restore(snapshot);
    await expect.poll(isShown).toBe(true);
  });
});

it("records a Gateway's listeners for its panel", () => {
  expect(model.gateways[0].gateway.listeners).toMatchObject([{ port: 80, protocol: "HTTP" }]);
});
