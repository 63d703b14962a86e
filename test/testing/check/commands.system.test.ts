/** Runs the commands of `--prepare` and `--render`. No cluster is started. */
import { execFile, execFileSync } from "node:child_process";
import fs from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import path from "node:path";
import { promisify } from "node:util";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { hasBegunToExit } from "../../../runtimes/common/process-tree.js";
import { prepareFolder, runRenderCommand } from "../../../testing/check/commands/index.js";
import { openSources } from "../../../testing/check/sources.js";
import type { RevisionTree } from "../../../testing/check/trees.js";
import { NoVerdictError, type PathCheckOptions } from "../../../testing/check/types.js";
import { mockube } from "../../cli/mockube.js";
import { manifest } from "../../diagnosis/support.js";
import { hasTool } from "../../support/tools.js";
import { namesIn, OPTIONS, render } from "./rendering.js";
import { CHART_FILE, chart, createProject } from "./support.js";

type Project = ReturnType<typeof createProject>;

const isLinux = process.platform === "linux";
const configMap = (name: string) => manifest("v1", "ConfigMap", name);

afterEach(() => {
  vi.unstubAllEnvs();
});

/** Lets this process work in the project, as its user would. */
function enter(files: Parameters<typeof createProject>[0]): Project {
  const project = createProject(files);
  const previous = process.cwd();
  process.chdir(project.folder);
  onTestFinished(() => process.chdir(previous));
  vi.stubEnv("HOME", project.home);
  for (const name of ["CONFIG", "CACHE", "DATA"]) vi.stubEnv(`HELM_${name}_HOME`, path.join(project.home, "helm"));
  return project;
}

const runOf = ({ temporary }: Project, options: Partial<PathCheckOptions>) => ({
  scratch: temporary,
  options: { ...OPTIONS, ...options },
});

function toReason(error: unknown): string {
  if (error instanceof NoVerdictError) return error.message;
  throw error;
}

/** Returns what the command prints in each revision, or why there is no verdict. */
async function outputs(project: Project, command: string, against?: string, given = "app") {
  const run = runOf(project, { render: command, against });
  const root = path.resolve(given);
  const { tree, old } = await openSources(run, root);
  const print = (each: RevisionTree) => runRenderCommand(run, each, root).then((text) => `${text}`.trim(), toReason);
  return { new: await print(tree), old: old && (await print(old.tree)) };
}

const versions = (version: string) => ({ "app/a": version, "lib/b": version });

