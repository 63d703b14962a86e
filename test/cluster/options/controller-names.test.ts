import { describe, expect, it } from "vitest";
import { KindCatalogue } from "../../../api/kinds/catalogue.js";
import { createControllers } from "../../../cluster/components/controllers.js";
import { createControllerFilter } from "../../../cluster/options/controller-names.js";

const kubelet = { name: "kubelet", start: () => ({ stop() {} }) };
const parts = createControllers({
  kinds: new KindCatalogue(),
  caCert: "",
  sign: async () => "",
  token: () => "",
  volumesDir: "",
  environment: "none",
  kubelet,
  askServer: async () => "",
}).map(({ name }) => name);

describe("names of controllers", () => {
  it("all are everything that runs", () =>
    expect(parts.filter((name) => !createControllerFilter(["all"])(name))).toEqual([]));
  it.each([
    [["gc"], ["garbage-collector"]],
    [["-gc"], []],
    [
      ["namespace", "endpointslice"],
      ["endpointslice-controller", "namespace-controller"],
    ],
    [["-namespace", "namespace"], ["namespace-controller"]],
    [["replicationcontroller"], ["replication-controller"]],
    [
      ["kubelet", "scheduler"],
      ["kubelet", "default-scheduler"],
    ],
    [["pv-protection"], ["persistentvolume"]],
  ])("%j", (wanted, expected) => {
    const runs = createControllerFilter(wanted);
    expect(parts.filter((name) => runs(name) && name !== "external-addresses")).toEqual(expected);
  });
});
