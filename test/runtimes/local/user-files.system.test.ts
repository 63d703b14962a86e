import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, onTestFinished } from "vitest";
import { removeTreeSync } from "../../../host/files/remove-tree.js";
import { buildOnce, run } from "../../cli/mockube.js";
import { hasNamespaces, hasTool } from "../../support/tools.js";
import { container, DATA_MOUNT, DATA_VOLUME, exitOf, ONCE, pod, script, start, startPod } from "../fixtures.js";

const mountedAt = (mountPath: string, fields = {}) => ({ volumeMounts: [{ name: "data", mountPath, ...fields }] });

function folderWithDecoy(parent = "/var/tmp", prefix = "decoys-"): string {
  const folder = mkdtempSync(path.join(parent, prefix));
  onTestFinished(() => removeTreeSync(folder));
  writeFileSync(path.join(folder, "decoy"), "mine\n");
  return folder;
}

function expectUnchanged(folder: string): void {
  expect(readdirSync(folder)).toEqual(["decoy"]);
  expect(readFileSync(path.join(folder, "decoy"), "utf8")).toBe("mine\n");
}

async function runOnce(mapping: object, fields: object, spec: object = {}) {
  const { cluster, notices } = await start({ network: "host", ...mapping });
  await cluster.apply(pod("app", fields, { ...ONCE, ...DATA_VOLUME, ...spec }));
  return { ...(await exitOf(cluster, "app")), log: await cluster.logs("pod/app"), notices };
}

