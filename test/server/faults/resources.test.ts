import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import {
  checkResource,
  checkSubresource,
  compileResourceMatcher,
  type RequestedResource,
} from "../../../server/faults/resources.js";

const kinds = new KindCatalogue();
const asked = (resource: string, group = "", subresource = "", version = "v1"): RequestedResource => ({
  group,
  version,
  resource,
  subresource,
});

describe("resource names in faults and request filters", () => {
  it.each<[word: string, fits: RequestedResource[], others: RequestedResource[]]>([
    ["configmap", [asked("configmaps")], [asked("secrets")]],
    ["cm", [asked("configmaps")], [asked("secrets")]],
    ["ConfigMap", [asked("configmaps")], [asked("secrets")]],
    ["configmaps", [asked("configmaps")], [asked("secrets")]],
    ["deploy", [asked("deployments", "apps"), asked("deployments", "apps", "scale")], [asked("replicasets", "apps")]],
    ["deployment.apps", [asked("deployments", "apps")], [asked("deployments", "example.com")]],
    ["deploy.v1.apps", [asked("deployments", "apps")], [asked("deployments", "apps", "", "v2")]],
    [
      "hpa.v2.autoscaling",
      [asked("horizontalpodautoscalers", "autoscaling", "", "v2")],
      [asked("horizontalpodautoscalers", "autoscaling")],
    ],
    ["po/status", [asked("pods", "", "status")], [asked("pods"), asked("pods", "", "log")]],
    ["Pod/", [asked("pods")], [asked("pods", "", "status")]],
    ["pod*", [asked("pods"), asked("podtemplates")], [asked("configmaps")]],
    // "events" matches both API groups
    ["event", [asked("events"), asked("events", "events.k8s.io")], []],
    ["*", [asked("pods"), asked("widgets", "example.com")], []],
  ])("resolves %s to the matching resources", (word, fits, others) => {
    expect(() => checkResource(word, kinds)).not.toThrow();
    const test = compileResourceMatcher(word, kinds);
    expect([fits.filter((resource) => !test(resource)), others.filter(test)]).toEqual([[], []]);
  });

  it("follows kinds that are added or removed later", () => {
    const changing = new KindCatalogue();
    const test = compileResourceMatcher("wd", changing);
    const widget = {
      group: "example.com",
      version: "v1",
      kind: "Widget",
      resource: "widgets",
      singular: "widget",
      shortNames: ["wd"],
      namespaced: true,
    };
    const request = asked("widgets", "example.com");
    expect(test(request)).toBe(false);
    const added = [{ ...widget, schema: { builtIn: false as const, name: "com.example.v1.Widget" } }];
    changing.change({ added });
    expect(test(request)).toBe(true);
    changing.change({ removed: added });
    expect(test(request)).toBe(false);
  });

  it.each([
    ["configmpas", "configmaps"],
    ["config-map", "configmap"],
    ["Deploymnt", "deployment"],
    ["statefullset", "statefulset"],
    ["networkpolicys", "networkpolicy"],
    ["endpoint", "endpoints"],
    ["deploymnts.apps", "deployments.apps"],
    ["deployments.app", "deployments.apps"],
    ["deployments.v7.apps", "deployments.apps"],
    ["ingresses.extensions", "ingresses.networking.k8s.io"],
    ["ingress.networking.k8s.oi", "ingress.networking.k8s.io"],
  ])("rejects %s and suggests %s", (word, meant) => {
    expect(() => checkResource(word, kinds)).toThrow(
      `the server doesn't have a resource type "${word}". Did you mean "${meant}"?`,
    );
  });

  it.each([
    "widgets",
    "crontabs",
    "routes",
    "gateways",
    "certificates",
    "services.serving.knative.dev",
    "rules.oathkeeper.ory.sh",
    "jobsets.jobset.x-k8s.io",
    "volumesnapshots.snapshot.storage.k8s.io",
    "vm",
  ])("accepts %s, which a CRD may define later", (word) => {
    expect(() => checkResource(word, kinds)).not.toThrow();
  });

  it("rejects unknown subresources", () => {
    expect(() => checkResource("pods/logs", kinds)).toThrow(
      /^pods have no subresource "logs", only status, .* or .*\. Did you mean "log"\?$/,
    );
    expect(() => checkResource("cm/status", kinds)).toThrow('configmaps have no subresource "status".');
    expect(() => checkResource("", kinds)).toThrow("resource must name a resource");
    expect(() => checkSubresource("staus", kinds)).toThrow('there is no subresource "staus". Did you mean "status"?');
    for (const good of ["", "status", "sta*", "console"]) expect(() => checkSubresource(good, kinds)).not.toThrow();
  });
});
