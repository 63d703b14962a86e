import { describe, expect, it } from "vitest";
import { findMappingProblems } from "../../../../cluster/options/mappings.js";
import { isUsersCommand, planCommand } from "../../../../runtimes/local/launcher/command.js";
import type { RunImage } from "../../../../runtimes/local/messages.js";

describe("the command line of a mapped image", () => {
  it.each([
    { runs: "mapping" },
    { args: ["--port", "1"], runs: "mapping --port 1" },
    { args: ["/conf/store.conf"], runs: "mapping /conf/store.conf" },
    { args: ["--dir=/var/store"], runs: "mapping --dir=/var/store" },
    { args: ["install"], runs: "mapping install" },
    { args: ["store", "-v"], runs: "mapping -v" },
    { args: ["sh", "-c", "x"], runs: "machine sh -c x" },
    { args: ["store-cli", "ping"], startsWithProgram: true, runs: "machine store-cli ping" },
    { command: ["/usr/local/bin/store", "-a"], args: ["-b"], runs: "mapping -a -b" },
    { command: ["/manager"], args: ["-b"], runs: "mapping -b" },
    { command: ["/bin/bash", "-c"], args: ["x"], runs: "machine bash -c x" },
    { command: ["/usr/bin/store-cli", "ping"], runs: "machine store-cli ping" },
    { command: ["/conf/store"], runs: "volume /conf/store" },
    { command: ["./conf/start.sh", "a"], runs: "volume /conf/start.sh a" },
  ])("turns $command and $args into $runs", ({ command = [], args = [], startsWithProgram = false, runs }) => {
    const image = { workingDir: "/", startsWithProgram } as RunImage;
    const plan = planCommand("/opt/store", {
      command,
      args,
      image,
      mounts: [{ path: "/conf", kind: "files", files: [] }],
    });
    expect([plan.source, ...("program" in plan ? [plan.program] : []), ...plan.args].join(" ")).toBe(runs);
  });
});

describe("who chose the command of a mapped container", () => {
  function isUsers(mapped: string, args: readonly string[], image: Partial<RunImage> = {}): boolean {
    const container = {
      command: [],
      args,
      env: { EVAL: "--no-warnings -e", SCRIPT: "/conf/job.js" },
      image: { workingDir: "/", ...image } as RunImage,
      mounts: [{ path: "/conf", kind: "files" as const, files: [] }],
    };
    const usersCommand = `/opt/${mapped}`.split(" ");
    const checks = { namesProgram: ([word]: readonly string[]) => word === "rm", namesOtherScript: () => false };
    return isUsersCommand(planCommand(usersCommand[0], container), usersCommand, container, checks);
  }

  it.each([
    ["store", "-e -c /conf/store.conf"],
    ["node", "--watch server.js -p 80 /conf/settings.json"],
    ["node", "--env-file=/conf/env server.js"],
    ["node server.js", "-e production"],
    ["node -e code", "/conf/settings.json"],
    ["python3", "-m gunicorn -c /conf/settings.py"],
    ["java", "-Dsettings=/conf/a -jar app.jar /conf/b"],
    ["go run ./cmd", "/conf/settings.yaml"],
    ["dotnet run", "--config /conf/settings.json"],
  ])("is the user for %s with %s", (mapped, args) => {
    expect(isUsers(mapped, args.split(" "))).toBe(true);
  });

  it.each([
    ["entry", "rm a"],
    ["entry", "entry rm a"],
    ["node", "node -e code"],
    ["node --no-warnings", "-r ./setup.js --input-type module --eval=code"],
    ["node", "--import=/conf/job.js server.js"],
    ["node", "conf/job.js"],
    ["node -e", "code"],
    ["python3.12", "-W ignore -uc code"],
    ["uv run python", "/conf/job.py"],
    ["perl", "-lne code"],
    ["php", "-r code"],
    ["bash", "-o pipefail -ec code"],
    ["deno", "run -A /conf/job.ts"],
    ["dotnet", "/conf/job.dll"],
    ["java", "-cp lib:/conf Job"],
  ])("is the manifest for %s with %s", (mapped, args) => {
    expect(isUsers(mapped, args.split(" "))).toBe(false);
  });

  it("is the manifest for code on standard input or in a mounted working directory", () => {
    expect(isUsers("node", [], { hasStdin: true })).toBe(false);
    expect(isUsers("node", ["job.js"], { workingDir: "/conf" })).toBe(false);
  });

  it.each(["exec node server.js", `set -eu\n# Start\nMODE=dev node $OPTIONS server.js -p "\${PORT:-80}" 2>&1\n`])(
    "is the user for the script %j",
    (text) => expect(isUsers("node", ["sh", "-ec", text])).toBe(true),
  );

  it.each([
    "",
    "node 'server.js",
    "node -e 'code'",
    "node $EVAL code",
    'node "$SCRIPT"',
    'node "$@"',
    "/conf/node server.js",
    "PATH=/conf node server.js",
    "rm a; node server.js",
    "node server.js && rm a",
    "node server.js | tee a",
    "node server.js >a",
    "node <<END\ncode\nEND",
    'node server.js "$(rm a)"',
    "A=`rm a` node server.js",
  ])("is the manifest for the script %j", (text) => {
    expect(isUsers("node", ["sh", "-c", text])).toBe(false);
  });

  it("is the manifest if a script passes a program to the user's, unless the user's command does so too", () => {
    expect(isUsers("entry", ["sh", "-c", "exec entry rm a"])).toBe(false);
    expect(isUsers("entry rm a", ["sh", "-c", "exec entry rm a"])).toBe(true);
    expect(isUsers("env", ["sh", "-c", "env rm a"])).toBe(false);
  });

  it("is the manifest if a script gives the user's wrapper another command", () => {
    expect(isUsers("env A=1 node", ["sh", "-c", "env rm a"])).toBe(false);
    expect(isUsers("env A=1 node", ["sh", "-c", "env A=1 node server.js"])).toBe(true);
  });
});

describe("the run option", () => {
  const valid = { image: "store", command: ["store"] };

  it.each([
    { run: valid, text: "run must be a list" },
    { run: [{ command: ["store"] }], text: "run[0] must have an image and a command" },
    { run: [{ image: "store" }], text: "image store needs a command" },
    { run: [{ image: "bitnami/redis" }], text: "image bitnami/redis needs a command" },
    { run: [{ image: "redis", network: "host" }], text: "the server uses the pod's network" },
    { run: [{ image: "postgres:17", cwdAccess: "write" }], text: "cwdAccess applies only to a mapping with a command" },
    { run: [{ ...valid, command: "store -v" }], text: "run[0].command must be a list of strings" },
    { run: [{ ...valid, image: "Not valid" }], text: "run[0].image must be an image's name" },
    { run: [{ ...valid, netwrok: "pod" }], text: 'Did you mean "network"?' },
    { run: [{ ...valid, ports: { 80: "http" } }], text: "run[0].ports must be a map of ports" },
    { run: [{ ...valid, network: "pod", mounts: false }], text: "mounts cannot be false" },
    { run: [{ ...valid, cwdAccess: true }], text: "run[0].cwdAccess must be" },
    { run: [valid, valid], text: "run[1]: image store is mapped twice" },
  ])("is refused with $text", ({ run, text }) => {
    expect(findMappingProblems(run)).toMatchObject([{ text: expect.stringContaining(text) }]);
  });
});