describe.runIf(isLinux)("the copy for --render", () => {
  const READ = "cat a ../lib/b";

  it("has each revision with what surrounds the path, and takes the command's changes", async () => {
    const project = enter(versions("1")).commitAndChange(versions("2"));
    const status = project.git("status", "--porcelain");
    expect(await outputs(project, `${READ}; echo x >>a; rm ../lib/b`, "HEAD")).toEqual({ new: "22", old: "11" });
    expect(project.git("status", "--porcelain")).toBe(status);
    expect(fs.readFileSync("app/a", "utf8")).toBe("2");
    expect(await outputs(project, READ, "HEAD", "app/a")).toEqual({ new: "22", old: "11" });
  });

  it.each(["../other", "../other/app"])("has the other checkout for --against %s", async (against) => {
    const project = enter(versions("1")).commitAndChange(versions("2"));
    project.git("worktree", "add", "--detach", "../other");
    expect(await outputs(project, READ, against)).toEqual({ new: "22", old: "11" });
  });

  it("has the current folder outside a repository", async () => {
    const project = enter({ ...versions("2"), "old/a": "1", "../before/app/a": "0", "../before/lib/b": "0" });
    expect(await outputs(project, READ, "old")).toEqual({ new: "22", old: "12" });
    expect((await outputs(project, READ, "../before")).old).toBe("00");
    expect((await outputs(project, "ls ..", "../before/lib")).old).toBe("app");
    expect((await outputs(project, READ, "old/a")).old).toMatch(/cannot run in a file/);
  });

  it("never has a whole home folder, even if that is a repository", async () => {
    const project = enter(versions("1")).commitAndChange({});
    vi.stubEnv("HOME", project.folder);
    expect(await outputs(project, "ls ..", "HEAD")).toEqual({ new: "app", old: "app" });
    expect((await outputs(project, "ls", undefined, ".")).new).toMatch(/copies no home folder/);
  });

  it("is refused before anything is copied if it is too large", async () => {
    const project = enter({ ...versions("1"), huge: "" });
    fs.truncateSync("huge", 3 * 2 ** 30);
    expect((await outputs(project, READ)).new).toMatch(/more than 200000 files or 2 GiB.*huge\n/);
    expect(fs.readdirSync(project.temporary, { recursive: true })).toHaveLength(1);
  });

  it("is not made for a revision that lacks the path", async () => {
    const project = enter({ "lib/b": "1" }).commitAndChange({ "app/a.yaml": configMap("a") });
    const { reason } = await render(project, "app", "HEAD", { render: "cat a.yaml" });
    expect(reason).toMatch(/^HEAD does not have app\n/);
  });

  it.each([
    ["other text", "echo password: secret", /has something else than manifests at line 1\n/],
    ["only a comment", "echo '#'", /has no objects\n/],
  ])("gives no verdict if the output has %s", async (_, command, expected) => {
    const { reason } = await render(enter(versions("1")), "app", undefined, { render: command });
    expect(reason).toMatch(expected);
    expect(reason).not.toContain("secret");
  });

  it("has the submodules of each revision", async () => {
    const library = createProject({ b: "1" }).commitAndChange({});
    const project = enter({ "app/a": "1" }).commitAndChange({});
    project.git("-c", "protocol.file.allow=always", "submodule", "add", library.folder, "lib");
    project.commitAndChange({ "lib/b": "2" });
    expect(await outputs(project, `${READ}; ls -A ../lib`, "HEAD")).toEqual({ new: "12b", old: "11b" });
  });

  it("has executable bits, large files, and the line ends of a commit", async () => {
    const files = { "app/run": "#!/bin/sh\ncat a | wc -c", "app/a": "1\r\n", ".gitattributes": "a text eol=crlf" };
    const project = enter({ ...files, large: Buffer.alloc(33 * 2 ** 20) });
    fs.chmodSync("app/run", 0o755);
    expect(await outputs(project.commitAndChange({}), "./run", "HEAD")).toEqual({ new: "2", old: "2" });
  });

  it("has only links that stay inside it", async () => {
    const project = enter({ ...versions("1"), "../outside": "kept" });
    const links = {
      relative: "../lib/b",
      absolute: path.resolve("lib/b"),
      top: "..",
      out: "../../outside",
      chained: "top/../../../outside",
    };
    for (const [name, target] of Object.entries(links)) fs.symlinkSync(target, `app/${name}`);
    project.commitAndChange(versions("2"));
    const command = "cat relative absolute top/lib/b; for link in absolute out chained; do echo x >$link; done";
    expect(await outputs(project, command, "HEAD")).toEqual({ new: "222", old: "111" });
    expect(fs.readFileSync("lib/b", "utf8")).toBe("2");
    expect(fs.readFileSync("../outside", "utf8")).toBe("kept");
  });

  it("is a clean repository with the same origin, for which no hook or filter runs", async () => {
    const project = enter({ ...versions("1"), ".gitignore": "local\n", ".gitattributes": "a filter=mark\n" });
    project.commitAndChange({ "app/local": "x" });
    project.git("remote", "add", "origin", "https://user:token@example.com/shop.git");
    const mark = path.join(project.home, "mark");
    project.write({ "../user/hooks/post-commit": `#!/bin/sh\ntouch ${mark}` });
    fs.chmodSync("../user/hooks/post-commit", 0o755);
    project.git("config", "--global", "core.hooksPath", path.join(project.home, "hooks"));
    project.git("config", "--global", "filter.mark.clean", `touch ${mark}; cat`);
    const command = "git status --porcelain; git remote get-url origin; git ls-tree --name-only HEAD";
    const expected = "https://example.com/shop.git\na";
    expect(await outputs(project, command, "HEAD")).toEqual({ new: expected, old: expected });
    expect(fs.existsSync(mark)).toBe(false);
  });

  describe("of the old revision", () => {
    const packages = (lock: string) => ({ "app/package.json": "{}", "package-lock.json": lock });
    const files = {
      ...packages("1"),
      ".gitignore": "node_modules\nvendor\ndist\n.env\n",
      "app/jsonnetfile.json": "{}",
      "app/node_modules/a": "package ",
      "app/vendor/a": "library ",
      "app/.env": "setting ",
      "app/dist/a": "result ",
      "lib/b": "1",
    };

    it("borrows installed packages and .env, but no results", async () => {
      const project = enter(files).commitAndChange({ "lib/b": "2" });
      fs.symlinkSync(path.resolve("lib"), "app/node_modules/workspace");
      expect(await outputs(project, "cat node_modules/a vendor/a .env dist/a node_modules/*/b || :", "HEAD")).toEqual({
        new: "package library setting result 2",
        old: "package library setting 1",
      });
    });

    it("borrows no packages if the lock file has changed", async () => {
      const project = enter(files).commitAndChange(packages("2"));
      expect((await outputs(project, "cat node_modules/a", "HEAD")).old).toMatch(
        /other packages than app\/node_modules/,
      );
    });
  });
});