describe.skipIf(!hasNamespaces() || !hasTool("kubectl"))("a command that a manifest chose", () => {
  it("changes no file of an unprivileged user, whatever it cleans up", async () => {
    const [project, home, database, inTmp] = [
      folderWithDecoy("/var/tmp", "a,b:c\u00a0 \\#"),
      folderWithDecoy(),
      folderWithDecoy(),
      folderWithDecoy("/tmp"),
    ];
    const [inputs, temporary] = [folderWithDecoy(), folderWithDecoy("/tmp", "no\u00a0break ")];
    const cleanups = [
      script("cat decoy; rm -rf ./*; touch new"),
      { workingDir: "/tmp/restore", ...script('test "$(pwd)" = /tmp/restore; cat decoy; rm -rf ./*') },
      { ...mountedAt(project), ...script(`test ! -e '${project}/decoy'; cat decoy; rm -rf '${project}'/*`) },
      {
        ...mountedAt("/scratch"),
        env: [{ name: "HOME", value: "/scratch" }],
        ...script("echo pod >~/decoy; rm /scratch/decoy"),
      },
      script(`rm ~/decoy ${database}/decoy`),
      script(`rm ${inTmp}/decoy; rm -rf ${inTmp}; mkdir -p /tmp/a/b; chmod 0 /tmp/a`),
      { image: "postgres:17", ...script('test "$HOME" != "$USERS_HOME"; echo pod >"$PGDATA/decoy"') },
    ];
    const run = ["app", "postgres"].map((image) => ({ image, command: ["true"], cwd: project }));
    const items = cleanups.map((fields, i) => pod(`cleanup-${i}`, fields, { ...ONCE, ...DATA_VOLUME }));
    writeFileSync(path.join(inputs, "config.json"), JSON.stringify({ run }));
    writeFileSync(path.join(inputs, "pods.json"), JSON.stringify({ apiVersion: "v1", kind: "List", items }));

    const steps = `export HOME=$PWD; kubectl create -f pods.json >&2
      kubectl wait --all pods --for=jsonpath={..terminated.reason} --timeout=100s >&2
      kubectl logs -l app --prefix >&2; kubectl get pods -o jsonpath={..terminated.message} >&2; kubectl get pods -o jsonpath={..exitCode}`;
    const mockube = [path.join(buildOnce(), "mockube"), "exec", "--config", "config.json", "--", "sh", "-c", steps];
    const { stdout, stderr } = await promisify(execFile)(
      "unshare",
      ["--map-user=1000", "--map-group=1000", ...mockube],
      {
        cwd: inputs,
        env: { ...process.env, HOME: home, USERS_HOME: home, PGDATA: database, CACHE: inTmp, TMPDIR: temporary },
      },
    );
    expect(stdout.split(" "), stderr).toEqual(cleanups.map(() => "0"));
    for (const folder of [project, home, database, inTmp, temporary]) expectUnchanged(folder);
    expect(stderr).toMatch(/pod cleanup-0 wrote to .*new.* are private/);
  });

  it("obeys readOnlyRootFilesystem and readOnly, also through $MOCKUBE_ROOT", async () => {
    const volumeMounts = [...mountedAt("/locked", { readOnly: true }).volumeMounts, ...DATA_MOUNT.volumeMounts];
    const text =
      'for f in . / /tmp /locked "$MOCKUBE_ROOT/locked" /data /dev/shm; do ! touch $f/x 2>/dev/null || echo $f; done';
    const fields = { ...script(text), volumeMounts, securityContext: { readOnlyRootFilesystem: true } };
    expect((await runOnce({ cwd: folderWithDecoy() }, fields)).log).toBe("/data\n/dev/shm\n");
  });

  it("includes inline code for the mapped interpreter", async () => {
    const cwd = folderWithDecoy();
    const { exitCode, notices } = await runOnce(
      { cwd, command: [process.execPath] },
      { args: ["-e", 'fs.rmSync("decoy")'] },
    );
    expect(exitCode).toBe(0);
    expect(notices.join()).not.toContain("miss your edits");
    expectUnchanged(cwd);
  });

  describe("as the arguments of an entry script", () => {
    function createProject(): string {
      const cwd = folderWithDecoy();
      writeFileSync(`${cwd}/entry.sh`, '#!/bin/sh\n[ "$1" != serve ] || exec touch served\nexec "$@"\n', {
        mode: 0o755,
      });
      return cwd;
    }

    it("deletes nothing, and the notice does not advise letting it", async () => {
      const cwd = createProject();
      const { exitCode, notices } = await runOnce({ cwd, command: ["./entry.sh"] }, { args: ["rm", "decoy"] });
      expect({ exitCode, files: readdirSync(cwd) }).toEqual({ exitCode: 0, files: ["decoy", "entry.sh"] });
      expect(notices).toEqual([
        expect.stringMatching(/name a program, .* may miss your edits/),
        `a command of pod app deleted ${cwd}/decoy, but only in its private view. Your files are unchanged`,
      ]);
    });

    it.each([
      { args: ["serve"], mapping: {} },
      { args: ["touch", "served"], mapping: { cwdAccess: "write" } },
    ])("keeps the files of $args with $mapping", async ({ args, mapping }) => {
      const cwd = createProject();
      const { notices } = await runOnce({ cwd, command: ["./entry.sh"], ...mapping }, { args });
      expect({ notices, files: readdirSync(cwd) }).toEqual({ notices: [], files: ["decoy", "entry.sh", "served"] });
    });

    it("gets notices for the files that it writes as it stops, but not again in a fork", async () => {
      const [cwd, outside] = [createProject(), folderWithDecoy()];
      writeFileSync(
        `${cwd}/serve.sh`,
        `trap 'touch coverage ${outside}/report; exit' TERM; touch log; sleep 999 & wait`,
      );
      const { cluster, notices } = await start({ cwd, command: ["./entry.sh"], cwdAccess: "private" });
      await startPod(cluster, "app", { args: ["env", "sh", "serve.sh"] });
      await expect.poll(() => notices).toEqual([expect.stringContaining(`wrote to ${cwd}/log.`)]);
      expect(notices[0]).toMatch(/set cwdAccess .* change or delete/);
      expect((await cluster.why("pod/app")).text).toContain("cannot change your files unless cwdAccess is write");
      const fork = await cluster.fork();
      await expect.poll(async () => (await fork.exec("pod/app", ["ls", "log"])).code).toBe(0);
      await cluster.delete("pod/app");
      expect(notices.slice(1)).toEqual([
        expect.stringContaining("will run its start script again"),
        expect.stringContaining(`wrote to ${cwd}/coverage.`),
        expect.stringContaining(`wrote to ${outside}/report.`),
      ]);
      await fork.stop();
      expect(notices.filter((notice) => notice.includes(`${outside}/report`))).toHaveLength(1);
    });

    it("has its files named by the down of a cluster in the background", async () => {
      const [cwd, home] = [createProject(), folderWithDecoy()];
      const mappings = [{ image: "app", command: ["./entry.sh"], network: "pod" }];
      const config = { port: 0, dnsPort: 0, page: false, nodes: 1, pace: "instant", from: "pod.json", run: mappings };
      writeFileSync(`${cwd}/config.json`, JSON.stringify(config));
      writeFileSync(`${cwd}/pod.json`, JSON.stringify(pod("app", { args: ["touch", "log"] }, ONCE)));
      const options = { cwd, env: { HOME: home } };
      await run(["up", "--detach", "--config", "config.json"], options);
      onTestFinished(async () => void (await run(["down", "--force"], options)));
      await expect.poll(() => readFileSync(`${home}/.mockube/mockube.log`, "utf8")).toContain("wrote to");
      expect((await run(["down"], options)).stderr).toContain(`wrote to ${cwd}/log.`);
    });
  });

  it("is said to miss edits in a cluster with a state folder", async () => {
    const state = path.join(folderWithDecoy(), "state");
    const { cluster, notices } = await start({ network: "host", cwd: folderWithDecoy() }, { state });
    await cluster.apply(pod("app", script("true; true"), ONCE));
    await exitOf(cluster, "app");
    expect(notices).toEqual([expect.stringContaining("set cwdAccess")]);
  });

  it.each([
    { text: "exec ./watch", mapping: {}, writes: true },
    { text: "true; ./watch", mapping: { cwdAccess: "read" }, writes: false },
    { text: "true; ./watch", mapping: { cwdAccess: "write" }, writes: true },
  ] as const)("sees a replaced file in $text with $mapping", async ({ text, mapping, writes }) => {
    const cwd = folderWithDecoy();
    const watch = "#!/bin/sh\ncat decoy; until grep edited decoy; do sleep 0.05; done; touch new";
    writeFileSync(`${cwd}/watch`, watch, { mode: 0o755 });
    const { cluster, notices } = await start({ network: "host", cwd, command: ["./watch"], ...mapping });
    await cluster.apply(pod("app", { workingDir: "/shop", ...script(text) }, ONCE));
    await expect.poll(() => cluster.logs("pod/app")).toBe("mine\n");
    writeFileSync(`${cwd}/saved`, "edited\n");
    renameSync(`${cwd}/saved`, `${cwd}/decoy`);
    await exitOf(cluster, "app");
    expect(readdirSync(cwd).includes("new")).toBe(writes);
    expect(notices).toEqual([]);
  });

  it("gets a notice if a missing mount point keeps cwd from being live", async () => {
    const cwd = folderWithDecoy();
    const fields = { workingDir: "/shop", ...mountedAt("/shop/data"), ...script("cat decoy") };
    const { notices } = await runOnce({ cwd, cwdAccess: "write" }, fields);
    expect(notices).toEqual([expect.stringContaining(`create ${cwd}/data`)]);
    expectUnchanged(cwd);
  });

  it("has its orphans reaped", async () => {
    const text =
      "daemon=$(sleep 999 >/dev/null & echo $!); kill $daemon; while kill -0 $daemon 2>/dev/null; do :; done";
    expect(await runOnce({}, script(text))).toMatchObject({ exitCode: 0 });
  });
});

