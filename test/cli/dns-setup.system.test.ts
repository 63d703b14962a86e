import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { detectMethod, detectResolver, type MachineFiles } from "../../cli/commands/dns/detect.js";
import {
  createResolverMachine,
  findInstalled,
  installResolverSetup,
  type ResolverMachine,
  removeResolverSetup,
} from "../../cli/commands/dns/install.js";
import {
  installLocations,
  planSetup,
  RESOLVERS,
  type ResolverMethodName,
  type ResolverName,
  type ResolverRemoval,
  renderInstallScript,
} from "../../cli/commands/dns/plan.js";
import { buildOnce, type Ended, mockube, run, type Started } from "./mockube.js";

const AT = { address: "127.0.0.1", port: 10053, domain: "cluster.local" };
const MARK = '# mockube: created by "mockube dns install", removed by "mockube dns remove"\n';
const FILES: Readonly<Record<ResolverMethodName, string>> = {
  delegate: "/etc/systemd/dns-delegate.d/mockube.dns-delegate",
  link: "/etc/systemd/system/mockube-dns.service",
  global: "/etc/systemd/resolved.conf.d/mockube.conf",
  macos: "/etc/resolver/cluster.local",
  dnsmasq: "/etc/dnsmasq.d/mockube.conf",
  networkmanager: "/etc/NetworkManager/dnsmasq.d/mockube.conf",
};
/** Those that are installed. */
const INSTALLED = ["delegate", "link", "macos", "dnsmasq", "networkmanager"] as const;
/** An in-memory fake of the host's files. */
const filesOf = (texts: Readonly<Record<string, string>>): MachineFiles => ({
  read: (file) => texts[file],
  list: (folder) => [
    ...new Set(
      Object.keys(texts).flatMap((file) =>
        file.startsWith(`${folder}/`) ? (file.slice(folder.length + 1).split("/")[0] ?? []) : [],
      ),
    ),
  ],
});