describe.runIf(isLinux)("the environment of a command", () => {
  it("does not lead into the working tree in a pre-commit hook", async () => {
    const project = enter(versions("1")).commitAndChange(versions("2"));
    const index = fs.readFileSync(".git/index");
    const variables = { GIT_DIR: ".git", GIT_WORK_TREE: ".", GIT_INDEX_FILE: ".git/index", PWD: ".", OLDPWD: "lib" };
    for (const [name, file] of Object.entries(variables)) vi.stubEnv(name, path.resolve(file));
    const command = 'git show HEAD:./a; cat "$PWD/a"; echo $OLDPWD; git rm -qrf ..';
    expect(await outputs(project, command, "HEAD")).toEqual({ new: "22", old: "11" });
    expect(fs.readFileSync(".git/index")).toEqual(index);
  });

  it("has the paths of the copy, except for local files that the copy lacks", async () => {
    const project = enter(versions("1")).commitAndChange({ ...versions("2"), key: "k", "venv/pyvenv.cfg": "v" });
    fs.symlinkSync(project.folder, "../alias");
    vi.stubEnv("LIBRARIES", `/dev/null:${path.resolve("lib/b")}:${path.resolve("../alias/app/a")}`);
    vi.stubEnv("KEY_FILE", path.resolve("key"));
    vi.stubEnv("VIRTUAL_ENV", path.resolve("venv"));
    const command = 'IFS=:; cat $LIBRARIES "$KEY_FILE" "$VIRTUAL_ENV/pyvenv.cfg"';
    expect(await outputs(project, command, "HEAD")).toEqual({ new: "22kv", old: "11kv" });
  });

  it("keeps proxies and Helm's settings, but has an empty kubeconfig", async () => {
    const project = enter(versions("1"));
    vi.stubEnv("HTTPS_PROXY", "http://127.0.0.1:1");
    vi.stubEnv("HELM_DEBUG", "1");
    vi.stubEnv("HELM_KUBECONTEXT", "production");
    const command = 'echo $HTTPS_PROXY $HELM_DEBUG $HELM_KUBECONTEXT $(wc -c <"$KUBECONFIG")';
    expect((await outputs(project, command)).new).toBe("http://127.0.0.1:1 1 0");
  });

  it("refuses a command with an absolute path into the working tree", async () => {
    const project = enter(versions("1"));
    expect((await outputs(project, `cat ${project.folder}/app/a`)).new).toMatch(/Make the path relative/);
    expect((await outputs(project, `echo ${project.folder}-other`)).new).toBe(`${project.folder}-other`);
  });
});

/** Each way of starting a child writes the child's PID to a file in the home folder. */
const CHILDREN = 'for start in "" "timeout 900" setsid; do $start sleep 900 & echo $! >>~/pids; done';
const readPids = ({ home }: Project): number[] =>
  fs.readFileSync(path.join(home, "pids"), "utf8").trim().split("\n").map(Number);
const waitForChildren = (project: Project) => expect.poll(() => readPids(project)).toHaveLength(3);
const expectNoneLeft = (pids: readonly number[]) => expect.poll(() => pids.every(hasBegunToExit)).toBe(true);

