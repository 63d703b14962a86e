import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import os from "node:os";
import path from "node:path";
import { beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { writeProcessFile } from "../../cluster/state/process-file.js";
import { openStore } from "../../storage/index.js";
import { buildOnce, mockube, run } from "../cli/mockube.js";
import { freePort } from "../support/ports.js";
import { read } from "./files.js";

interface Service {
  readonly build: { readonly context: string; readonly target: string };
  readonly cap_drop?: string[];
  readonly cap_add?: string[];
  readonly security_opt?: string[];
  readonly command: string[];
  readonly ports: string[];
  readonly volumes: string[];
}

const dockerfile = read("Dockerfile");
const compose = parse(read("docker-compose.yml")) as { services: { mockube: Service }; volumes: object };
const { mockube: service } = compose.services;
/** A JSON array of the Dockerfile's: CMD, ENTRYPOINT, HEALTHCHECK CMD. */
const words = (instruction: string): string[] =>
  JSON.parse(new RegExp(`^\\s*${instruction} (\\[.*\\])$`, "m").exec(dockerfile)?.[1] ?? "[]");

beforeAll(() => void buildOnce());

describe("the Compose files for real images and the course", () => {
  const real: Service = parse(read("docker/compose.real-images.yml")).services.mockube;
  const course: Service = parse(read("docker/compose.course.yml")).services.course;
  const stageOf = ({ build }: Service): string =>
    dockerfile.split(/^FROM /m).find((stage) => stage.includes(` AS ${build.target}\n`)) ?? "";

  it("build the repository's Dockerfile", () => {
    expect([real.build.context, course.build.context]).toEqual(["..", ".."]);
  });
  it("publish ports of their own on loopback, under the numbers that links name", () => {
    const ports = [service, real, course].flatMap(({ ports }) => ports);
    expect(new Set(ports).size).toBe(ports.length);
    for (const port of ports) expect(port).toMatch(/^127\.0\.0\.1:(\d+):\1\b/);
    for (const port of real.ports) expect(real.command.join(" ")).toContain(`port=${port.split(":")[1]}`);
    expect(stageOf(course)).toContain(`"--port", "${course.ports[0].split(":")[1]}"`);
  });
  it.each([real, course])("run $build.target as node, with no file or socket of the host", (target) => {
    expect(
      stageOf(target)
        .match(/^USER .*/gm)
        ?.at(-1),
    ).toBe("USER node");
    expect(target).not.toHaveProperty("privileged");
    expect(target.cap_drop).toEqual(["ALL"]);
    for (const volume of target.volumes) expect(volume).toMatch(/^\w+:/);
  });
  it("give privileges only to real images, and only documented ones", () => {
    expect([course.cap_add, course.security_opt]).toEqual([undefined, ["no-new-privileges"]]);
    for (const option of [`cap_add: [${real.cap_add?.join(", ")}]`, ...(real.security_opt ?? [])])
      expect(read("docs/installation.md")).toContain(`| \`${option}\``);
  });
  it("leave the simulated cluster as the default stage", () => {
    expect(dockerfile.trimEnd().split("\n").at(-1)).toBe(`FROM ${service.build.target}`);
  });
});

describe("Docker", () => {
  it("publishes the exposed ports on loopback only", () => {
    expect(service.ports).toEqual([
      "127.0.0.1:6443:6443",
      "127.0.0.1:6480:6480",
      "127.0.0.1:10053:10053/tcp",
      "127.0.0.1:10053:10053/udp",
    ]);
    expect(dockerfile).toContain("EXPOSE 6443 6480 10053/tcp 10053/udp");
  });
  it("uses the image's command in Compose, plus the service name as a SAN and the environment local", () => {
    const alone = JSON.parse(/^CMD (\[.*\])$/m.exec(dockerfile)?.[1] ?? "[]") as string[];
    expect(alone).toEqual(["up", "--host", "0.0.0.0", "--page-host", "0.0.0.0", "--state", "/state"]);
    expect(service.command).toEqual([
      ...alone,
      "--san",
      Object.keys(compose.services)[0],
      "--environment",
      "local",
      "--no-publish-nodeports",
    ]);
  });
  it("copies what npm ci needs, and does not run as root", () => {
    const ignored = read(".dockerignore").split("\n");
    for (const needed of ["package.json", "package-lock.json", "scripts", "cli", "cluster", "tsconfig.json"])
      expect(ignored).not.toContain(needed);
    expect(dockerfile).toMatch(/^USER node$/m);
  });
});

describe("the image's health check", () => {
  const [program, ...check] = words("CMD");

  it("is the one of every cluster in the Compose files", () => {
    expect(program).toBe("mockube");
    expect(words("ENTRYPOINT")).toEqual(["mockube"]);
    expect(service).not.toHaveProperty("healthcheck");
    expect(dockerfile.split(/^FROM /m).find((stage) => stage.includes(" AS real-images\n"))).not.toContain(
      "HEALTHCHECK",
    );
  });

  it.each([
    { flags: "--state state" },
    { flags: "--state state --authorization AlwaysAllow" },
    { flags: "--state state --no-anonymous-auth", hasOtherPort: true },
    { flags: "--name shop --authorization AlwaysAllow", hasOtherPort: true },
    { flags: "--state elsewhere --environment kind-full --no-anonymous-auth", hasOtherPort: true },
    { flags: "--memory" },
    { flags: "--memory --authorization AlwaysAllow" },
  ])("passes only while the cluster runs: $flags", async ({ flags, hasOtherPort }) => {
    const home = mkdtempSync(path.join(os.tmpdir(), "mockube-docker-"));
    const surroundings = { cwd: home, env: { HOME: home, MOCKUBE_STATE: path.join(home, "state") } };
    const cluster = mockube(`up --port 0 --dns-port 0 --no-page ${flags}`.split(" "), surroundings);
    try {
      const [, port] = await cluster.shows(/API +https:\/\/127\.0\.0\.1:(\d+)[\s\S]*kubeconfig/i);
      const checkedPort = hasOtherPort ? String(await freePort()) : port;
      const args = check.map((word) => word.replace("6443", checkedPort));
      expect((await run(args, surroundings)).code).toBe(0);
      cluster.kill("SIGTERM");
      expect((await cluster.ended).code).toBe(0);
      expect((await run(args, surroundings)).code).toBe(1);
    } finally {
      cluster.kill("SIGKILL");
      rmSync(home, { recursive: true, force: true });
    }
  });

  it.each([
    { code: 500, problem: "is not ready" },
    { code: 401, problem: "refuses it while the cluster is starting" },
  ])("fails if the server $problem", async ({ code }) => {
    const home = mkdtempSync(path.join(os.tmpdir(), "mockube-docker-"));
    // A start locks the store and records its process, and adds the address when it is ready.
    const store = openStore({ file: path.join(home, "store.db") });
    writeProcessFile(home);
    const server = createServer((_, response) => response.writeHead(code).end());
    onTestFinished(async () => {
      server.close();
      await store.close();
      rmSync(home, { recursive: true, force: true });
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const env = { HOME: home, MOCKUBE_STATE: home };
    expect((await run(["status"], { env })).stdout).toContain("starting");
    expect(await run([check[0], url], { env })).toMatchObject({ code: 1, stderr: "" });
  });
});
