import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { hasTool } from "../../support/tools.js";
import { buildOnce, mockube, run, type Started } from "../mockube.js";

const config = (name: string, more = ""): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${more}`;

describe("mockube up --from, export and import", () => {
  let folder = "";
  let cluster: Started;
  const call = (args: string[], input?: string) =>
    run(args, { cwd: folder, env: { KUBECONFIG: path.join(folder, "kubeconfig") }, input });
  beforeAll(async () => {
    folder = await mkdtemp(path.join(os.tmpdir(), "data-"));
    await writeFile(path.join(folder, "a.yaml"), config("first"));
    const flags = [
      "--nodes",
      "0",
      "--environment",
      "none",
      "--port",
      "0",
      "--dns-port",
      "0",
      "--kubeconfig",
      "kubeconfig",
    ];
    cluster = mockube(["up", "--memory", ...flags, "--from", "a.yaml", "--export-on-exit", "left"], { cwd: folder });
    await cluster.shows(/export KUBECONFIG=/);
  });
  afterAll(() => rm(folder, { recursive: true, force: true }));

  it("exports objects and skips unchanged files", async () => {
    expect(await call(["export", "out"])).toEqual({
      code: 0,
      stdout: "1 object: 1 file written, 0 removed\n",
      stderr: "",
    });
    expect(await call(["export", "out"])).toMatchObject({ stdout: "1 object: 0 files written, 0 removed\n" });
    expect(await readFile(path.join(folder, "out/default/configmaps/first.yaml"), "utf8")).toBe(
      config("first", "  namespace: default\n"),
    );
  });
  it("imports from stdin and creates the namespace", async () => {
    expect(await call(["import", "-", "-n", "shop"], config("second"))).toEqual({
      code: 0,
      stdout: "created namespace shop, which no file defines\n1 object created, 0 changed, 0 unchanged\n",
      stderr: "",
    });
  });
  it("warns of each input that contains no objects", async () => {
    expect(await call(["import", "-", "a.yaml"], "# nothing\n")).toEqual({
      code: 0,
      stdout: "0 objects created, 0 changed, 1 unchanged\n",
      stderr: expect.stringMatching(/^[^\n]*standard input contains no objects, so nothing was imported from it\n$/),
    });
  });
  it.each(["", "# Source: a.yaml\n---\n"])("fails if all of its input is %j, as kubectl does", async (input) => {
    expect(await call(["import", "-"], input)).toEqual({
      code: 1,
      stdout: "",
      stderr: "mockube: no objects passed to import: there are none in standard input\n",
    });
  });
  it("reports rejected objects and imports the rest", async () => {
    const { code, stdout, stderr } = await call(["import", "-", "a.yaml"], config("third", "dato: {}\n"));
    expect([code, stdout]).toEqual([1, "0 objects created, 0 changed, 1 unchanged\n"]);
    expect(stderr).toMatch(
      /^mockube: 1 object refused:\nstandard input, line 5: ConfigMap third: .*unknown field "dato"\n$/,
    );
  });
  it("rejects an unrendered template", async () => {
    expect((await call(["import", "-"], config("{{ .Release.Name }}"))).stderr).toContain(
      "standard input, line 4: this is a template: it contains {{ … }}",
    );
  });
  it("exports on exit with --export-on-exit", async () => {
    cluster.kill("SIGINT");
    const { code, stderr } = await cluster.ended;
    expect([code, stderr]).toEqual([0, "\nStopping\n3 objects: 3 files written, 0 removed\n"]);
    expect(await readdir(path.join(folder, "left"))).toEqual([".mockube-export", "_cluster", "default", "shop"]);
  });
  it("supports --from and --export-on-exit in mockube exec", async () => {
    const done = await run(
      [
        "exec",
        "--from",
        "left",
        "--export-on-exit",
        "again",
        "--nodes",
        "0",
        "--environment",
        "none",
        "--",
        "sh",
        "-c",
        "exit 3",
      ],
      {
        cwd: folder,
      },
    );
    expect(done).toEqual({ code: 3, stdout: "", stderr: "3 objects: 3 files written, 0 removed\n" });
    expect(await readFile(path.join(folder, "again/.mockube-export"), "utf8")).toBe(
      await readFile(path.join(folder, "left/.mockube-export"), "utf8"),
    );
  });
});

describe.skipIf(!hasTool("kubectl"))("a second export into a folder with edits", () => {
  it.each([
    { name: "export", flags: [], last: "mockube export out >&2" },
    { name: "record", flags: [], last: "mockube record out >&2" },
    { name: "--export-on-exit", flags: ["--export-on-exit", "out"], last: "true" },
  ])("keeps them with $name, and loading it ignores the copy", async ({ flags, last }) => {
    const cwd = await mkdtemp(path.join(os.tmpdir(), "edits-"));
    onTestFinished(() => rm(cwd, { recursive: true, force: true }));
    const env = { PATH: [buildOnce(), process.env.PATH].join(path.delimiter) };
    const inCluster = (options: string[], steps: string) =>
      run(["exec", "--nodes", "0", "--environment", "none", ...options, "--", "sh", "-ec", steps], { cwd, env });
    const { stderr } = await inCluster(
      flags,
      `for name in both file; do kubectl create configmap $name --from-literal=tea=sencha; done
      mockube export out
      for file in out/default/configmaps/*; do sed s/sencha/mine/ $file >new; mv new $file; done
      kubectl patch configmap both -p '{"data":{"tea":"theirs"}}'
      ${last}`,
    );
    expect(stderr.split("\n").slice(0, 3)).toEqual([
      "2 objects: 1 file written, 0 removed",
      "kept default/configmaps/file.yaml: the file was edited, and its object has not changed",
      "kept your version of default/configmaps/both.yaml as default/configmaps/both.yaml.edited: the file was edited, and its object has changed too",
    ]);
    expect(await readFile(path.join(cwd, "out/default/configmaps/both.yaml.edited"), "utf8")).toContain("mine");
    for (const load of ["mockube import out", "kubectl apply -R -f out"])
      expect((await inCluster([], `${load} >&2; kubectl get configmap both file -o jsonpath={..tea}`)).stdout).toBe(
        "theirs mine",
      );
  });
});

it("names a kept edit in mockube down, because a detached cluster prints only to its log", async () => {
  const cwd = await mkdtemp(path.join(os.tmpdir(), "edits-"));
  const call = (command: string) => run([...command.split(" "), "--state", "state"], { cwd, env: { HOME: cwd } });
  onTestFinished(() => call("down").then(() => rm(cwd, { recursive: true, force: true })));
  await writeFile(path.join(cwd, "a.yaml"), config("first"));
  await call("up --detach --nodes 0 --environment none --port 0 --dns-port 0 --from a.yaml --export-on-exit out");
  await call("export out");
  await writeFile(path.join(cwd, "out/default/configmaps/first.yaml"), "# mine\n", { flag: "a" });
  expect((await call("down")).stderr).toContain("--export-on-exit kept default/configmaps/first.yaml: the file was");
});
