import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { onTestFinished } from "vitest";
import { stringify } from "yaml";
import { mockube } from "../../cli/mockube.js";
import { claim, deployment, type Manifest } from "../../diagnosis/support.js";

type Files = Record<string, string | Buffer | object | undefined>;

export const named = (object: Manifest, name: string, metadata: object = {}) => ({
  ...object,
  metadata: { name, ...metadata },
});

export const withClaim = (claimName: string) => [
  named(claim(), claimName),
  deployment(
    { image: "nginx:1.27", volumeMounts: [{ name: "data", mountPath: "/data" }] },
    { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] },
  ),
];

export const CHART_FILE = { apiVersion: "v2", name: "shop", version: "1.0.0" };

export const chart = (objects: Files[string], folder = "chart"): Files => ({
  [`${folder}/Chart.yaml`]: CHART_FILE,
  [`${folder}/templates/all.yaml`]: objects,
});

/** A list becomes a file with several documents. */
const contentOf = (value: string | Buffer | object): string | Buffer =>
  typeof value === "string" || Buffer.isBuffer(value)
    ? value
    : [value]
        .flat()
        .map((item) => stringify(item, { aliasDuplicateObjects: false, lineWidth: 0 }))
        .join("---\n");

/** A user's project, with a home folder and a folder for temporary files beside it. */
export function createProject(files: Files = {}) {
  const parent = realpathSync(mkdtempSync(path.join(tmpdir(), "check-")));
  onTestFinished(() => rmSync(parent, { recursive: true, force: true }));
  const [folder, home, temporary] = ["project", "user", "tmp"].map((name) => path.join(parent, name));
  for (const each of [folder, home, temporary]) mkdirSync(each);
  const env = {
    HOME: home,
    USERPROFILE: home,
    TMPDIR: temporary,
    GITHUB_ACTIONS: undefined,
    GITHUB_STEP_SUMMARY: undefined,
  };

  function write(changes: Files): void {
    for (const [name, value] of Object.entries(changes)) {
      const file = path.join(folder, name);
      mkdirSync(path.dirname(file), { recursive: true });
      if (value === undefined) rmSync(file);
      else writeFileSync(file, contentOf(value));
    }
  }
  const git = (...args: string[]) =>
    execFileSync("git", ["-c", "user.name=Test", "-c", "user.email=test@example.com", ...args], {
      cwd: folder,
      env: { ...process.env, ...env },
      encoding: "utf8",
      stdio: "pipe",
    });
  const start = (args: string, options: { env?: NodeJS.ProcessEnv; input?: string } = {}) =>
    mockube(["check", ...args.split(" ")], { ...options, cwd: folder, env: { ...env, ...options.env } });

  write(files);
  return {
    folder,
    home,
    temporary,
    write,
    git,
    start,
    check: (...args: Parameters<typeof start>) => start(...args).ended,
    /** Commits the files, and then changes the working tree. */
    commitAndChange(changes: Files) {
      git("init");
      git("add", "--all");
      git("commit", "--message", "Old");
      write(changes);
      return this;
    },
  };
}
