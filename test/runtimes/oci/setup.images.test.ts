import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { formatReport } from "../../../diagnosis/check/report.js";
import { buildOnce } from "../../cli/mockube.js";
import { check } from "../../diagnosis/support.js";
import { scratch } from "../../storage/helpers.js";
import { ONCE, pod } from "../fixtures.js";
import { podman, SMALL, startWithImages } from "./fixtures.js";

/** Runs a script in mount and PID namespaces of its own, and returns all that it has printed. */
function runIsolated(text: string): Promise<string> {
  const folder = scratch();
  onTestFinished(() => folder.remove());
  const home = folder.path("home");
  for (const name of ["bin", "tmp"]) mkdirSync(path.join(home, name), { recursive: true });
  const PATH = `${home}/bin:${buildOnce()}:${process.env.PATH}`;
  const env = { ...process.env, PATH, HOME: home, TMPDIR: `${home}/tmp` };
  const args = ["--pid", "--fork", "--kill-child", "--mount-proc", "bash", "-c", `exec 2>&1; ${text}; true`];
  return new Promise((resolve) => execFile("unshare", args, { env, cwd: home }, (_, stdout) => resolve(stdout)));
}

const addProgram = (name: string, script: string): string =>
  `printf '#!/bin/sh\\n%s' '${script}' >bin/${name}; chmod +x bin/${name}`;

/** The program still tells its version, so it is chosen. */
const breakTool = (name: string, error: string, code = 1): string =>
  addProgram(name, `[ "$1" != --version ] || exec '$(command -v ${name})' "$1"; echo "${error}" >&2; exit ${code}`);