let dir: string;
let count = 0;
/** A new folder that acts as the host's root. */
const fresh = (): string => {
  const root = path.join(dir, `root-${count++}`);
  mkdirSync(root);
  return root;
};
beforeAll(() => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-dns-"));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

describe("dns install: resolver configuration", () => {
  it.each<[ResolverMethodName, string, string[]]>([
    ["delegate", "[Delegate]\nDNS=127.0.0.1:10053\nDomains=~cluster.local\n", ["systemctl restart systemd-resolved"]],
    ["macos", "nameserver 127.0.0.1\nport 10053\n", ["dscacheutil -flushcache", "killall -HUP mDNSResponder"]],
    ["dnsmasq", "server=/cluster.local/127.0.0.1#10053\n", ["systemctl restart dnsmasq"]],
    ["networkmanager", "server=/cluster.local/127.0.0.1#10053\n", ["nmcli general reload dns-full"]],
  ])("generates the file and commands for %s", (way, text, commands) => {
    const setup = planSetup({ method: way }, AT);
    expect(setup.files).toEqual([{ file: FILES[way], text: MARK + text }]);
    expect(setup.commands.map((c) => c.join(" "))).toEqual(commands);
  });
  it("generates a unit that adds a dummy link whenever systemd-resolved starts", () => {
    const { files, commands } = planSetup({ method: "link" }, { ...AT, address: "::1" });
    const [service, wants] = files;
    expect(service?.text.match(/^ExecSt.*$/gm)).toEqual([
      "ExecStart=ip link add mockube type dummy",
      'ExecStart=-sh -c "nmcli device set mockube managed no"',
      "ExecStart=ip address add 192.0.2.53/32 dev mockube",
      "ExecStart=ip link set mockube up",
      "ExecStart=resolvectl dns mockube [::1]:10053",
      "ExecStart=resolvectl dnssec mockube no",
      "ExecStart=resolvectl domain mockube ~cluster.local",
      "ExecStopPost=-ip link delete mockube",
    ]);
    expect(wants).toEqual({
      file: "/etc/systemd/system/systemd-resolved.service.d/mockube.conf",
      text: `${MARK}[Unit]\nWants=mockube-dns.service\n`,
    });
    expect(commands.map((c) => c.join(" "))).toEqual([
      "systemctl daemon-reload",
      "systemctl restart mockube-dns.service",
    ]);
  });
  it("formats an IPv6 address for each resolver", () => {
    const texts = (["delegate", "macos", "dnsmasq"] as const).map((way) =>
      planSetup({ method: way }, { ...AT, address: "::1" }).files[0]?.text.replace(MARK, ""),
    );
    expect(texts).toEqual([
      "[Delegate]\nDNS=[::1]:10053\nDomains=~cluster.local\n",
      "nameserver ::1\nport 10053\n",
      "server=/cluster.local/::1#10053\n",
    ]);
  });
  it.each<[string, string, Record<string, string>, ResolverName | undefined]>([
    ["macOS", "darwin", { "/etc/dnsmasq.conf": "" }, "macos"],
    [
      "systemd-resolved before dnsmasq",
      "linux",
      { "/run/systemd/resolve/stub-resolv.conf": "", "/etc/dnsmasq.conf": "" },
      "systemd-resolved",
    ],
    ["dnsmasq", "linux", { "/etc/dnsmasq.d/README": "" }, "dnsmasq"],
    [
      "NetworkManager's dnsmasq",
      "linux",
      { "/etc/NetworkManager/conf.d/dns.conf": "[main]\ndns=dnsmasq\n" },
      "dnsmasq",
    ],
    ["no supported resolver", "linux", { "/etc/resolv.conf": "" }, undefined],
  ])("detects %s", (_name, platform, there, resolver) => {
    expect(detectResolver(platform, filesOf(there))).toBe(resolver);
  });
  const UNREAD = {
    fault:
      "dnsmasq has no configuration folder: add the line conf-dir=/etc/dnsmasq.d/,*.conf to /etc/dnsmasq.conf, and run this again",
  };
  it.each<[string, ResolverName, Record<string, string>, object]>([
    [
      "uses a DNS delegate with systemd 258",
      "systemd-resolved",
      { "/usr/lib/systemd/libsystemd-shared-258.1-1.so": "" },
      { method: "delegate" },
    ],
    [
      "finds systemd in a multiarch directory",
      "systemd-resolved",
      { "/usr/lib/x86_64-linux-gnu/systemd/libsystemd-shared-260.so": "" },
      { method: "delegate" },
    ],
    [
      "uses a dummy link with systemd 257",
      "systemd-resolved",
      { "/usr/lib64/systemd/libsystemd-shared-257.so": "" },
      { method: "link" },
    ],
    ["uses a dummy link if the systemd version is unknown", "systemd-resolved", {}, { method: "link" }],
    ["defaults to /etc/dnsmasq.d", "dnsmasq", {}, { method: "dnsmasq", folder: "/etc/dnsmasq.d" }],
    [
      "follows dnsmasq's conf-dir",
      "dnsmasq",
      { "/etc/dnsmasq.conf": "port=53\nconf-dir=/etc/dns.d/,*.conf\n" },
      { method: "dnsmasq", folder: "/etc/dns.d" },
    ],
    [
      "accepts a conf-dir with excluded suffixes",
      "dnsmasq",
      { "/etc/dnsmasq.conf": "conf-dir=/etc/dnsmasq.d,.rpmnew,.rpmsave\n" },
      { method: "dnsmasq", folder: "/etc/dnsmasq.d" },
    ],
    [
      "follows Debian's CONFIG_DIR",
      "dnsmasq",
      { "/etc/dnsmasq.conf": "", "/etc/default/dnsmasq": "CONFIG_DIR=/etc/dnsmasq.d,.dpkg-dist\n" },
      { method: "dnsmasq", folder: "/etc/dnsmasq.d" },
    ],
    ["fails if conf-dir is commented out", "dnsmasq", { "/etc/dnsmasq.conf": "#conf-dir=/etc/dnsmasq.d\n" }, UNREAD],
    [
      "fails if conf-dir excludes .conf files",
      "dnsmasq",
      { "/etc/dnsmasq.conf": "conf-dir=/etc/dnsmasq.d,*.dns\n" },
      UNREAD,
    ],
    [
      "prefers NetworkManager's dnsmasq",
      "dnsmasq",
      { "/etc/NetworkManager/NetworkManager.conf": "[main]\ndns = dnsmasq\n", "/etc/dnsmasq.conf": "" },
      { method: "networkmanager" },
    ],
  ])("%s", (_name, resolver, there, way) => {
    expect(detectMethod(resolver, filesOf(there))).toEqual(way);
  });
  it.each(INSTALLED)("prints a script for %s that writes the same files as --yes", (way) => {
    const [byScript, byHand] = [fresh(), fresh()];
    const setup = planSetup({ method: way }, AT);
    const script = renderInstallScript({
      ...setup,
      files: setup.files.map(({ file, text }) => ({ file: byScript + file, text })),
      commands: [],
    });
    execFileSync("sh", ["-eu"], { input: script });
    installResolverSetup(createResolverMachine(byHand), setup, "");
    for (const { file } of setup.files)
      expect(readFileSync(byScript + file, "utf8")).toBe(readFileSync(byHand + file, "utf8"));
  });
});

describe("dns install --yes", () => {
  const setup = planSetup({ method: "delegate" }, AT);
  const file = FILES.delegate;
  const [place] = findInstalled({ read: () => MARK } as unknown as ResolverMachine, installLocations("cluster.local"));
  /** A fake host that records writes and commands. */
  function machine(
    texts: Record<string, string> = {},
    failing: Partial<Record<"write" | "remove" | "run", Error>> = {},
  ): ResolverMachine & { texts: Record<string, string>; ran: string[] } {
    const ran: string[] = [];
    const may = (what: "write" | "remove" | "run"): void => {
      if (failing[what]) throw failing[what];
    };
    return {
      texts,
      ran,
      ...filesOf(texts),
      write: (name, text) => {
        may("write");
        texts[name] = text;
      },
      remove: (name) => {
        may("remove");
        delete texts[name];
      },
      run: (command) => {
        may("run");
        ran.push(command.join(" "));
      },
    };
  }
  const denied = Object.assign(new Error("EACCES: permission denied"), { code: "EACCES" });

  it("writes the file and restarts the resolver, idempotently", () => {
    const m = machine();
    expect(installResolverSetup(m, setup, "")).toEqual([`wrote ${file}`, "ran systemctl restart systemd-resolved"]);
    expect(installResolverSetup(m, setup, "")).toEqual([`${file} is up to date`]);
    expect([m.texts, m.ran]).toEqual([{ [file]: setup.files[0]?.text }, ["systemctl restart systemd-resolved"]]);
  });
  it("replaces its own file when the port changes", () => {
    const m = machine({ [file]: planSetup({ method: "delegate" }, { ...AT, port: 53535 }).files[0]?.text ?? "" });
    installResolverSetup(m, setup, "");
    expect(m.texts[file]).toBe(setup.files[0]?.text);
  });
  it("does not overwrite a file that it did not create", () => {
    const m = machine({ [file]: "[Delegate]\nDNS=192.0.2.1\n" });
    expect(() => installResolverSetup(m, setup, "")).toThrow(
      `${file} was not created by mockube and is left unchanged; move it away, or add these lines yourself: [Delegate]; DNS=127.0.0.1:10053; Domains=~cluster.local`,
    );
    expect([m.texts, m.ran]).toEqual([{ [file]: "[Delegate]\nDNS=192.0.2.1\n" }, []]);
  });
  it("removes its file and restarts the resolver", () => {
    const m = machine({ [file]: setup.files[0]?.text ?? "" });
    expect(removeResolverSetup(m, place as ResolverRemoval, "")).toEqual([
      `removed ${file}`,
      "ran systemctl restart systemd-resolved",
    ]);
    expect(m.texts).toEqual({});
  });
  it("stops the link's unit before removing its files", () => {
    const link = planSetup({ method: "link" }, AT).files;
    const m = machine(Object.fromEntries(link.map((entry) => [entry.file, entry.text])));
    const [found] = findInstalled(m, installLocations("cluster.local"));
    const gone = link.map((entry) => `removed ${entry.file}`);
    expect(removeResolverSetup(m, found as ResolverRemoval, "")).toEqual([
      "ran systemctl stop mockube-dns.service",
      ...gone,
      "ran systemctl daemon-reload",
    ]);
    expect(m.texts).toEqual({});
  });
  it("suggests sudo if permission is denied", () => {
    expect(() => installResolverSetup(machine({}, { write: denied }), setup, "mockube dns install --yes")).toThrow(
      `cannot write ${file}: permission denied; run with sudo: sudo mockube dns install --yes`,
    );
    expect(() =>
      removeResolverSetup(machine({}, { remove: denied }), place as ResolverRemoval, "mockube dns remove --yes"),
    ).toThrow(`cannot remove ${file}: permission denied; run with sudo: sudo mockube dns remove --yes`);
  });
  it("reports the written file when a later command fails", () => {
    expect(() =>
      installResolverSetup(
        machine({}, { run: new Error("Unit dnsmasq.service not found.") }),
        planSetup({ method: "dnsmasq" }, AT),
        "",
      ),
    ).toThrow(
      "wrote /etc/dnsmasq.d/mockube.conf, but `systemctl restart dnsmasq` failed: Unit dnsmasq.service not found.",
    );
  });
  it("reports command failures, and runs no commands under another root", () => {
    const here = createResolverMachine("/");
    expect(() => here.run(["sh", "-c", "echo no such unit >&2; exit 5"])).toThrow("no such unit");
    expect(() => here.run(["sh", "-c", "exit 5"])).toThrow("it exited with code 5");
    expect(() => here.run(["mockube-has-no-such-command"])).toThrow("command not found");
    expect(() => createResolverMachine(dir).run(["sh", "-c", "exit 5"])).not.toThrow();
  });
});

describe("mockube dns install, mockube dns remove", () => {
  let cluster: Started;
  let port: string;
  const dns = (...args: string[]): Promise<Ended> => run(["dns", ...args], { env: { HOME: dir } });
  beforeAll(async () => {
    buildOnce();
    cluster = mockube(["up", "--port", "0", "--dns-port", "0", "--nodes", "1"], { env: { HOME: dir } });
    await cluster.shows(/export KUBECONFIG=/);
    port = /DNS +127\.0\.0\.1:(\d+)/.exec(cluster.output())?.[1] ?? "";
  });
  afterAll(async () => {
    cluster.kill("SIGKILL");
    await cluster.ended;
  });

  /** A folder that stands for a machine with this version of systemd. */
  const systemd = (version: number): string => {
    const root = fresh();
    mkdirSync(path.join(root, "usr/lib/systemd"), { recursive: true });
    writeFileSync(path.join(root, `usr/lib/systemd/libsystemd-shared-${version}.so`), "");
    return root;
  };

  it("prints a script, and touches nothing", async () => {
    const root = systemd(258);
    const { code, stdout, stderr } = await dns("install", "--for", "systemd-resolved", "--root", root);
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    expect(stdout).toBe(`# systemd-resolved
mkdir -p /etc/systemd/dns-delegate.d
cat > /etc/systemd/dns-delegate.d/mockube.dns-delegate <<'END'
${MARK}[Delegate]
DNS=127.0.0.1:${port}
Domains=~cluster.local
END
systemctl restart systemd-resolved
`);
    expect(existsSync(path.join(root, "etc"))).toBe(false);
  });
  it("removes the global configuration of older versions", async () => {
    const root = systemd(258);
    const old = path.join(root, FILES.global);
    mkdirSync(path.dirname(old), { recursive: true });
    writeFileSync(old, `${MARK}[Resolve]\nDNS=127.0.0.1:10053\nDomains=~cluster.local\n`);
    expect((await dns("remove", "--root", root)).stdout).toBe(
      `# systemd-resolved\nrm ${FILES.global}\nsystemctl restart systemd-resolved\n`,
    );
    expect((await dns("install", "--yes", "--for", "systemd-resolved", "--root", root)).stdout).toContain(
      `removed ${FILES.global}\n`,
    );
    expect([existsSync(old), existsSync(path.join(root, FILES.delegate))]).toEqual([false, true]);
  });
  it.each(RESOLVERS)("installs and removes the %s configuration with --yes", async (resolver) => {
    const root = fresh();
    const own = { "systemd-resolved": FILES.link, macos: FILES.macos, dnsmasq: FILES.dnsmasq }[resolver];
    const file = path.join(root, own);
    expect(await dns("install", "--yes", "--for", resolver, "--root", root)).toMatchObject({ code: 0, stderr: "" });
    expect(readFileSync(file, "utf8")).toMatch(new RegExp(`^${MARK}[^]*${port}`));
    const printed = await dns("remove", "--root", root);
    expect(printed.stdout).toContain(`rm ${own}\n`);
    expect(existsSync(file)).toBe(true);
    expect(await dns("remove", "--yes", "--root", root)).toMatchObject({ code: 0, stderr: "" });
    expect(existsSync(file)).toBe(false);
    expect(await dns("remove", "--yes", "--root", root)).toMatchObject({
      code: 0,
      stdout: "",
      stderr: "there is nothing to remove\n",
    });
  });
  it.runIf(process.platform === "linux")("detects the installed resolver", async () => {
    const root = fresh();
    mkdirSync(path.join(root, "etc/dnsmasq.d"), { recursive: true });
    expect((await dns("install", "--root", root, "--dns-port", "53")).stdout).toContain(
      "server=/cluster.local/127.0.0.1#53\n",
    );
    expect(await dns("install", "--root", fresh())).toMatchObject({
      code: 1,
      stdout: "",
      stderr: `mockube: found neither systemd-resolved nor dnsmasq: specify the resolver with --for, or configure yours to query 127.0.0.1 port ${port} for cluster.local\n`,
    });
  });
  it("removes the macOS file of another cluster domain, but not those of the user", async () => {
    const root = fresh();
    const folder = path.join(root, "etc/resolver");
    await dns(
      "install",
      "--yes",
      "--root",
      root,
      "--for",
      "macos",
      "--dns-port",
      "53",
      "--cluster-domain",
      "corp.test",
    );
    expect(readdirSync(folder)).toEqual(["corp.test"]);
    writeFileSync(path.join(folder, "office.test"), "nameserver 192.0.2.1\n");
    mkdirSync(path.join(folder, "backup"));
    expect(await dns("remove", "--yes", "--root", root)).toMatchObject({ code: 0, stderr: "" });
    expect(readdirSync(folder).sort()).toEqual(["backup", "office.test"]);
  });
  it("neither overwrites nor removes a user's file", async () => {
    const root = fresh();
    const file = path.join(root, FILES.dnsmasq);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, "server=/cluster.local/192.0.2.1\n");
    for (const yes of [[], ["--yes"]]) {
      const refused = await dns("install", ...yes, "--root", root, "--for", "dnsmasq");
      expect(refused).toMatchObject({ code: 1, stdout: "" });
      expect(refused.stderr).toMatch(/was not created by mockube and is left unchanged; move it away/);
    }
    expect(await dns("remove", "--yes", "--root", root)).toMatchObject({
      code: 0,
      stdout: "",
      stderr:
        "/etc/dnsmasq.d/mockube.conf was not created by mockube and is left unchanged\nthere is nothing to remove\n",
    });
    expect(readFileSync(file, "utf8")).toBe("server=/cluster.local/192.0.2.1\n");
  });
  it("asks for --dns-port if no cluster is running", async () => {
    const { code, stderr } = await dns("install", "--for", "macos", "--state", path.join(dir, "nowhere"));
    expect(code).toBe(1);
    expect(stderr).toMatch(/^mockube: no kubeconfig in .*; or specify its DNS port with --dns-port\n$/);
  });
});
