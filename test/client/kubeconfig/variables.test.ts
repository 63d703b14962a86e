import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { OVERRIDING_VARIABLES, pointToKubeconfig } from "../../../client/kubeconfig/variables.js";
import { ROOT } from "../../repository/files.js";

describe("the variables that override KUBECONFIG", () => {
  it("are removed with their credentials, unlike a namespace or a cache", () => {
    const kept = { HELM_NAMESPACE: "shop", HELM_CACHE_HOME: "/cache", K8S_AUTH_POD: "web", KUBE_NAMESPACE: "shop" };
    const env = { ...kept, HELM_KUBETOKEN: "a", HELM_KUBECAFILE: "b", K8S_AUTH_SERVER: "c", KUBE_TOKEN: "d" };
    pointToKubeconfig(env, "/test");
    expect(env).toEqual({ ...kept, KUBECONFIG: "/test", KUBE_CONFIG_PATH: "/test" });
  });

  it.each([
    ["sql", undefined],
    ["configmap", "configmap"],
  ])("include Helm's driver only if it stores outside the cluster: %s", (driver, expected) => {
    const env = { HELM_DRIVER: driver };
    pointToKubeconfig(env, "/test");
    expect(env.HELM_DRIVER).toBe(expected);
  });

  it.each([
    ["languages/go/environment.go", /elsewhere = \[\]string\{([^}]*)/],
    ["languages/python/src/pytest_mockube/environment.py", /ELSEWHERE = \(([^)]*)/],
    ["languages/java/src/main/java/mockube/ClientEnvironment.java", /OVERRIDING_VARIABLES = List\.of\(([^)]*)/],
    ["docs/guards.md", /\| Read by \| Variables \|(.*?)\n\n/s],
  ])("are the same in %s", (file, list) => {
    const [, text] = list.exec(readFileSync(path.join(ROOT, file), "utf8")) ?? [];
    expect(text.match(/(?<=["`])[A-Z\d_]+(?=["`])/g)).toEqual(OVERRIDING_VARIABLES);
  });
});
