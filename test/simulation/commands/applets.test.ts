import { describe, expect, it } from "vitest";
import { isDue, readCrontab } from "../../../simulation/commands/system/cron/schedule.js";
import { boot } from "../boot.js";
import { cluster, execute, START } from "../containers.js";
import { server } from "./names.js";

const image = (name: string) => `docker.io/library/${name}`;
const run = async (name: string, script: string, uid = 0) => {
  const { container } = cluster().start({ image: image(name), command: ["sleep", "1000"], uid });
  return execute(container, ["sh", "-c", script]);
};

describe("--help", () => {
  it("lists the options that are simulated", async () => {
    expect((await boot().run(["grep", "--help"])).out).toContain("\n  -v, --invert-match\n");
    const { code, out, error } = await boot().run(["head", "--help"]);
    expect([code, error]).toEqual([0, ""]);
    expect(out).toMatch(/^Usage: head \[OPTION\].*\n {2}-n, --lines VALUE\n/s);
  });
});

describe("BusyBox httpd", () => {
  const start = async (script: string) => {
    const { start, get } = cluster();
    const { container, error } = start({ command: ["sh", "-c", script] });
    await container.whenIdle();
    return { get, error, container };
  };
  it("serves the files of a folder, and logs requests with -v", async () => {
    const { get, error } = await start(
      'mkdir -p /www/sub; echo "hi from $(hostname)" > /www/index.html; echo {} > /www/a.json; exec httpd -f -v -p 8080 -h /www',
    );
    expect(await get("/", 8080)).toMatchObject({
      status: 200,
      body: "hi from web-0\n",
      headers: { "content-type": "text/html", connection: "close" },
    });
    expect((await get("/a.json", 8080)).headers["content-type"]).toBeUndefined();
    expect(await get("/sub", 8080)).toMatchObject({ status: 302, headers: { location: "/sub/" } });
    expect(await get("/sub/", 8080)).toMatchObject({
      status: 404,
      body: expect.stringContaining("<H1>404 Not Found</H1>\nThe requested URL was not found\n"),
    });
    expect((await get("/", 8080, { method: "POST", body: "x" })).status).toBe(501);
    expect(await get("/index.html", 8080, { headers: { range: "bytes=3-6" } })).toMatchObject({
      status: 206,
      body: "from",
    });
    expect(error.text.split("\n").map((line) => line.replace(/:\d+: /, ":PORT: "))).toEqual([
      ...[200, 200, 302, 404, 501, 206].map((status) =>
        expect.stringMatching(new RegExp(`^\\[::ffff:.*\\]:PORT: response:${status}$`)),
      ),
      "",
    ]);
  });
  it("daemonizes without -f and runs CGI scripts", async () => {
    const script =
      "mkdir -p /www/cgi-bin; printf '#!/bin/sh\\necho \"Status: 201 Made\"; echo Content-Type: text/plain; echo; echo $REQUEST_METHOD $QUERY_STRING; cat' > /www/cgi-bin/x";
    const { get, container } = await start(`${script}; chmod +x /www/cgi-bin/x; cd /www; httpd; echo $?; sleep 1000`);
    expect(await get("/cgi-bin/x?a=1", 80, { method: "POST", body: "body" })).toMatchObject({
      status: 201,
      headers: { "content-type": "text/plain" },
      body: "POST a=1\nbody",
    });
    expect((await get("/cgi-bin/none")).status).toBe(404);
    expect(await execute(container, ["httpd", "-f"])).toEqual({
      code: 1,
      out: "",
      error: "httpd: bind: Address already in use\n",
    });
    expect(await execute(container, ["httpd", "-h", "/none"])).toMatchObject({
      code: 1,
      error: "httpd: can't change directory to '/none': No such file or directory\n",
    });
  });
});

