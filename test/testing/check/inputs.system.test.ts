/** Input that needs more than a path: the APIs of the user's cluster, standard input, and large objects. */
import { spawnSync } from "node:child_process";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { needsServerSideApply } from "../../../testing/check/server-side.js";
import { buildOnce } from "../../cli/mockube.js";
import { claim, deployment, manifest } from "../../diagnosis/support.js";
import { hasNamespaces, hasTool } from "../../support/tools.js";
import { revision } from "./records.js";
import { render } from "./rendering.js";
import { chart, createProject, named, withClaim } from "./support.js";

describe.runIf(hasTool("helm"))("--api-versions", () => {
  const requirement = (entry: string): string =>
    `{{ if not (.Capabilities.APIVersions.Has "${entry}") }}{{ fail "no API" }}{{ end }}\n`;
  const entries = ["tea.example.com/v1", "cup.example.com/v2/Cup"];
  const files = chart(entries.map(requirement).join("") + stringify(manifest("v1", "ConfigMap", "a")));

  it("lets a chart find those APIs, also while it is installed", async () => {
    const project = createProject(files);
    expect((await render(project, "chart")).reason).toContain("no API");
    const { code, stdout } = await project.check(
      `chart --api-versions apps/v1,${entries[0]} --api-versions ${entries[1]}`,
    );
    expect(stdout).toContain(`must supply:\n  API ${entries[0]}, for chart\n  API ${entries[1]}, for chart\n`);
    expect(code, stdout).toBe(0);
  });

  it.each(["policy/v1beta1", "ServiceMonitor"])("refuses %s", async (entry) => {
    const { reason } = await render(createProject(files), "chart", undefined, { apiVersions: [entry] });
    expect(reason).toContain(`--api-versions has "${entry}"`);
  });
});

describe.runIf(hasTool("kubectl"))("standard input", () => {
  it("is an upgrade of the objects in a file", async () => {
    const project = createProject({ "old.yaml": withClaim("data") });
    const input = withClaim("other")
      .map((object) => JSON.stringify(object))
      .join("\n");
    const { code, stdout } = await project.check("- --against old.yaml", { input });
    const [, advice] = /(--allow-removal [\w/]+)/.exec(stdout) ?? [];
    expect(stdout).toContain("[ErasedClaim]");
    expect(code).toBe(1);
    expect(await project.check(`- --against old.yaml ${advice}`, { input })).toMatchObject({ code: 0 });
  });

  it.each(["HEAD", "empty.yaml"])("has no verdict against %s", async (against) => {
    const project = createProject({ "empty.yaml": "" }).commitAndChange({});
    expect(await project.check(`- --against ${against}`, { input: stringify(deployment()) })).toMatchObject({
      code: 2,
    });
  });
});

describe.runIf(hasTool("kubectl"))("a large object", () => {
  const map = (name: string, data: object) => manifest("v1", "ConfigMap", name, { data });
  const filled = (name: string, size: number) => map(name, { a: `<${"x".repeat(size)}` });

  it("needs server-side apply from the first byte that kubectl would refuse", async () => {
    let size = 256 * 1024;
    while (needsServerSideApply(revision(filled("a", size)).objects[0], "default")) size--;
    const { code, stdout } = await createProject({ "app.yaml": [filled("a", size), filled("b", size + 1)] }).check(
      "app.yaml",
    );
    expect(stdout).toContain("must supply:\n  ServerSideApply default/configmap/b, for app.yaml\nsteps");
    expect(code, stdout).toBe(0);
  });

  it("fails if the API server refuses it for everybody", async () => {
    const { code, stdout } = await createProject({ "app.yaml": filled("a", 1024 * 1024) }).check("app.yaml");
    expect(stdout).toMatch(/^error: app.yaml: configmap\/a: .*Too long/m);
    expect(code).toBe(1);
  });

  it("loses a removed key when it grows, and when it shrinks", async () => {
    const [small, large] = ["x", "x".repeat(300_000)];
    const env = ["grown", "shrunk"].map((name) => ({ name, valueFrom: { configMapKeyRef: { name, key: "b" } } }));
    const readers = env.map((variable) => ({ ...deployment({ env: [variable] }), metadata: { name: variable.name } }));
    const project = createProject({
      "old.yaml": [map("grown", { a: small, b: "1" }), map("shrunk", { a: large, b: "1" }), ...readers],
      "new.yaml": [map("grown", { a: large }), map("shrunk", { a: small }), ...readers],
    });
    const { stdout } = await project.check("new.yaml --against old.yaml --timeout 20s");
    expect(stdout).toMatch(/^error: new.yaml: deployment\/grown: /m);
    expect(stdout).toMatch(/^error: new.yaml: deployment\/shrunk: /m);
  });
});

it.runIf(hasTool("kubectl") && hasNamespaces())("gives no verdict on a disk that fills up, and names it", () => {
  const database = deployment(
    {
      image: "postgres:16",
      env: [{ name: "POSTGRES_PASSWORD", value: "secret" }],
      volumeMounts: [{ name: "data", mountPath: "/var/lib/postgresql/data" }],
    },
    { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "db" } }] },
  );
  const { folder, home, temporary } = createProject({ "app.yaml": [named(claim(), "db"), database] });
  const script = 'mount -t tmpfs -o size=256k none "$TMPDIR"; exec "$0" check app.yaml';
  const args = ["--map-root-user", "--mount", "sh", "-ec", script, path.join(buildOnce(), "mockube")];
  const env = { ...process.env, HOME: home, TMPDIR: temporary };
  const { status, stderr } = spawnSync("unshare", args, { cwd: folder, env, encoding: "utf8" });
  expect({ status, stderr }).toEqual({
    status: 2,
    stderr: expect.stringContaining(`no space is left in ${temporary}`),
  });
});