describe("the trial at the start", () => {
  it.each([
    ["a read-only /proc/sys", "mount --bind -o ro /proc/sys /proc/sys", /a network for pods.*Read-only file system/],
    ["a masked part of /sys", "mount -t tmpfs tmpfs /sys/kernel", /a trial container failed.*sysfs.*not permitted/],
    [
      "a kernel without nftables",
      breakTool("nft", "Protocol not supported"),
      /Protocol not supported.*bin\/nft.*modprobe/,
    ],
    ["an nft without effect", breakTool("nft", "", 0), /created no table. The program that failed is .*home\/bin\/nft/],
    ["a broken pivot_root", breakTool("pivot_root", "no"), /The program that failed is .*home\/bin\/pivot_root/],
    ["a kernel without overlays", breakTool("mount", "unknown filesystem type"), /no folder can hold.*Set TMPDIR/],
    ["a broken store", breakTool("podman", "Error: no driver"), /Podman's store, which cannot be opened: no driver/],
  ])("refuses %s, and leaves nothing behind", async (_, restrict, cause) => {
    const leftovers = "ls -A tmp | grep mockube-; echo /proc/[0-9]*";
    const output = await runIsolated(`${restrict}; mockube exec --real-images small -- true; echo $?; ${leftovers}`);
    expect(output).toMatch(cause);
    expect(output).toMatch(/\n1\n\/proc\/1\n$/);
  });

  it("passes over other programs that have the names of tools, also in the scripts of pods", async () => {
    const others = ["nft", "ip", "perl", "runc", "podman", "flock", "mktemp"].map((name) =>
      addProgram(name, "echo Usage"),
    );
    const steps = "kubectl run app --image=small:1 && kubectl wait --for=condition=Ready pod/app --timeout=90s";
    const output = await runIsolated(
      `${others.join("; ")}; mockube exec --nodes 1 --real-images small -- sh -c '${steps} && kubectl exec app -- echo runs'`,
    );
    expect(output).toMatch(/condition met\nruns\n$/);
  });

  it("lets a cluster start on a full disk", async () => {
    const output = await runIsolated(
      "mount -t tmpfs -o size=512k tmpfs tmp; mockube exec --real-images small -- echo started",
    );
    expect(output).toMatch(/is full, so real containers may not start\nstarted\n/);
  });
});

describe("a cluster with real images", () => {
  it("announces a slow Podman, marks its real images, and reports an unmatched name when it is deleted", async () => {
    const steps = [
      `printf '#!/bin/sh\\nuntil grep -qs "waiting for Podman" ~/said; do sleep 0.2; done; exec %s "$@"' $(command -v podman) >bin/podman`,
      "chmod +x bin/podman; export KUBECONFIG=$PWD/state/kubeconfig",
      "mockube up -d --state state --nodes 1 --port 0 --dns-port 0 --no-page --real-images mongodb >said 2>&1",
      "kubectl run db --image=mongo:7; mockube image load mongodb:1 shop:1; mockube image list",
      "mockube down --state state --delete --yes",
    ];
    const output = await runIsolated(steps.join("; "));
    expect(output).toMatch(/mongodb:1 +node-0 {2}real image\n.*shop:1 +node-0\n/);
    expect(output).toContain("no container matched these real images: mongodb. The containers had: mongo:7.");
  });

  it("says what is simulated, and counts the pods of its forks", async () => {
    const notices: string[] = [];
    const realImages = ["small", "postgres", "forked"];
    const cluster = await startWithImages({ realImages, onNotice: (notice) => notices.push(notice) });
    const fork = await cluster.fork();
    await fork.apply(pod("app", { image: "forked:1", imagePullPolicy: "Never" }));
    await expect.poll(async () => JSON.stringify(await fork.get("pod/app"))).toContain("ErrImageNeverPull");
    await fork.stop();

    await cluster.apply(pod("db", { image: "bitnami/postgresql:17" }));
    const spec = { ...ONCE, imagePullSecrets: [{ name: "login" }] };
    for (const name of ["false", "true"]) {
      await cluster.apply(pod(name, { ...SMALL, command: [name] }, spec));
      await expect.poll(async () => (await cluster.get(`pod/${name}`)).status?.phase).toMatch(/Failed|Succeeded/);
    }
    expect((await cluster.why("pod/false")).text).toContain("whose programs did not run: bitnami/postgresql:17");
    expect((await cluster.why("pod/true")).text).not.toContain("bitnami");

    const report = await check(cluster, "within=1s");
    const text = formatReport(report, "failed").join("\n");
    expect(text).toMatch(
      /image\/postgres: .*matched no container.*\n.*images: bitnami\/postgresql:17, forked:1, small:1/,
    );
    expect(text).toMatch(
      /2 containers run their real images.*\n {2}pod\/false, pod\/true: mockube ignores its imagePullSecrets/,
    );
    expect(formatReport(report, "failed", true).join()).toContain("runs its real image");

    await cluster.stop();
    await cluster.stop();
    expect(notices.filter((notice) => notice.includes("matched"))).toEqual([
      expect.stringContaining("images: postgres. "),
    ]);
  });

  it("pulls from loopback over HTTP, and prefers a later local build", async () => {
    const cluster = await startWithImages({ realImages: ["*"] });
    const folder = scratch();
    onTestFinished(() => folder.remove());
    writeFileSync(folder.path("Containerfile"), "FROM docker.io/library/small:1\nENV BUILD=local\n");
    podman("tag", "docker.io/library/small:1", "docker.io/acme/shop:1");
    podman("build", "--quiet", "--tag=localhost/acme/shop:1", path.dirname(folder.path("Containerfile")));
    const pulled = "localhost:5000/library/small:1";
    onTestFinished(() => void podman("rmi", "--ignore", "localhost/acme/shop:1", "docker.io/acme/shop:1", pulled));

    await cluster.apply(pod("built", { image: "acme/shop:1", command: ["env"] }, ONCE));
    await cluster.apply(pod("pulled", { image: pulled, command: ["env"] }, ONCE));
    await expect.poll(() => cluster.logs("pod/built")).toContain("BUILD=local");
    await expect.poll(() => cluster.logs("pod/pulled")).toContain("HOSTNAME=pulled");
    await cluster.stop();
  });
});
