import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import { createControllers } from "../../../cluster/assembly/controllers.js";
import { createControllerFilter } from "../../../cluster/options/controller-names.js";

const kubelet = { name: "kubelet", start: () => ({ stop() {} }) };
const parts = createControllers({
  kinds: new KindCatalogue(),
  caCert: "",
  sign: async () => "",
  issueToken: () => "",
  volumesDir: "",
  environment: "none",
  pace: "instant",
  kubelet,
  fetchAggregatedApi: async () => "",
}).map(({ name }) => name);

describe("controller filter", () => {
  it("enables every controller for 'all'", () =>
    expect(parts.filter((name) => !createControllerFilter(["all"])(name))).toEqual([]));
  it.each([
    ["the alias gc", ["gc"], ["garbage-collector"]],
    ["an exclusion on its own", ["-gc"], []],
    ["short names", ["namespace", "endpointslice"], ["endpointslice-controller", "namespace-controller"]],
    ["a name after its exclusion", ["-namespace", "namespace"], ["namespace-controller"]],
    ["replicationcontroller", ["replicationcontroller"], ["replication-controller"]],
    ["kubelet and scheduler", ["kubelet", "scheduler"], ["kubelet", "default-scheduler"]],
    ["pv-protection", ["pv-protection"], ["persistentvolume"]],
  ])("resolves %s", (_name, wanted, expected) => {
    const runs = createControllerFilter(wanted);
    expect(parts.filter((name) => runs(name) && name !== "external-addresses")).toEqual(expected);
  });
});
