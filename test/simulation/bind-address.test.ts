import { describe, expect, it, onTestFinished } from "vitest";
import type { Containers } from "../../containers/contract/index.js";
import { VirtualNetwork } from "../../simulation/kernel/network/virtual-network.js";
import { cluster, execute } from "./containers.js";
import { databases } from "./servers/sql/servers.js";

const POD = "10.244.1.2";
const PEER = "10.244.1.9";

/** The clients that a server accepts. */
const LOOPBACK_ONLY = ["port-forward", "localhost"];
const POD_IP_ONLY = ["own IP", "probe", "other pod"];
const EVERYONE = [...LOOPBACK_ONLY, ...POD_IP_ONLY];

async function acceptedClients(network: Pick<Containers, "connect" | "dial">, port: number): Promise<string[]> {
  const clients = {
    "port-forward": () => network.connect(POD, port),
    localhost: () => network.dial("127.0.0.1", port, POD),
    "own IP": () => network.dial(POD, port, POD),
    probe: () => network.connect(POD, port, "10.244.1.1"),
    "other pod": () => network.dial(POD, port, PEER),
  };
  const accepted: string[] = [];
  for (const [name, connect] of Object.entries(clients)) {
    try {
      (await connect()).destroy();
      accepted.push(name);
    } catch (error) {
      expect(error).toMatchObject({ code: "ECONNREFUSED" });
    }
  }
  return accepted;
}

