import { describe, expect, it } from "vitest";
import type { Mount } from "../../containers/contract/index.js";
import { cluster, execute } from "./containers.js";

const NOT_SIMULATED = "not simulated by mockube";
const named = (image: string): string => (image.includes("/") ? image : `docker.io/library/${image}`);
const mounted = (path: string, name: string, content: string): Mount[] => [
  { path, source: { kind: "files", files: () => [{ path: name, content, mode: 0o755 }] } },
];

/** Runs a line as `kubectl exec` does, next to the image's own program if that is a server. */
async function run(image: string, line: string) {
  const isServer = /^(?:redis|mongo)/.test(image);
  const { container } = cluster().start({ image: named(image), ...(isServer ? {} : { command: ["sleep", "1000"] }) });
  await container.whenIdle();
  const { code, out, error } = await execute(container, ["sh", "-c", line]);
  container.kill();
  return { code, text: out + error };
}

describe("under kubectl exec", () => {
  it.each([
    ["postgres:17", "pg_dump shop"],
    ["postgres:17", "/usr/lib/postgresql/17/bin/pg_dump shop"],
    ["mysql:8", "timeout 5 mysqldump shop"],
    ["mongo:7", "mongodump"],
    ["mongo:7", "numactl --hardware"],
    ["debian", "taskset -p 1"],
    ["postgres:17", "pg_basebackup -D /tmp/copy"],
    ["redis:7", "redis-sentinel /etc/sentinel.conf"],
    ["nginx", "openssl version"],
    ["nicolaka/netshoot", "ss -tln"],
    ["zookeeper", "zkCli.sh ls /"],
    ["cassandra", "nodetool status"],
    ["python:3.13", "env python app.py"],
    ["debian", "apt-get install -y ruby"],
    ["alpine", "apk add ruby 2> /dev/null; ruby -v"],
    ["nginx", "nginx -T"],
    ["nginx", "curl -s telnet://localhost:80"],
    ["httpd", "httpd -k restart"],
    ["busybox", "df -i"],
    ["debian", "stat -c %C /"],
    ["debian", "nproc --threads"],
    ["debian", "awk 'BEGIN { print asorti(a) }'"],
    ["redis:7", "redis-cli ZRANK a b WITHSCORE"],
    ["busybox", "route add default gw 10.0.0.1"],
    ["redis:7", "redis-cli XADD events '*' a 1"],
    ["redis:7", "echo 'MEMORY USAGE a' | redis-cli"],
    ["redis:7", "redis-cli CLIENT KILL ID 1"],
    ["redis:7", "redis-cli --bigkeys"],
    ["mongo:7", "mongosh --eval 'show users'"],
    ["mongo:7", "mongosh --eval 'sh.status()'"],
    ["mongo:7", "mongosh --eval 'db.a.find({}, { _id: 0 })'"],
  ])("%s: %s fails, and says that it is not simulated", async (image, line) => {
    const { code, text } = await run(image, line);
    expect(text).toContain(NOT_SIMULATED);
    expect(code).not.toBe(0);
  });

  it.each([
    ["mongo:7", "mongosh --eval 'db.stats()'"],
    ["mongo:7", "mongosh --eval 'db.serverStatus()'"],
  ])("%s: %s says that its result is incomplete", async (image, line) => {
    expect(await run(image, line)).toEqual({ code: 0, text: expect.stringContaining(NOT_SIMULATED) });
  });

  it.each([
    ["teatime", "invalid date 'teatime'"],
    ["01020304", "Operation not permitted"],
  ])("date %s fails with %s", async (operand, message) => {
    expect(await run("debian", `date ${operand}`)).toEqual({ code: 1, text: expect.stringContaining(message) });
  });

  it("nginx has the process title of the real one", async () => {
    const { container } = cluster().start({ image: named("nginx:alpine") });
    await container.whenIdle();
    const { out } = await execute(container, [
      "sh",
      "-c",
      "cat /proc/1/cmdline; echo; pgrep -f '^nginx: master'; pidof nginx",
    ]);
    container.kill();
    expect(out).toBe("nginx: master process nginx -g daemon off;\n1\n1\n");
  });

  it.each([
    ["nginx", "ss"],
    ["postgres:17", "pg_dmup"],
    ["python:3.13-slim", "curl localhost"],
  ])("%s: %s is not found, as in the real image", async (image, line) => {
    expect(await run(image, line)).toEqual({ code: 127, text: expect.stringContaining("not found") });
  });

  it.each([
    ["debian", "stdbuf -oL ionice -c 3 taskset -c 0 echo 'a b' -n", /^a b -n\n$/],
    ["postgres:17", "gosu postgres sh -c 'echo $(id -un) $HOME'", /^postgres \/var\/lib\/postgresql\n$/],
    ["postgres:16-alpine", "/bin/bash -c 'echo $((1 + 1))'", /^2\n$/],
    ["alpine", "apk add bash ca-certificates && /bin/bash -c 'echo ok'", /^ok\n/],
    ["example.com/helper:2-alpine", "[ a == a ] && echo same", /^same\n$/],
    ["example.com/helper:2", "[ a == a ] && echo same", /^same\n$/],
    [
      "debian",
      "getent ahostsv4 10.0.0.1",
      /^10.0.0.1 {8}STREAM 10.0.0.1\n10.0.0.1 {8}DGRAM {2}\n10.0.0.1 {8}RAW {4}\n$/,
    ],
    ["mongo:7", "mongosh --eval 'db.createCollection(\"a\"); db.getCollectionNames()'", /'a'/],
    ["mongo:7", "mongosh --apiVersion 1 --eval 1", /not simulated by mockube, and ignored: --apiVersion/],
  ])("%s: %s succeeds", async (image, line, text) => {
    expect(await run(image, line)).toEqual({ code: 0, text: expect.stringMatching(text) });
  });
});