describe.runIf(isLinux)("the end of a command", () => {
  it.each([
    ["echo secret; echo broken >&2; exit 3", /^the command of --render ended with exit code 3 in app\n {2}broken\n.+$/],
    ["echo", /printed nothing/],
    ["echo secret; kill $$", /was ended by SIGTERM/],
    ["yes secret", /more than 256 MiB/],
  ])("gives no verdict for %s", async (command, expected) => {
    const { new: reason } = await outputs(enter(versions("1")), command);
    expect(reason).toMatch(expected);
    expect(reason).not.toContain("secret");
  });

  it("ends the children that keep its output open", async () => {
    const project = enter(versions("1"));
    expect((await outputs(project, `${CHILDREN}; cat a`)).new).toBe("1");
    await expectNoneLeft(readPids(project));
  });

  it("comes after ten minutes, and the command does not run again", async () => {
    const project = enter(versions("1"));
    const run = runOf(project, { render: `${CHILDREN}; wait` });
    const { tree } = await openSources(run, project.folder);
    const start = (name: string) => runRenderCommand(run, tree, path.resolve(name)).catch(toReason);
    const timers = vi.spyOn(globalThis, "setTimeout");
    onTestFinished(() => timers.mockRestore());
    const result = start("app");
    await waitForChildren(project);
    const [expire, , ...args] = timers.mock.calls.find(([, delay]) => delay === 600_000) ?? [];
    Reflect.apply(expire as () => void, undefined, args);
    expect(await result).toMatch(/was stopped after 10 minutes/);
    expect(await start("lib")).toMatch(/was not run, because it has hung in app$/);
    await expectNoneLeft(readPids(project));
  });

  it.each(["SIGINT", "SIGTERM", "SIGKILL"] as const)("leaves no process and no folder after %s", async (signal) => {
    const project = createProject(versions("1"));
    const env = { HOME: project.home, TMPDIR: project.temporary };
    const started = mockube(["check", "app", "--render", `mktemp; ${CHILDREN}; wait`], { cwd: project.folder, env });
    await waitForChildren(project);
    started.kill(signal);
    expect((await started.ended).code).toBe(signal);
    await expectNoneLeft(readPids(project));
    await expect.poll(() => fs.readdirSync(project.temporary)).toEqual([]);
  });
});

describe.runIf(isLinux && hasTool("kubectl"))("the command line", () => {
  it("guards the user's kubeconfig", async () => {
    const clusters = [{ name: "own", cluster: { server: "https://127.0.0.1:1" } }];
    const project = createProject({
      "../user/.kube/config": { apiVersion: "v1", kind: "Config", clusters },
      "app/use.sh": 'kubectl --kubeconfig "$HOME/.kube/config" config set-cluster added',
    });
    const env = { HOME: project.home, TMPDIR: project.temporary, MOCKUBE_OWN_CLUSTER: undefined };
    const check = (command: string) =>
      mockube(["check", "app", "--render", command], { cwd: project.folder, env }).ended;
    expect((await check("KUBECONFIG=~/.kube/config sh use.sh")).stdout).toContain("names your own kubeconfig");
    expect((await check("sh use.sh")).stdout).toContain("mockube refused to run kubectl");
    expect(fs.readdirSync(project.temporary)).toEqual([]);
  });

  it("is the only source of the commands", async () => {
    const touch = "touch ~/mark";
    const env = { MOCKUBE_RENDER: touch, MOCKUBE_PREPARE: touch, MOCKUBE_CONFIG: "mockube.yaml" };
    const settings = Object.entries(env).map(([name, value]) => `${name}=${value}\n`);
    const project = createProject({
      "mockube.yaml": { render: touch, prepare: touch },
      ".env": settings.join(""),
      "kustomization.yaml": { resources: ["missing.yaml"] },
    });
    expect((await project.check(".", { env })).stdout).toContain("kustomize:");
    expect((await project.check(". --config mockube.yaml")).code).not.toBe(0);
    expect(fs.readdirSync(project.home)).not.toContain("mark");
  });
});