describe("flock", () => {
  it.each([
    ["runs a command with -c", "flock /tmp/l -c 'echo locked'", "locked\n", 0],
    ["returns the command's exit code", "flock /tmp/l sh -c 'exit 3'", "", 3],
    ["fails with -n if the lock is held", "flock /tmp/l flock -n /tmp/l echo twice", "", 1],
    ["allows two shared locks", "flock -s /tmp/l flock -ns /tmp/l echo both", "both\n", 0],
    [
      "waits for a held lock",
      "mkfifo /tmp/p; flock /tmp/l sh -c 'echo held > /tmp/p; echo one' & read x < /tmp/p; flock /tmp/l echo two; wait",
      "one\ntwo\n",
      0,
    ],
    [
      "releases the lock when its descriptor closes",
      "(flock -n 9 || exit 5; flock -n /tmp/l true || echo taken) 9> /tmp/l; flock -n /tmp/l echo free",
      "taken\nfree\n",
      0,
    ],
    ["unlocks with -u", "exec 9> /tmp/l; flock 9; flock -u 9; flock -n /tmp/l echo open", "open\n", 0],
  ])("%s", async (_name, script, out, code) => {
    expect(await boot().run(["sh", "-c", script])).toEqual({ code, out, error: "" });
  });
});

describe("ncat", () => {
  it("streams a backup to xbstream and reports connection errors", async () => {
    const script = `ncat --listen --keep-open --send-only --max-conns=1 3307 -c "echo copy 2; echo x" & sleep 1
ncat --recv-only 127.0.0.1 3307 | xbstream -x -C /tmp && cat /tmp/copy; echo x | xbstream -x || echo refused; ncat --recv-only 127.0.0.1 9; ncat no-such-host 9`;
    const { start, clock } = cluster(undefined, { ask: server() });
    const { container, out, error } = start({
      image: "gcr.io/google-samples/xtrabackup:1.0",
      command: ["bash", "-c", script],
    });
    await container.whenIdle();
    clock.advance(1000);
    expect(await container.exited).toBe(2);
    expect(out.text).toBe("x\nrefused\n");
    expect(error.text.split("\n")).toEqual([
      "xbstream: backups of real servers are not simulated by mockube",
      "Ncat: Connection refused.",
      'Ncat: Could not resolve hostname "no-such-host": Name or service not known. QUITTING.',
      "",
    ]);
  });
});

describe("user and group commands", () => {
  it.each([
    [
      "creates a user with adduser",
      "alpine",
      "adduser -D node && id -un node && id node && ls -ld /home/node | cut -c1-10 && grep ^node /etc/passwd",
      "node\nuid=1000(node) gid=1000(node) groups=1000(node)\ndrwxr-sr-x\nnode:x:1000:1000:Linux User,,,:/home/node:/bin/sh\n",
    ],
    [
      "creates a system user and group",
      "alpine",
      "addgroup -S you && adduser -S -G you -H you && id you && tail -1 /etc/passwd",
      "uid=100(you) gid=101(you) groups=101(you)\nyou:x:100:101:Linux User,,,:/home/you:/bin/false\n",
    ],
    [
      "changes group membership and deletes a user",
      "busybox",
      "addgroup -g 3000 w; adduser -D -u 2000 bo; adduser bo w; id -G bo; delgroup bo w; id -G bo; deluser bo; id bo; echo $?",
      "2000 3000\n2000\n1\n",
    ],
    [
      "supports Debian's useradd and groupadd",
      "debian",
      "groupadd -g 999 you && useradd -r -u 999 -g you -G users you && useradd -m bo && id you && id -u bo && ls /home",
      "uid=999(you) gid=999(you) groups=999(you),100(users)\n1000\nbo\n",
    ],
    [
      "switches users with su",
      "alpine",
      "adduser -D node; su node -c 'id -un; pwd'; su - node -c 'pwd; echo $HOME'",
      "node\n/\n/home/node\n/home/node\n",
    ],
  ])("%s", async (_name, name, script, out) => {
    expect((await run(name, script)).out).toBe(out);
  });
  it.each([
    ["alpine", "adduser -D node", 1000, "adduser: permission denied (are you root?)\n"],
    ["alpine", "su", 1000, "su: must be suid to work properly\n"],
    ["alpine", "adduser -D root", 0, "adduser: user 'root' in use\n"],
    ["alpine", "addgroup node nothing", 0, "addgroup: unknown user node\n"],
    ["debian", "useradd root", 0, "useradd: user 'root' already exists\n"],
  ])("%s refuses %s", async (name, script, uid, error) => {
    expect(await run(name, script, uid)).toMatchObject({ code: 1, error });
  });
});

