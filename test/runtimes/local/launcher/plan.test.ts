import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterAll, describe, expect, it } from "vitest";
import { linkVolumes, writeVolume } from "../../../../runtimes/common/volumes.js";
import { createResolver } from "../../../../runtimes/local/launcher/dns.js";
import { argumentsOf, prefixMountPaths, processEnv } from "../../../../runtimes/local/launcher/plan.js";
import { scratch } from "../../../storage/helpers.js";
import { HOSTS } from "../../../support/hosts.js";

const folder = scratch();
afterAll(() => folder.remove());

describe("the command line for mockube run", () => {
  it.each([
    ["drops the executable of `command`, and appends `args`", ["/manager", "--a"], ["--b"], ["--a", "--b"]],
    ["uses `args` if there is no `command`", [], ["--b"], ["--b"]],
    ["drops an executable path at the start of `args`", [], ["/usr/local/bin/server", "--b"], ["--b"]],
    ["keeps a path in `args` if there is a `command`", ["/manager"], ["/etc/config"], ["/etc/config"]],
  ])("%s", (_name, command, args, wanted) => expect(argumentsOf({ command, args })).toEqual(wanted));

  it.each([
    ["--dir=/certs", "--dir=/place/certs"],
    ["/certs/a,/certs/b,/other", "/place/certs/a,/place/certs/b,/other"],
    ["/certs-old", "/certs-old"],
    ["https://example.com/certs", "https://example.com/certs"],
  ])("maps %s to %s if volumes are not mounted", (text, wanted) =>
    expect(prefixMountPaths(text, "/place", ["/certs"])).toBe(wanted),
  );
});

describe("the environment for mockube run", () => {
  const env = { PATH: "/of/image", A: "pod", KUBERNETES_SERVICE_HOST: "10.96.0.1" };
  const container = { pod: "p", hostname: "p", address: "", command: [], args: [], mounts: [], ports: [], env };
  const own = { PATH: "/mine", A: "shell", B: "shell", KUBECONFIG: "/real/cluster", HTTPS_PROXY: "http://proxy" };

  it("overlays the container's variables on the user's, and replaces KUBECONFIG", () => {
    expect(
      processEnv(own, container, {
        root: "/r",
        unmounted: ["/tmp/certs"],
        kubeconfig: "/k",
        server: new URL("https://[::1]:6443"),
      }),
    ).toMatchObject({
      ...{ PATH: "/mine", A: "pod", B: "shell", KUBECONFIG: "/k", TMPDIR: "/r/tmp" },
      ...{ KUBERNETES_SERVICE_HOST: "::1", KUBERNETES_SERVICE_PORT: "6443" },
    });
  });

  it("removes the user's connection settings, but not the container's", () => {
    const shell = { ...own, HELM_KUBETOKEN: "shell", KUBE_TOKEN: "shell", KUBE_CONFIG_PATH: "/real/cluster" };
    const withToken = { ...container, env: { ...env, KUBE_TOKEN: "pod" } };
    const result = processEnv(shell, withToken, { root: "/r", unmounted: [], kubeconfig: "/k" });
    expect([result.HELM_KUBETOKEN, result.KUBE_TOKEN, result.KUBE_CONFIG_PATH]).toEqual([undefined, "pod", "/k"]);
  });

  it("adds another cluster domain to NO_PROXY", () => {
    const content = "search shop.svc.corp.test svc.corp.test corp.test\n";
    const mounts = [{ kind: "file", path: "/etc/resolv.conf", content }] as const;
    expect(processEnv(own, { ...container, mounts }, { root: "/r", unmounted: [], kubeconfig: "/k" }).NO_PROXY).toBe(
      ".svc,.corp.test,.internal,10.96.0.1",
    );
  });

  it("adds cluster names to NO_PROXY in the pod's network", () => {
    expect(processEnv(own, container, { root: "/r", unmounted: [], kubeconfig: "/k" }).NO_PROXY).toBe(
      ".svc,.cluster.local,.internal,10.96.0.1",
    );
  });
});

describe("a volume on this machine", () => {
  const file = (path: string, text: string) => ({ path, mode: 0o644, content: text });

  it("is replaced atomically, and confines paths with .. to itself", () => {
    const volume = folder.path("volume");
    writeVolume(volume, [file("a", "1"), file("sub/b", "2")]);
    writeVolume(volume, [file("a", "3"), file("../../c", "4")]);
    expect(readdirSync(volume).map((name) => name.replace(/^\.\.20.*/, "..TIME"))).toEqual([
      "..TIME",
      "..data",
      "a",
      "c",
    ]);
    expect(readFileSync(`${volume}/a`, "utf8")).toBe("3");
  });

  it.each([
    ["APFS", "KEY"],
    ["APFS", "SUB/b"],
    ["NTFS", "nul"],
    ["NTFS", "..\\up"],
  ] as const)("is refused on %s with a file %s, and stays as it was", (host, name) => {
    const volume = folder.path(`${host}-${encodeURIComponent(name)}`);
    const files = [file("key", "1"), file("sub/a", "2")];
    writeVolume(volume, files, HOSTS[host]);
    expect(() => writeVolume(volume, [...files, file(name, "3")], HOSTS[host])).toThrow(
      `cannot give the program the file "${name}"`,
    );
    expect(readFileSync(`${volume}/key`, "utf8")).toBe("1");
  });
});

describe("linkVolumes", () => {
  it("nests one volume in another without changing the outer one", () => {
    const [outer, inner, root] = ["outer", "inner", "root"].map((name) => folder.path(name));
    for (const expected of [`${outer}/server/certs`, inner]) mkdirSync(expected, { recursive: true });
    writeFileSync(`${outer}/server/own`, "outer");
    writeFileSync(`${inner}/tls.crt`, "inner");
    linkVolumes(root, [
      { path: "/tmp", source: outer },
      { path: "/tmp/server/certs", source: inner },
    ]);
    expect(["own", "certs/tls.crt"].map((name) => readFileSync(`${root}/tmp/server/${name}`, "utf8"))).toEqual([
      "outer",
      "inner",
    ]);
    expect(readdirSync(`${outer}/server/certs`)).toEqual([]);
  });
});

describe("DNS in the pod's network", () => {
  /** A DNS query for an A record, or the response to it with this code. */
  const message = (name: string, code?: number): Buffer =>
    Buffer.concat([
      Buffer.from([0, 1, code === undefined ? 1 : 0x81, code ?? 0, 0, 1, 0, 0, 0, 0, 0, 0]),
      ...name.split(".").map((label) => Buffer.from(String.fromCharCode(label.length) + label)),
      Buffer.from([0, 0, 1, 0, 1]),
    ]);
  const answer = (name: string, code: number) =>
    createResolver(async () => message(name, code), ["cluster.local"]).resolve(message(name));

  it("prefers the cluster's answer, and resolves the host's names to the gateway", async () => {
    expect(await answer("host.mockube.internal", 0)).toEqual(message("host.mockube.internal", 0));
    expect(await answer("localhost.cluster.local", 3)).toEqual(message("localhost.cluster.local", 3));
    for (const name of ["host.mockube.internal", "localhost"])
      expect((await answer(name, 3))?.subarray(-4).join(".")).toBe("169.254.1.1");
  });
});