describe.runIf(isLinux && hasTool("helm") && hasTool("kubectl"))("--prepare", () => {
  const BUILD = { prepare: "helm dependency build" };
  const dependingOn = (version: string, repository: string) => ({
    "chart/Chart.yaml": { ...CHART_FILE, dependencies: [{ name: "db", version, repository }] },
  });
  const database = (folder: string, version: string, name: string) => ({
    ...chart(configMap(name), folder),
    [`${folder}/Chart.yaml`]: { ...CHART_FILE, name: "db", version },
  });

  async function serveCharts(): Promise<string> {
    const { folder } = createProject({ ...database("a", "1.0.0", "db-1"), ...database("b", "2.0.0", "db-2") });
    execFileSync("helm", ["package", "a", "b"], { cwd: folder });
    execFileSync("helm", ["repo", "index", "."], { cwd: folder });
    const server = createServer(({ url }, response) => response.end(fs.readFileSync(path.join(folder, `${url}`))));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void server.close());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  it("downloads the dependencies of each revision from the user's repository", async () => {
    const project = enter(chart(configMap("web")));
    await promisify(execFile)("helm", ["repo", "add", "own", await serveCharts()]);
    project.write(dependingOn("1.0.0", "@own"));
    project.commitAndChange(dependingOn("2.0.0", "@own"));
    expect((await render(project, "chart", "HEAD")).reason).toContain("--prepare 'helm dependency build'");
    const { old, current } = await render(project, "chart", "HEAD", BUILD);
    expect({ old: namesIn(old), new: namesIn(current) }).toEqual({ old: "db-1,web", new: "db-2,web" });
    expect(project.git("status", "--porcelain")).toBe(" M chart/Chart.yaml\n");
  });

  it("packs a local dependency of each revision", async () => {
    const files = {
      ...chart(configMap("web")),
      ...dependingOn("*", "file://../db"),
      ...database("db", "1.0.0", "db-1"),
    };
    const project = enter(files).commitAndChange({});
    execFileSync("helm", ["package", "db", "--destination", "chart/charts"]);
    project.write(database("db", "2.0.0", "db-2"));
    const { old, current, notChecked } = await render(project, "chart", "HEAD", BUILD);
    expect({ old: namesIn(old), new: namesIn(current) }).toEqual({ old: "db-1,web", new: "db-2,web" });
    expect(notChecked).toEqual([]);
  });

  it("can write and link the files of a kustomization, also outside its folder", async () => {
    const project = enter({
      "app/kustomization.yaml": { resources: ["../base"] },
      "base/kustomization.yaml": { resources: ["all.yaml"] },
      "base/template": configMap("a"),
    }).commitAndChange({ "base/template": configMap("b") });
    const prepare = 'cd ../base && mkdir out && mv template out && ln -s "$PWD/out/template" all.yaml';
    const { old, current } = await render(project, "app", "HEAD", { prepare });
    expect({ old: namesIn(old), new: namesIn(current) }).toEqual({ old: "a", new: "b" });
  });

  it("runs once for each folder, one at a time, in one copy that each finds unchanged", async () => {
    const names = ["a", "b", "c"];
    const files = Object.fromEntries(names.map((name) => [`${name}/name`, name]));
    const project = enter({ ...files, "lib/log": "", "lib/gone/file": "" }).commitAndChange({});
    const prepare = "set -e; mkdir ../lock; cat name >>../lib/log; rm -r ../lib/gone; dirname $PWD >>~/copies";
    const run = runOf(project, { prepare, against: "HEAD" });

    async function prepareBoth(name: string) {
      const { tree, old } = await openSources(run, path.resolve(name));
      const trees = [tree, tree, old?.tree ?? tree];
      const prepared = await Promise.all(trees.map((each) => prepareFolder(run, each, path.resolve(name))));
      return { name, prepared };
    }
    for (const { name, prepared } of await Promise.all(names.map(prepareBoth)))
      for (const tree of prepared) expect(`${await tree.read(await tree.listFiles(path.resolve("lib")))}`).toBe(name);
    const copies = fs.readFileSync(path.join(project.home, "copies"), "utf8").trim().split("\n");
    expect({ runs: copies.length, copies: new Set(copies).size }).toEqual({ runs: 6, copies: 2 });
  });
});
