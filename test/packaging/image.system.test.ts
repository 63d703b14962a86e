import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { ROOT, read } from "../repository/files.js";
import { buildOnce } from "../support/build.js";
import { project } from "./packages.js";

/** The instructions of the Dockerfile's default stage, in order. */
const [, , stage] = read("Dockerfile")
  .replace(/\\\n\s*/g, "")
  .replace(/^#.*/gm, "")
  .split(/^FROM .*$/m);
const instructions = stage
  .trim()
  .split("\n")
  .map((line) => line.split(/ (.*)/s) as [string, string]);
const argumentsOf = (name: string): string => instructions.find(([word]) => word === name)?.[1] ?? "";

/** Some builds of Node, such as conda-forge's, bring their own libraries. Those go where the loader looks by default. */
const libraryPathInImage = (library: string): string =>
  /^(\/usr)?\/lib/.test(library) ? library : path.join("/usr/lib", path.basename(library));

/** The programs of this machine that the base image has, too, and the libraries they need. */
function baseImage(): string {
  const root = project({
    "etc/passwd": "root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n",
    "etc/group": "root:x:0:\nnode:x:1000:\n",
  });
  chmodSync(root, 0o755);
  for (const folder of ["tmp", "home/node", "usr/local/bin"]) mkdirSync(path.join(root, folder), { recursive: true });
  for (const to of ["/bin/sh", "/bin/ln", "/usr/bin/install", "/usr/bin/env", "/usr/local/bin/node"]) {
    const from = to.endsWith("/node") ? process.execPath : to;
    const libraries = execFileSync("ldd", [from], { encoding: "utf8" }).match(/\/\S+(?= \()/g) ?? [];
    // the C library has more parts than these programs need
    const parts = libraries
      .filter((file) => file.endsWith("/libc.so.6"))
      .map((file) => path.join(path.dirname(file), "librt.so.1"));
    const copies = [...libraries, ...parts].map((library) => [libraryPathInImage(library), library]);
    for (const [place, file] of [[to, from], ...copies])
      if (!existsSync(path.join(root, place))) cpSync(realpathSync(file), path.join(root, place));
  }
  return root;
}

/** What the first stage leaves in /app: the build, and the packages that `npm prune --omit=dev` keeps. */
function copyBuilt(from: string, to: string): void {
  const { packages } = JSON.parse(read("package-lock.json")) as { packages: Record<string, { dev?: boolean }> };
  const kept = Object.keys(packages).filter((name) => name && !packages[name].dev && existsSync(path.join(ROOT, name)));
  const sources = {
    "/app/package.json": ["package.json"],
    "/app/LICENSE": ["LICENSE"],
    "/app/NOTICE": ["NOTICE"],
    "/app/node_modules": kept,
    "/app/dist": ["dist"],
    "/app/labs/lessons": ["labs/lessons"],
  }[from];
  if (!sources) throw new Error(`the first stage has no ${from}`);
  for (const source of sources) {
    const at = source === "dist" ? path.join(buildOnce(), "dist") : path.join(ROOT, source);
    // COPY into a folder keeps a file's name
    cpSync(at, path.join(to, source === "package.json" ? source : path.relative(path.relative("/app", from), source)), {
      recursive: true,
    });
  }
}

// chroot needs root, and the image is built from the programs of a Linux host
if (process.platform === "linux" && process.getuid?.() === 0)
  describe("the Docker image, rebuilt in a chroot", () => {
    it("is made by the steps of the Dockerfile, starts as the user node, and answers its health check", async () => {
      const root = baseImage();
      const env = {
        PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        HOME: "/home/node",
        ...Object.fromEntries(
          argumentsOf("ENV")
            .split(" ")
            .map((variable) => variable.split("=")),
        ),
      };
      for (const [instruction, words] of instructions) {
        if (instruction === "COPY") {
          const [, from, to] = /^--from=build (\S+) (\S+)$/.exec(words) ?? [];
          copyBuilt(from, path.join(root, argumentsOf("WORKDIR"), to));
        }
        if (instruction === "RUN") execFileSync("chroot", [root, "/bin/sh", "-c", words], { env });
      }
      expect(statSync(path.join(root, argumentsOf("VOLUME"))).uid).toBe(1000);
      expect(argumentsOf("USER")).toBe("node");

      const enter = ["--userspec=1000:1000", root];
      expect(
        execFileSync("chroot", [...enter, "/usr/bin/env", "mockube", "lab", "list"], { env, encoding: "utf8" }),
      ).toContain("first-pod");
      // the image's command, but on any free port, and on a second loopback address in place of the container's
      const command = [...JSON.parse(argumentsOf("ENTRYPOINT")), ...JSON.parse(argumentsOf("CMD"))].map((word) =>
        word === "0.0.0.0" ? "127.0.0.2" : word,
      );
      const child = spawn("chroot", [...enter, "/usr/bin/env", ...command, "--port", "0", "--dns-port", "0"], {
        env,
        stdio: ["ignore", "pipe", "pipe"],
      });
      const ended = once(child, "exit");
      let [reported, complaints] = ["", ""];
      child.stderr.setEncoding("utf8").on("data", (text) => {
        complaints += text;
      });
      for await (const text of child.stdout.setEncoding("utf8")) {
        reported += text;
        if (reported.includes("export KUBECONFIG=")) break;
      }
      if (!reported.includes("export KUBECONFIG="))
        throw new Error(`it ended with ${await ended}: ${reported}${complaints}`);
      const port = /API +https:\/\/127\.0\.0\.2:(\d+)/.exec(reported)?.[1];
      const [node, ...args] = JSON.parse(/ CMD (\[.*\])$/.exec(argumentsOf("HEALTHCHECK"))?.[1] ?? "[]").map(
        (word: string) => word.replace("6443", String(port)).replace("127.0.0.1", "127.0.0.2"),
      );
      expect(spawnSync("chroot", [...enter, "/usr/bin/env", node, ...args], { env }).status).toBe(0);
      expect(readFileSync(path.join(root, "state/kubeconfig"), "utf8")).toContain(`:${port}`);
      // commands in the container need no --state
      expect(
        execFileSync("chroot", [...enter, "/usr/bin/env", "mockube", "status"], { env, encoding: "utf8" }),
      ).toContain(`:${port}`);
      expect(statSync(path.join(root, "shared")).uid).toBe(1000);
      const [, page, token] = /(http:\/\/127\.0\.0\.2:\d+)\/#(\S+)/.exec(reported) ?? [];
      const nodes = async (authorization: string): Promise<number> =>
        (await fetch(`${page}/api/v1/nodes`, { headers: { authorization } })).status;
      expect([await nodes(""), await nodes(`Bearer ${token}`)]).toEqual([401, 200]);
      child.kill("SIGTERM");
      expect(await ended).toEqual([0, null]);
    });
  });
