import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { unzipSync } from "fflate";
import { beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { read } from "../repository/files.js";
import { buildOnce } from "../support/build.js";
import { project, release, shell, surroundings, works } from "./packages.js";

interface Step {
  readonly uses?: string;
  readonly run?: string;
}
const { jobs } = parse(read("examples/github-actions/mockube.yml")) as {
  jobs: Record<string, { steps: readonly Step[] }>;
};

const REPOSITORY = "https://git.example.com/shop/mockube";
const MODULE = "git.example.com/shop/mockube/languages/go/v2";
const SHOP = `
apiVersion: apps/v1
kind: Deployment
metadata: { name: shop }
spec:
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec: { containers: [{ name: shop, image: "nginx:1.27" }] }
`;
const IN_PYTHON = `
def test_the_shop_opens(cluster):
    cluster.apply("manifests")
    cluster.wait("deployment/shop", "ready")
`;
const IN_GO = `package shop

import (
	"testing"

	mockube "${MODULE}"
)

func TestTheShopOpens(t *testing.T) {
	cluster := mockube.Fork(t)
	cluster.Apply("manifests")
	cluster.Wait("deployment/shop", "ready")
}
`;

let packages: string;
beforeAll(() => {
  // CI has packed the release already
  packages = process.env.MOCKUBE_TEST_PACKAGES ?? project({});
  if (!process.env.MOCKUBE_TEST_PACKAGES) release(packages, REPOSITORY);
});

/** A user's project, with the release packages in it. */
function shop(files: Readonly<Record<string, string>> = {}): string {
  const folder = project({ "manifests/shop.yaml": SHOP, ...files });
  symlinkSync(packages, path.join(folder, "packages"));
  return folder;
}

/** A virtual environment that uses the system's pytest and pip, because installing its own pip is slow. */
function withPython(folder: string): NodeJS.ProcessEnv {
  const env = surroundings();
  shell("python3 -m venv --without-pip --system-site-packages venv", folder, env);
  const bin = path.join(folder, "venv/bin");
  for (const name of ["pip", "pytest"]) {
    writeFileSync(path.join(bin, name), `#!/bin/sh\nexec "${bin}/python" -m ${name} "$@"\n`);
    chmodSync(path.join(bin, name), 0o755);
  }
  return { ...env, PATH: `${bin}:${env.PATH}` };
}

describe("installing a release outside the repository", () => {
  // .ci/install.mjs covers git URLs, which are slow because npm packs them again
  it("supports npm install and npx mockube up", async () => {
    const folder = shop({ "package.json": "{}" });
    shell("npm install -D ./packages/mockube-*.tgz", folder, surroundings());
    expect(JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8"))).toHaveProperty(
      "devDependencies.mockube",
    );
    const args = [
      "mockube",
      "up",
      "--memory",
      "--no-page",
      "--port",
      "0",
      "--dns-port",
      "0",
      "--kubeconfig",
      "kubeconfig",
    ];
    // its own process group, so that SIGINT reaches every process, as Ctrl-C does
    const child = spawn("npx", args, {
      cwd: folder,
      env: surroundings(),
      detached: true,
      stdio: ["ignore", "pipe", "ignore"],
    });
    const ended = once(child, "exit");
    let output = "";
    for await (const text of child.stdout.setEncoding("utf8")) {
      output += text;
      if (!output.includes("export KUBECONFIG=")) continue;
      expect(shell("kubectl --kubeconfig kubeconfig get nodes -o name", folder, surroundings())).toContain(
        "node/node-0",
      );
      process.kill(-(child.pid as number), "SIGINT");
      break;
    }
    await ended;
    expect(output).toContain("mockube is ready");
  });

  // the machine may have neither Python nor Go: .ci/run says which languages were tried
  const hasPython = works("python3", "-c", "import pip, pytest, venv");
  it.each(Object.keys(jobs).filter((job) => job !== "python" || hasPython))(
    "runs the steps of the GitHub Actions example job %s",
    (job) => {
      const folder = shop(job === "python" ? { "test_shop.py": IN_PYTHON } : {});
      const env = job === "python" ? withPython(folder) : surroundings();
      const output = jobs[job].steps.flatMap(({ run }) => (run ? [shell(run, folder, env)] : []));
      expect(output.at(-1)).toMatch(/deployment.apps\/shop condition met|1 passed/);
    },
  );
  it("pins the version of each action in the GitHub Actions example", () => {
    const uses = Object.values(jobs).flatMap(({ steps }) => steps.flatMap((step) => step.uses ?? []));
    expect(uses.filter((action) => !/^actions\/[\w-]+@v\d+$/.test(action))).toEqual([]);
  });

  if (works("go", "version"))
    // with an empty build cache, Go first compiles its standard library
    it("supports go get and go test", { timeout: 600_000 }, () => {
      const folder = shop({ "shop_test.go": IN_GO, "go.mod": "module example.com/shop\n\ngo 1.27\n" });
      const modules = { GOPROXY: `file://${packages}/go`, GOMODCACHE: path.join(folder, "cache") };
      const env = { ...surroundings(), ...modules, MOCKUBE_COMMAND: path.join(buildOnce(), "bin/mockube") };
      shell(`go get ${MODULE}`, folder, env);
      shell("go test ./...", folder, env);
    });
});

describe("the release", () => {
  let again: string;
  let text: string;
  beforeAll(() => {
    again = project({});
    text = release(again, REPOSITORY);
  });

  it("is reproducible, and has checksums", () => {
    const sums = readFileSync(path.join(packages, "SHA256SUMS"), "utf8");
    expect(readFileSync(path.join(again, "SHA256SUMS"), "utf8")).toBe(sums);
    // macOS has only shasum
    const checker = works("sha256sum", "--version") ? "sha256sum" : "shasum -a 256";
    expect(shell(`${checker} -c SHA256SUMS`, packages, process.env)).toContain(".tgz: OK");
    expect(sums.match(/\S+\.(tgz|whl|zip)$/gm)).toHaveLength(3);
  });
  it("has the NOTICE in every package", () => {
    const output = (command: string): string => shell(command, packages, process.env);
    const noticeInZip = (pattern: string): string => {
      const zip = readFileSync(path.join(packages, output(`find . -name '${pattern}'`).trim()));
      const [notice] = Object.values(unzipSync(zip, { filter: ({ name }) => name.endsWith("/NOTICE") }));
      return new TextDecoder().decode(notice);
    };
    expect(output("tar -xzOf mockube-*.tgz package/NOTICE")).toBe(read("NOTICE"));
    expect(output("git --git-dir mockube.git show HEAD:languages/go/NOTICE")).toBe(read("NOTICE"));
    expect(noticeInZip("*.whl")).toBe(read("NOTICE"));
    expect(noticeInZip("*.zip")).toBe(read("NOTICE"));
  });
  it("keeps the examples' scripts executable", () => {
    const listing = shell("tar -tvzf mockube-*.tgz package/examples/webhook/start.sh", packages, process.env);
    expect(listing).toMatch(/^-rwxr-xr-x/);
  });
  it("has a tag that works as a GitHub action", () => {
    const folder = project({});
    shell(`git clone -q "${packages}/mockube.git" action`, folder, process.env);
    const [install] = parse(readFileSync(path.join(folder, "action/action.yml"), "utf8")).runs.steps;
    const runner = { RUNNER_TEMP: folder, GITHUB_PATH: `${folder}/path`, GITHUB_ACTION_PATH: `${folder}/action` };
    const env = { ...surroundings(), ...runner, START: "false", INSTALL: install.run };
    const script = `bash -eo pipefail -c "$INSTALL" && "$(cat path)/mockube" exec -- echo started`;
    expect(shell(script, folder, env)).toContain("started");
  });
  it("prints the publish command for each package", () => {
    const commands = text.split("\n").filter((line) => line.startsWith("  "));
    expect(commands.map((command) => command.trim().split(" /")[0])).toEqual([
      "npm publish",
      "python3 -m twine upload",
      "git --git-dir",
    ]);
  });
});