describe("crond", () => {
  it("runs jobs on schedule as their users", async () => {
    const { start, clock } = cluster();
    const script = `adduser -D node; echo "* * * * * id -un" > /etc/crontabs/node; echo "10 3 * * * echo at three" | crontab -; exec crond -f -L /dev/stderr`;
    const { container, out, error } = start({ image: image("alpine"), command: ["sh", "-c", script] });
    await container.whenIdle();
    expect([out.text, error.text]).toEqual(["", "crond: crond (busybox 1.37.0) started, log level 8\n"]);
    clock.advance(60_000 - (START % 60_000));
    await container.whenIdle();
    expect(out.text).toBe("node\n");
    for (let i = 0; i < 5; i++) {
      clock.advance(60_000);
      await container.whenIdle();
    }
    expect(out.text.split("\n").sort()).toEqual(["", "at three", "node", "node", "node", "node", "node", "node"]);
    expect(error.text).toMatch(/^crond: USER root pid +\d+ cmd echo at three$/m);
  });
  it("fails in the busybox image, which has no crontabs directory", async () => {
    expect(await run("busybox", "crond -f")).toMatchObject({
      code: 1,
      error: "crond: can't change directory to '/var/spool/cron/crontabs': No such file or directory\n",
    });
  });
  it.each([
    ["*/15 * * * * x", "2026-01-02T03:30:00Z", true],
    ["*/15 * * * * x", "2026-01-02T03:31:00Z", false],
    ["0 3 * * fri x", "2026-01-02T03:00:00Z", true],
    ["0 3 1 * fri x", "2026-01-02T03:00:00Z", true],
    ["0 3 1 * * x", "2026-01-02T03:00:00Z", false],
    ["0 3 * jan-mar 0-4 x", "2026-01-02T03:00:00Z", false],
    ["0 3 * * fri-mon x", "2026-01-04T03:00:00Z", true],
    ["0 0 * * 7 x", "2026-01-04T00:00:00Z", true],
    ["0 0 * * 0-7 x", "2026-01-02T00:00:00Z", true],
    ["0 3 2 * mon x", "2026-01-02T03:00:00Z", true],
    ["0 3 1-31 * mon x", "2026-01-02T03:00:00Z", true],
    ["0 3 0-31 * mon x", "2026-01-02T03:00:00Z", false],
    ["0 3 1 * 0-6 x", "2026-01-02T03:00:00Z", false],
    ["@daily x", "2026-01-02T00:00:00Z", true],
    ["@reboot x", "2026-01-02T00:00:00Z", false],
  ])("evaluates '%s' at %s (due: %s)", (line, time, expected) => {
    const { jobs, invalidFields: wrong } = readCrontab(`# a comment\nMAILTO=me\n${line}\n`);
    expect([jobs.length, wrong]).toEqual([1, []]);
    expect(isDue(jobs[0], Date.parse(time))).toBe(expected);
  });
  it("reports an invalid crontab field", () =>
    expect(readCrontab("x 3 * * * echo\n1 2 3\n")).toMatchObject({
      jobs: [{ command: "echo" }],
      invalidFields: ["x"],
    }));
});

describe("an unsimulated BusyBox applet", () => {
  it("exits with 127 and says that it is not simulated", async () => {
    expect(await run("busybox", "unzip x.zip; echo $?")).toEqual({
      code: 0,
      out: "127\n",
      error: "unzip is not simulated by mockube\n",
    });
  });
});
