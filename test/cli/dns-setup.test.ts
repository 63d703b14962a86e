import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type MachineFiles, resolverOf, wayOf } from "../../cli/dns/detect.js";
import { install, machineAt, oursAmong, type ResolverMachine, remove } from "../../cli/dns/install.js";
import {
  installScript,
  placesOf,
  RESOLVERS,
  type ResolverName,
  type ResolverRemoval,
  setupOf,
  type WayName,
} from "../../cli/dns/plan.js";
import { buildOnce, type Ended, mockube, run, type Started } from "./mockube.js";

const AT = { address: "127.0.0.1", port: 10053, domain: "cluster.local" };
const MARK = '# mockube: made by "mockube dns install", taken away by "mockube dns remove"\n';
const FILES: Readonly<Record<WayName, string>> = {
  delegate: "/etc/systemd/dns-delegate.d/mockube.dns-delegate",
  link: "/etc/systemd/system/mockube-dns.service",
  global: "/etc/systemd/resolved.conf.d/mockube.conf",
  macos: "/etc/resolver/cluster.local",
  dnsmasq: "/etc/dnsmasq.d/mockube.conf",
  networkmanager: "/etc/NetworkManager/dnsmasq.d/mockube.conf",
};
/** Those that are installed. */
const INSTALLED = ["delegate", "link", "macos", "dnsmasq", "networkmanager"] as const;
/** The files of a machine that does not exist. */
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
/** A folder that stands for a machine. */
const fresh = (): string => {
  const root = path.join(dir, `root-${count++}`);
  mkdirSync(root);
  return root;
};
beforeAll(() => {
  dir = mkdtempSync(path.join(os.tmpdir(), "mockube-dns-"));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

describe("dns install: what a resolver is told", () => {
  it.each<[WayName, string, string[]]>([
    ["delegate", "[Delegate]\nDNS=127.0.0.1:10053\nDomains=~cluster.local\n", ["systemctl restart systemd-resolved"]],
    ["macos", "nameserver 127.0.0.1\nport 10053\n", ["dscacheutil -flushcache", "killall -HUP mDNSResponder"]],
    ["dnsmasq", "server=/cluster.local/127.0.0.1#10053\n", ["systemctl restart dnsmasq"]],
    ["networkmanager", "server=/cluster.local/127.0.0.1#10053\n", ["nmcli general reload dns-full"]],
  ])("%s", (way, text, commands) => {
    const setup = setupOf({ way }, AT);
    expect(setup.files).toEqual([{ file: FILES[way], text: MARK + text }]);
    expect(setup.commands.map((c) => c.join(" "))).toEqual(commands);
  });
  it("a link of its own, at each start of systemd-resolved", () => {
    const { files, commands } = setupOf({ way: "link" }, { ...AT, address: "::1" });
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
  it("an IPv6 address, as each has it", () => {
    const texts = (["delegate", "macos", "dnsmasq"] as const).map((way) =>
      setupOf({ way }, { ...AT, address: "::1" }).files[0]?.text.replace(MARK, ""),
    );
    expect(texts).toEqual([
      "[Delegate]\nDNS=[::1]:10053\nDomains=~cluster.local\n",
      "nameserver ::1\nport 10053\n",
      "server=/cluster.local/::1#10053\n",
    ]);
  });
  it.each<[string, Record<string, string>, ResolverName | undefined]>([
    ["darwin", { "/etc/dnsmasq.conf": "" }, "macos"],
    ["linux", { "/run/systemd/resolve/stub-resolv.conf": "", "/etc/dnsmasq.conf": "" }, "systemd-resolved"],
    ["linux", { "/etc/dnsmasq.d/README": "" }, "dnsmasq"],
    ["linux", { "/etc/NetworkManager/conf.d/dns.conf": "[main]\ndns=dnsmasq\n" }, "dnsmasq"],
    ["linux", { "/etc/resolv.conf": "" }, undefined],
  ])("found on %s with %j: %s", (platform, there, resolver) => {
    expect(resolverOf(platform, filesOf(there))).toBe(resolver);
  });
  const UNREAD = {
    fault:
      "dnsmasq has no configuration folder: add the line conf-dir=/etc/dnsmasq.d/,*.conf to /etc/dnsmasq.conf, and run this again",
  };
  it.each<[ResolverName, Record<string, string>, object]>([
    ["systemd-resolved", { "/usr/lib/systemd/libsystemd-shared-258.1-1.so": "" }, { way: "delegate" }],
    ["systemd-resolved", { "/usr/lib/x86_64-linux-gnu/systemd/libsystemd-shared-260.so": "" }, { way: "delegate" }],
    ["systemd-resolved", { "/usr/lib64/systemd/libsystemd-shared-257.so": "" }, { way: "link" }],
    ["systemd-resolved", {}, { way: "link" }],
    ["dnsmasq", {}, { way: "dnsmasq", folder: "/etc/dnsmasq.d" }],
    [
      "dnsmasq",
      { "/etc/dnsmasq.conf": "port=53\nconf-dir=/etc/dns.d/,*.conf\n" },
      { way: "dnsmasq", folder: "/etc/dns.d" },
    ],
    [
      "dnsmasq",
      { "/etc/dnsmasq.conf": "conf-dir=/etc/dnsmasq.d,.rpmnew,.rpmsave\n" },
      { way: "dnsmasq", folder: "/etc/dnsmasq.d" },
    ],
    [
      "dnsmasq",
      { "/etc/dnsmasq.conf": "", "/etc/default/dnsmasq": "CONFIG_DIR=/etc/dnsmasq.d,.dpkg-dist\n" },
      { way: "dnsmasq", folder: "/etc/dnsmasq.d" },
    ],
    ["dnsmasq", { "/etc/dnsmasq.conf": "#conf-dir=/etc/dnsmasq.d\n" }, UNREAD],
    ["dnsmasq", { "/etc/dnsmasq.conf": "conf-dir=/etc/dnsmasq.d,*.dns\n" }, UNREAD],
    [
      "dnsmasq",
      { "/etc/NetworkManager/NetworkManager.conf": "[main]\ndns = dnsmasq\n", "/etc/dnsmasq.conf": "" },
      { way: "networkmanager" },
    ],
  ])("%s with %j: %j", (resolver, there, way) => {
    expect(wayOf(resolver, filesOf(there))).toEqual(way);
  });
  it.each(INSTALLED)("%s: the script that is printed writes what --yes writes", (way) => {
    const [byScript, byHand] = [fresh(), fresh()];
    const setup = setupOf({ way }, AT);
    const script = installScript({
      ...setup,
      files: setup.files.map(({ file, text }) => ({ file: byScript + file, text })),
      commands: [],
    });
    execFileSync("sh", ["-eu"], { input: script });
    install(machineAt(byHand), setup, "");
    for (const { file } of setup.files)
      expect(readFileSync(byScript + file, "utf8")).toBe(readFileSync(byHand + file, "utf8"));
  });
});

describe("dns install --yes: the machine", () => {
  const setup = setupOf({ way: "delegate" }, AT);
  const file = FILES.delegate;
  const [place] = oursAmong({ read: () => MARK } as unknown as ResolverMachine, placesOf("cluster.local"));
  /** A machine that notes what is done to it. */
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

  it("writes, restarts, and a second time has nothing to do", () => {
    const m = machine();
    expect(install(m, setup, "")).toEqual([`wrote ${file}`, "ran systemctl restart systemd-resolved"]);
    expect(install(m, setup, "")).toEqual([`${file} is up to date`]);
    expect([m.texts, m.ran]).toEqual([{ [file]: setup.files[0]?.text }, ["systemctl restart systemd-resolved"]]);
  });
  it("replaces its own file of another port", () => {
    const m = machine({ [file]: setupOf({ way: "delegate" }, { ...AT, port: 53535 }).files[0]?.text ?? "" });
    install(m, setup, "");
    expect(m.texts[file]).toBe(setup.files[0]?.text);
  });
  it("leaves a file alone that is not its own", () => {
    const m = machine({ [file]: "[Delegate]\nDNS=192.0.2.1\n" });
    expect(() => install(m, setup, "")).toThrow(
      `${file} was not created by mockube and is left unchanged; move it away, or add these lines yourself: [Delegate]; DNS=127.0.0.1:10053; Domains=~cluster.local`,
    );
    expect([m.texts, m.ran]).toEqual([{ [file]: "[Delegate]\nDNS=192.0.2.1\n" }, []]);
  });
  it("removes and restarts", () => {
    const m = machine({ [file]: setup.files[0]?.text ?? "" });
    expect(remove(m, place as ResolverRemoval, "")).toEqual([
      `removed ${file}`,
      "ran systemctl restart systemd-resolved",
    ]);
    expect(m.texts).toEqual({});
  });
  it("stops the service of the link before its files go", () => {
    const link = setupOf({ way: "link" }, AT).files;
    const m = machine(Object.fromEntries(link.map((one) => [one.file, one.text])));
    const [found] = oursAmong(m, placesOf("cluster.local"));
    const gone = link.map((one) => `removed ${one.file}`);
    expect(remove(m, found as ResolverRemoval, "")).toEqual([
      "ran systemctl stop mockube-dns.service",
      ...gone,
      "ran systemctl daemon-reload",
    ]);
    expect(m.texts).toEqual({});
  });
  it("says how it may, where it may not", () => {
    expect(() => install(machine({}, { write: denied }), setup, "mockube dns install --yes")).toThrow(
      `cannot write ${file}: permission denied; run with sudo: sudo mockube dns install --yes`,
    );
    expect(() => remove(machine({}, { remove: denied }), place as ResolverRemoval, "mockube dns remove --yes")).toThrow(
      `cannot remove ${file}: permission denied; run with sudo: sudo mockube dns remove --yes`,
    );
  });
  it("says what is done when a command fails", () => {
    expect(() =>
      install(machine({}, { run: new Error("Unit dnsmasq.service not found.") }), setupOf({ way: "dnsmasq" }, AT), ""),
    ).toThrow(
      "wrote /etc/dnsmasq.d/mockube.conf, but `systemctl restart dnsmasq` failed: Unit dnsmasq.service not found.",
    );
  });
  it("runs commands on the machine itself, and none below another root", () => {
    const here = machineAt("/");
    expect(() => here.run(["sh", "-c", "echo no such unit >&2; exit 5"])).toThrow("no such unit");
    expect(() => here.run(["sh", "-c", "exit 5"])).toThrow("it exited with code 5");
    expect(() => here.run(["mockube-has-no-such-command"])).toThrow("command not found");
    expect(() => machineAt(dir).run(["sh", "-c", "exit 5"])).not.toThrow();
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
  it("takes away what older versions wrote, which sent every name here", async () => {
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
  it.each(RESOLVERS)("--yes for %s: there, for the port of the running cluster, and gone again", async (resolver) => {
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
  it.runIf(process.platform === "linux")("takes the resolver that is there", async () => {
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
  it("leaves what others wrote", async () => {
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
  it("without a cluster asks for the port", async () => {
    const { code, stderr } = await dns("install", "--for", "macos", "--state", path.join(dir, "nowhere"));
    expect(code).toBe(1);
    expect(stderr).toMatch(/^mockube: no kubeconfig in .*; or specify its DNS port with --dns-port\n$/);
  });
});