describe("a container's command", () => {
  it.each([
    ["mongo:7", ["numactl", "--interleave=all", "mongod"], "mongosh --quiet --eval db.hello().ok"],
    ["redis:7", ["sh", "-c", "exec gosu redis redis-server"], "redis-cli INCR a"],
    ["docker.io/bitnami/redis", ["tini", "--", "redis-server", "--dir", "/tmp"], "redis-cli INCR a"],
  ])("runs and stops the server of %s through %j", async (image, command, client) => {
    const { container } = cluster().start({ image: named(image), command });
    await container.whenIdle();
    expect((await execute(container, client.split(" "))).out).toBe("1\n");
    container.signal("TERM");
    expect(await container.exited).toBe(0);
  });

  it.each([
    ["repeat the program name", ["curl", "-sS", "localhost:1"]],
    ["are only options", ["-sS", "localhost:1"]],
  ])("runs curl in alpine/curl with args that %s", async (_name, args) => {
    expect(await cluster().start({ image: "docker.io/alpine/curl:8.5.0", args }).container.exited).toBe(7);
  });

  it.each(["alpine", "busybox"])("fails in %s if its interpreter is missing", async (image) => {
    const mounts = mounted("/s", "run.sh", "#!/bin/bash\nruby app.rb\n");
    const { container, error } = cluster().start({ image: named(image), command: ["/s/run.sh"], mounts });
    expect([await container.exited, error.text]).toEqual([255, "exec /s/run.sh: no such file or directory\n"]);
  });

  it("cannot be /bin/bash in alpine", () => {
    expect(() => cluster().start({ image: named("alpine"), command: ["/bin/bash"] })).toThrow("No such file");
  });

  it("finds nvidia-smi in a script", async () => {
    const gpus = [{ uuid: "GPU-1", model: "Tesla T4", memoryMiB: 15_360 }];
    const { container, out } = cluster().start({
      image: named("ubuntu"),
      command: ["bash", "-c", "nvidia-smi -L; true"],
      gpus,
    });
    await container.whenIdle();
    expect(out.text).toBe("GPU 0: Tesla T4 (UUID: GPU-1)\n");
  });

  it.each([
    ["nginx", [], mounted("/etc/nginx/conf.d", "a.conf", "server { listen 80; sendfile on; gzip on; }"), "gzip"],
    ["redis:7", ["--port", "7000", "--io-threads", "2"], [], "io-threads"],
    ["mongo:7", ["--bind_ip_all", "--notablescan"], [], "--notablescan"],
  ])("%s names the settings that it ignores", async (image, args, mounts, names) => {
    const { container, error } = cluster().start({ image: named(image), args, mounts });
    await container.whenIdle();
    expect(error.text).toContain(`${NOT_SIMULATED}, and ignored: ${names}\n`);
    container.kill();
  });
});