describe("without mounts, a command that a manifest chose", () => {
  const REFUSAL = { reason: "StartError", message: expect.stringContaining("set cwdAccess to write") };
  const scripts = { name: "data", configMap: { name: "scripts", defaultMode: 0o755 } };
  const configMap = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: "scripts" },
    data: { "clean.sh": "#!/bin/sh\nrm decoy", "clean.cjs": 'require("fs").rmSync("decoy")' },
  };

  async function runWithoutMounts(mapping: object, fields: object, spec: object = {}) {
    const cwd = folderWithDecoy();
    const { cluster } = await start({ network: "host", mounts: false, cwd, command: [process.execPath], ...mapping });
    await cluster.apply([
      configMap,
      pod("app", { ...DATA_MOUNT, ...fields }, { ...ONCE, volumes: [scripts], ...spec }),
    ]);
    return { cluster, cwd };
  }

  it.each([
    { way: "a script", fields: script("rm decoy") },
    { way: "a script in args", fields: { args: ["sh", "-c", "rm decoy"] } },
    { way: "another program", fields: { command: ["rm", "decoy"] } },
    { way: "a program in args", fields: { args: ["rm", "decoy"] }, command: ["env"] },
    { way: "a volume's program", fields: { command: ["/data/clean.sh"] } },
    { way: "inline code", fields: { args: ["-e", 'fs.rmSync("decoy")'] } },
    { way: "a volume's code", fields: { args: ["/data/clean.cjs"] } },
  ])("is refused as $way, until cwdAccess is write", async ({ fields, command = [process.execPath] }) => {
    const refused = await runWithoutMounts({ command }, fields);
    expect(await exitOf(refused.cluster, "app")).toMatchObject(REFUSAL);
    expect((await refused.cluster.why("pod/app")).text).toContain("set cwdAccess to write");
    expectUnchanged(refused.cwd);

    const allowed = await runWithoutMounts({ command, cwdAccess: "write" }, fields);
    expect(await exitOf(allowed.cluster, "app")).toMatchObject({ exitCode: 0 });
    expect(readdirSync(allowed.cwd)).toEqual([]);
  });

  it.each(["private", "read"])("is refused in an init container with the cwdAccess %s", async (cwdAccess) => {
    const initContainers = [container({ name: "init", workingDir: "/app", ...script("echo pod >decoy") })];
    const { cluster, cwd } = await runWithoutMounts({ cwdAccess }, {}, { initContainers });
    const { status } = await cluster.wait("pod/app", ({ status }) => status?.phase === "Failed");
    expect(status?.initContainerStatuses?.[0].state?.terminated).toMatchObject(REFUSAL);
    expectUnchanged(cwd);
  });

  it("does not reach the machine as a hook, a probe or an exec", async () => {
    const cwd = folderWithDecoy();
    const exec = script(`rm -f decoy ${cwd}/decoy; echo ran >>/data/runs`);
    const { cluster } = await start({ network: "host", mounts: false, cwd, command: ["sleep", "999"] });
    const fields = { ...DATA_MOUNT, readinessProbe: { exec }, lifecycle: { postStart: { exec }, preStop: { exec } } };
    await startPod(cluster, "app", fields, DATA_VOLUME);
    await cluster.exec("pod/app", exec.command);
    expect((await cluster.exec("pod/app", ["cat", "/data/runs"])).stdout).toMatch(/^(ran\n){3,}$/);
    await cluster.delete("pod/app");
    expectUnchanged(cwd);
  });

  it.each([
    { mapping: {}, fields: { args: ["--config", "/data/clean.sh"] } },
    { mapping: {}, fields: script("exec cp decoy copy") },
    { mapping: { args: false }, fields: script("rm decoy") },
  ])("does not keep the user's command from running with $mapping and $fields", async ({ mapping, fields }) => {
    const command = "args" in fields ? ["sh", "-c", "cp decoy copy", "sh"] : ["cp", "decoy", "copy"];
    const { cluster, cwd } = await runWithoutMounts({ command, ...mapping }, fields);
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 0 });
    expect(readdirSync(cwd)).toEqual(["copy", "decoy"]);
  });

  it("keeps its working directory apart if cwdAccess is write", async () => {
    const fields = { workingDir: "/restore", ...script("cat decoy; rm -rf ./*") };
    const { cluster, cwd } = await runWithoutMounts({ cwdAccess: "write" }, fields);
    await exitOf(cluster, "app");
    expect(await cluster.logs("pod/app")).toBe("mine\n");
    expectUnchanged(cwd);
  });
});

