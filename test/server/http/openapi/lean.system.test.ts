import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../../cluster/index.js";
import { LAUNCHER_SETTINGS } from "../../../../cluster/options/launcher-settings.js";
import { deployment } from "../../../diagnosis/support.js";
import { hasTool } from "../../../support/tools.js";

const variables = (...names: string[]) => names.map((name) => ({ name, value: "1" }));

it.runIf(hasTool("kubectl"))("lets kubectl merge lists by their keys, and refuse unknown fields", async () => {
  const folder = mkdtempSync(path.join(tmpdir(), "lean-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await using cluster = await startCluster({ nodes: 0, ...{ [LAUNCHER_SETTINGS]: { hasLeanOpenApi: true } } });
  const kubectl = (...args: string[]) =>
    promisify(execFile)("kubectl", ["--kubeconfig", cluster.kubeconfigFile, "--cache-dir", folder, ...args]);
  function apply(container: object) {
    writeFileSync(path.join(folder, "app.json"), JSON.stringify(deployment(container)));
    return kubectl("apply", "--filename", path.join(folder, "app.json"));
  }

  expect(JSON.parse((await kubectl("get", "--raw", "/openapi/v3/apis/apps/v1")).stdout).components).toEqual({});
  await apply({ env: variables("KEPT", "REMOVED") });
  await kubectl("set", "env", "deployment/shop", "FOREIGN=1");
  await apply({ env: variables("KEPT", "ADDED") });
  const { spec } = await cluster.get("deployment/shop");
  const names = spec.template.spec?.containers[0].env?.map(({ name }) => name);
  expect(names?.sort()).toEqual(["ADDED", "FOREIGN", "KEPT"]);
  await expect(apply({ enviroment: [] })).rejects.toThrow(/unknown field/);
});