describe("a TCP listener", () => {
  function pod(options = {}) {
    const network = new VirtualNetwork(options);
    return { network, stack: network.createStack(POD, async () => undefined) };
  }

  it.each([
    [undefined, EVERYONE],
    [["127.0.0.1"], LOOPBACK_ONLY],
    [["localhost", "[::1]"], LOOPBACK_ONLY],
    [[POD], POD_IP_ONLY],
    [["localhost", POD], EVERYONE],
    [["127.0.0.1", "::"], EVERYONE],
    [["web-0.web"], EVERYONE],
  ])("bound to %j accepts %j, also next to a placeholder", async (hosts, clients) => {
    const { network, stack } = pod();
    stack.listen(80, () => {}, hosts);
    stack.listen("others", () => {});
    expect(await acceptedClients(network, 80)).toEqual(clients);
  });

  it("refuses a Service's connection if it is bound to loopback", async () => {
    const { network, stack } = pod({ route: () => ({ endpoints: [{ address: POD, port: 80 }] }) });
    stack.listen(80, () => {}, ["127.0.0.1"]);
    await expect(network.dial("10.96.0.7", 80, POD)).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

  it("shares its port with a listener on another address, but not with one on all addresses", async () => {
    const { network, stack } = pod();
    const stop = stack.listen(80, (connection) => connection.end("app"), ["127.0.0.1"]);
    expect(() => stack.listen(80, () => {})).toThrow("in use");
    stack.listen(80, (connection) => connection.end("proxy"), [POD]);
    expect(String(await (await network.connect(POD, 80)).toArray())).toBe("app");
    expect(String(await (await network.dial(POD, 80, PEER)).toArray())).toBe("proxy");
    stop();
    expect(await acceptedClients(network, 80)).toEqual(POD_IP_ONLY);
  });
});

describe("a simulated server", () => {
  async function startScript(image: string, script: string) {
    const { start, containers } = cluster();
    const name = `docker.io/${image.includes("/") ? image : `library/${image}`}`;
    const command = image.includes("http-echo") ? { args: script.split(" ") } : { command: ["sh", "-c", script] };
    const { container, out, error } = start({ image: name, ...command });
    onTestFinished(() => container.kill());
    await container.whenIdle();
    return { container, containers, log: out.text + error.text };
  }
  const nginx = (sites: string) => `echo '${sites}' > /etc/nginx/conf.d/default.conf; nginx -g 'daemon off;'`;
  const apache = (config: string) =>
    `sed -i /^Listen/d conf/httpd.conf; printf '${config}' >> conf/httpd.conf; httpd-foreground`;
  const mongod = (config: string, entrypoint = "", option = "-f") =>
    `printf '${config}' > /m.conf; ${entrypoint} mongod ${option} /m.conf`;

  it.each([
    ["busybox", "httpd -f -p 127.0.0.1:80", 80, LOOPBACK_ONLY],
    ["busybox", `httpd -f -p ${POD}:80`, 80, POD_IP_ONLY],
    ["busybox", "httpd -f -p 80", 80, EVERYONE],
    ["busybox", "nc -lk -s 127.0.0.1 -p 80", 80, LOOPBACK_ONLY],
    ["busybox", "nc -lk -p 80", 80, EVERYONE],
    ["nicolaka/netshoot", "nc -lk localhost 80", 80, LOOPBACK_ONLY],
    ["google-samples/xtrabackup:1.0", "ncat -lk 127.0.0.1 80", 80, LOOPBACK_ONLY],
    ["google-samples/xtrabackup:1.0", "ncat -lk 80", 80, EVERYONE],
    ["nginx", nginx("server { listen 127.0.0.1:81; listen [::1]:81; listen 80; }"), 81, LOOPBACK_ONLY],
    ["nginx", nginx("server { listen localhost; }"), 80, LOOPBACK_ONLY],
    ["nginx", nginx("server { listen 127.0.0.1:80; } server { }"), 80, EVERYONE],
    ["httpd", apache("Listen 127.0.0.1:81\\nListen 80"), 81, LOOPBACK_ONLY],
    ["httpd", apache("Listen 127.0.0.1:81\\nListen 80"), 80, EVERYONE],
    ["hashicorp/http-echo", "-text=a -listen=127.0.0.1:80", 80, LOOPBACK_ONLY],
    ["hashicorp/http-echo", "-text=a -listen=:80", 80, EVERYONE],
    ["redis:7", "redis-server --bind 127.0.0.1 -::1", 6379, LOOPBACK_ONLY],
    ["redis:7", `redis-server --bind ${POD} --cluster-enabled yes`, 16379, POD_IP_ONLY],
    ["redis:7", "redis-server", 6379, EVERYONE],
    ["mongo:7", "mongod", 27017, LOOPBACK_ONLY],
    ["mongo:3.4", "mongod", 27017, EVERYONE],
    ["mongo:7", "mongod --bind_ip localhost,web-0", 27017, EVERYONE],
    ["mongo:7", "docker-entrypoint.sh mongod", 27017, EVERYONE],
    ["mongo:7", "docker-entrypoint.sh --bind_ip=127.0.0.1", 27017, LOOPBACK_ONLY],
    ["mongo:7", mongod("net:\\n  bindIp: 127.0.0.1", "docker-entrypoint.sh", "--config"), 27017, LOOPBACK_ONLY],
    // The image's entry point knows only the long option, and so adds --bind_ip_all.
    ["mongo:7", mongod("net:\\n  bindIp: 127.0.0.1", "docker-entrypoint.sh"), 27017, EVERYONE],
    ["mongo:7", mongod("net:\\n  # bindIp: 127.0.0.1", "docker-entrypoint.sh"), 27017, EVERYONE],
    ["mongo:7", mongod("net:\\n  bindIpAll: true"), 27017, EVERYONE],
    ["mongo:7", mongod("net:\\n  bindIp: 127.0.0.1, 0.0.0.0"), 27017, EVERYONE],
    ["mongo:7", mongod("net: { bindIp: 0.0.0.0 }"), 27017, EVERYONE],
  ])("in %s honours the bind address of: %s (port %i)", async (image, script, port, clients) => {
    const { containers, log } = await startScript(image, script);
    expect(await acceptedClients(containers, port)).toEqual(clients);
    expect(log).not.toContain("not simulated");
  });

  it.each([
    ["--tls-ca-cert-file /pem", EVERYONE],
    ["--tls-auth-clients no --bind 127.0.0.1", LOOPBACK_ONLY],
    ["--tls-auth-clients no --tls-key-file /missing", []],
    ["--tls-auth-clients yes", []],
  ])("opens Redis's TLS port only if it has the files that it needs: %s", async (options, clients) => {
    const script = `touch /pem; redis-server --port 0 --tls-port 6380 --tls-cert-file /pem --tls-key-file /pem ${options}`;
    const { containers } = await startScript("redis:7", script);
    expect(await acceptedClients(containers, 6380)).toEqual(clients);
  });

  it.each([
    ["mongo:7", "mongod", '"Listening on","attr":{"address":"127.0.0.1"}'],
    ["busybox", "nc -lv -s 127.0.0.1 -p 80", "listening on 127.0.0.1:80 ..."],
    ["busybox", "httpd -p 127.0.0.1:80; netstat -tln", "0 127.0.0.1:80            0.0.0.0:*  "],
  ])("in %s prints the bind address of: %s", async (image, script, text) => {
    expect((await startScript(image, script)).log).toContain(text);
  });

  it("initiates a MongoDB replica set of one member that is bound to loopback", async () => {
    const { container } = await startScript("mongo:7", "mongod --replSet rs0");
    const script = "print(rs.initiate().ok); print(rs.conf().members[0].host)";
    expect((await execute(container, ["mongosh", "--quiet", "--eval", script])).out).toBe("1\nlocalhost:27017\n");
  });
});

describe("a SQL server", () => {
  const ownConfig = (text: string) => ({
    before: `echo "${text}" > /tmp/pg.conf`,
    args: ["-c config_file=/tmp/pg.conf"],
  });
  const optionFile = (folder: string) => ({
    before: `mkdir -p /etc/mysql/${folder}; printf '[mysqld]\\nbind-address = 127.0.0.1' > /etc/mysql/${folder}/a.cnf`,
  });

  it.each([
    ["postgres:17", {}, EVERYONE, 'listening on IPv6 address "::", port 5432'],
    ["postgres:17", { args: ["-c listen_addresses=localhost"] }, LOOPBACK_ONLY, 'IPv4 address "127.0.0.1"'],
    ["postgres:17", { args: [`-h ${POD}`] }, POD_IP_ONLY, `listening on IPv4 address "${POD}"`],
    ["postgres:17", { args: ["-c listen_addresses="] }, [], "listening on Unix socket"],
    ["postgres:17", ownConfig("port = 5432"), LOOPBACK_ONLY, 'IPv6 address "::1"'],
    ["postgres:17", ownConfig("include_dir '/usr/share/conf.d'"), EVERYONE, 'IPv4 address "0.0.0.0"'],
    ["mysql:8.4", optionFile("conf.d"), LOOPBACK_ONLY, "port: 3306"],
    // Only the Debian variants of the image read this folder.
    ["mysql:8.4", optionFile("mysql.conf.d"), EVERYONE, "port: 3306"],
    ["mysql:8.4", { args: ["--skip-networking"] }, [], "port: 0"],
    ["mysql:8.4", { args: ["--skip-networking=OFF"] }, EVERYONE, "port: 3306"],
    ["mariadb:11", { args: [`--bind-address=${POD}`] }, POD_IP_ONLY, `Server socket created on IP: '${POD}'.`],
  ])("of %s with %j accepts %j and its local socket", async (image, options, clients, logText) => {
    const { server, containers } = databases();
    const { sql, log } = await server(image, { address: POD, ...options });
    expect(await acceptedClients(containers, image.startsWith("postgres") ? 5432 : 3306)).toEqual(clients);
    expect(await sql("SELECT 1")).toBe("1");
    expect(log()).toContain(logText);
    expect(log()).not.toMatch(/ignored: .*(?:listen_addresses|bind_address|skip_networking|-h)/);
  });

  it("passes MariaDB's health check if it is bound to the pod's IP", async () => {
    const { sh } = await databases().server("mariadb:11", { address: POD, args: [`--bind-address=${POD}`] });
    expect(await sh("healthcheck.sh --connect; echo $?")).toBe("0");
  });
});

describe("a relay", () => {
  it("is told whether a client is local", async () => {
    const network = new VirtualNetwork({});
    const stack = network.createStack(POD, async () => undefined);
    stack.relay(async (_port, isLocal) => (isLocal ? () => {} : undefined));
    expect(await acceptedClients(network, 80)).toEqual(LOOPBACK_ONLY);
  });
});