describe.skipIf(!hasNamespaces())("the volumes of a mapped container", () => {
  it("leave the user's command its project and program when they cover both", async () => {
    const cwd = folderWithDecoy();
    writeFileSync(
      path.join(cwd, "tool"),
      `#!/bin/sh\nls ${cwd}; cp decoy coverage; find /tmp/ -maxdepth 3 -path "*/volumes/*" 2>/dev/null`,
      { mode: 0o755 },
    );
    expect(await runOnce({ cwd, command: ["./tool"] }, mountedAt(cwd))).toMatchObject({ log: "", notices: [] });
    expect(readFileSync(path.join(cwd, "coverage"), "utf8")).toBe("mine\n");
  });

  it("do not hold the user's project when they are at /tmp", async () => {
    const cwd = folderWithDecoy("/tmp");
    const command = ["sh", "-ec", `cat ${cwd}/decoy; rm -rf ${cwd}; cat decoy`];
    expect(await runOnce({ cwd, command }, mountedAt("/tmp"))).toMatchObject({ exitCode: 0, log: "mine\nmine\n" });
    expectUnchanged(cwd);
  });

  it("leave the user's command its new files when their mount point is missing from the project", async () => {
    const cwd = folderWithDecoy();
    const command = ["sh", "-ec", "cp decoy coverage; mkdir -p out/empty; ln -sf decoy link; touch data/in-volume"];
    const run = () => runOnce({ cwd, command }, mountedAt(`${cwd}/data`));
    expect((await run()).notices).toEqual([expect.stringContaining(`create ${cwd}/data`)]);
    expect(readdirSync(cwd, { recursive: true }).sort()).toEqual(["coverage", "decoy", "link", "out", "out/empty"]);
    expect(readFileSync(`${cwd}/link`, "utf8")).toBe("mine\n");
    mkdirSync(`${cwd}/data`);
    expect((await run()).notices).toEqual([]);
  });

  it("never lead to the host through a link", async () => {
    const victim = folderWithDecoy();
    const volumes = [
      { name: "data", hostPath: { path: "/" } },
      { name: "linked", hostPath: { path: "/link" } },
      { name: "inner", emptyDir: {} },
    ];
    const plant = script(`mkdir -p /data${victim}; ln -s ${victim} /data/link`);
    const { cluster } = await start({ network: "host" });
    await cluster.apply(
      pod("plant", { image: "busybox", ...DATA_MOUNT, ...plant }, { ...ONCE, volumes: [volumes[0]] }),
    );
    await exitOf(cluster, "plant");
    const volumeMounts = [
      ...DATA_MOUNT.volumeMounts,
      { name: "linked", mountPath: "/linked" },
      { name: "inner", mountPath: "/data/link/inner" },
    ];
    const fields = { volumeMounts, ...script("ls /linked; touch /linked/new /data/link/inner/new") };
    await cluster.apply(pod("app", fields, { ...ONCE, volumes }));
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 0 });
    expect(await cluster.logs("pod/app")).toBe("");
    expectUnchanged(victim);
  });

  it("fail the start if one cannot be mounted", async () => {
    // This path is a file.
    const fields = { ...script("true"), ...mountedAt("/.mockube/kubeconfig") };
    expect(await runOnce({}, fields)).toMatchObject({
      reason: "StartError",
      message: expect.stringContaining("cannot mount /.mockube/kubeconfig"),
    });
  });
});
