/** Runs the built bundle, and looks at the chunks that each process compiles. */
import { execFile } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { scratch } from "../storage/helpers.js";
import { buildOnce } from "../support/build.js";

/** Text that occurs in the bundle only where that part is defined. */
const PARTS = {
  "API server": "function createControlPlane(",
  simulations: "Welcome to nginx!",
  shell: "ShellParser=class",
  diagnosis: "function checkCluster(",
  CEL: "function compileProgram(",
  gRPC: '"grpc.max_receive_message_length"',
};

/** Appends each compiled script to a file that is named after the process. */
const RECORDER = `
  const vm = require("node:vm");
  vm.Script = class extends vm.Script {
    constructor(code, options) {
      super(code, options);
      const line = JSON.stringify({ code, isCached: this.cachedDataRejected === false });
      require("node:fs").appendFileSync(__dirname + "/" + process.pid, line + "\\n");
    }
  };`;

const exec = promisify(execFile);
const partsIn = (code: string) => {
  const unwrapped = code.replaceAll("\\\n", "").replaceAll("\n", "");
  return Object.entries(PARTS).flatMap(([name, text]) => (unwrapped.includes(text) ? [name] : []));
};

describe("the chunks that a command loads", { shuffle: false }, () => {
  let home: string;
  let serverPid: number;

  const scriptsOf = (pid?: number): { code: string; isCached: boolean }[] =>
    fs
      .readFileSync(path.join(home, String(pid)), "utf8")
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  const codeOf = (pid?: number) =>
    scriptsOf(pid)
      .map(({ code }) => code)
      .join("");

  async function mockube(line: string) {
    const env = { PATH: process.env.PATH, HOME: home, NODE_OPTIONS: `--require "${path.join(home, "recorder.cjs")}"` };
    const run = exec(process.execPath, [path.join(buildOnce(), "dist/cli/main.js"), ...line.split(" ")], { env });
    return { stdout: (await run).stdout, code: codeOf(run.child.pid) };
  }

  beforeAll(async () => {
    home = fs.mkdtempSync(path.join(os.tmpdir(), "mockube-chunks-"));
    fs.writeFileSync(path.join(home, "recorder.cjs"), RECORDER);
    serverPid = JSON.parse((await mockube("up --detach --json --port 0 --dns-port 0 --page-port 0")).stdout).pid;
  });
  afterAll(async () => {
    await mockube("down");
    fs.rmSync(home, { recursive: true });
  });

  it("starts a cluster without the parts that only some clusters need", () => {
    const bundle = fs.readFileSync(path.join(buildOnce(), "dist/bundle/mockube.cjs"), "utf8");
    expect(partsIn(bundle)).toEqual(Object.keys(PARTS));
    expect(partsIn(codeOf(serverPid))).toEqual(["API server"]);
  });

  it.each([
    "--help",
    "up --help",
    "__complete up --",
    "status",
    "why node/node-0",
    "check",
    "image list",
    "kind get clusters",
    "up --detach --if-not-running",
  ])("loads no cluster for mockube %s", async (line) => {
    const { code } = await mockube(line);
    expect(partsIn(code)).toEqual([]);
    expect(code.length).toBeLessThan(1_000_000);
  });

  it("takes a late chunk from the code cache, although the server has changed V8's flags", async () => {
    await mockube("check");
    expect(partsIn(codeOf(serverPid))).toContain("diagnosis");
    expect(scriptsOf(serverPid).filter(({ isCached }) => !isCached).length).toBe(0);
  });
});

describe("the bundle's file", () => {
  const LOAD_ALL = `for (const name of loader.chunkNames()) if (!name.endsWith("-main.js")) loader.load().loadChunk(name);`;
  const CHECK = `const cluster = await startCluster(); console.log((await cluster.check()).kind); await cluster.stop();`;

  /** Runs the code with a copy of the bundle, after `edit` has changed the copy. */
  async function runWithCopy(code: string, edit = (text: string) => text) {
    const temporary = scratch();
    onTestFinished(temporary.remove);
    const folder = temporary.path("bundle");
    fs.cpSync(path.join(buildOnce(), "dist/bundle"), folder, { recursive: true });
    const file = path.join(folder, "mockube.cjs");
    fs.writeFileSync(file, edit(fs.readFileSync(file, "utf8")));
    const script = `const loader = require("./load.cjs"); const { startCluster } = loader.load().library(); (async () => { ${code} })()`;
    return (await exec(process.execPath, ["-e", script], { cwd: folder })).stdout.trim();
  }

  it("can load every chunk, even after the file was removed", async () => {
    expect(await runWithCopy(`fs.rmSync("mockube.cjs"); ${LOAD_ALL} ${CHECK}`)).toBe("CheckReport");
  });

  it("refuses to mix chunks if the file is overwritten in place", async () => {
    const overwrite = `fs.writeFileSync("mockube.cjs", " " + fs.readFileSync("mockube.cjs"));`;
    await expect(runWithCopy(`${overwrite} ${LOAD_ALL}`)).rejects.toThrow("was overwritten while mockube was running");
  });

  it("works after its line ends were converted", async () => {
    expect(await runWithCopy(CHECK, (text) => text.replaceAll("\n", "\r\n"))).toBe("CheckReport");
  });

  it("gives stack traces the lines and columns of the file", async () => {
    const code = `
      const { stack } = await startCluster({ nodes: -1 }).catch((error) => error);
      const [, line, column] = /mockube.cjs:(\\d+):(\\d+)/.exec(stack);
      console.log(fs.readFileSync("mockube.cjs", "utf8").split("\\n")[line - 1].slice(column - 1));`;
    expect(await runWithCopy(code)).toMatch(/^new \w*Error/);
  });
});
