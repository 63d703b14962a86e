import { readFile } from "node:fs/promises";
import path from "node:path";
import { Child } from "../crash/child.js";
import { buildOnce } from "./build.js";
import { HttpClient } from "./http.js";

/** The paths of the built package. */
export interface BuiltPackage {
  /** cli/main.js */
  readonly cli: string;
  /** cluster/index.js */
  readonly library: string;
}

export function buildPackage(): BuiltPackage {
  const dist = path.join(buildOnce(), "dist");
  return { cli: path.join(dist, "cli/main.js"), library: path.join(dist, "cluster/index.js") };
}

/** A server in its own process, started with the command line. */
export class ServerProcess {
  readonly child: Child;
  constructor(
    { cli }: BuiltPackage,
    readonly state: string,
    flags: readonly string[] = [],
    env?: Readonly<Record<string, string>>,
  ) {
    this.child = new Child(
      cli,
      ["up", "--state", state, "--port", "0", "--dns-port", "0", "--pace", "instant", ...flags],
      env,
    );
  }

  /**
   * The last word of the summary's line that begins with `name`; waits for the line. Rejects if the process ends first.
   */
  async summaryValue(name: string): Promise<string> {
    for (;;) {
      const line = this.child.lines.find((l) => l.trim().startsWith(name));
      if (line) return line.trim().split(/\s+/).at(-1) as string;
      const known = this.child.lines.length;
      await this.child.waitForLines(known + 1);
      if (this.child.lines.length === known)
        throw new Error(`the server ended before it was ready: ${this.child.stderr}`);
    }
  }

  /** Resolves when the cluster is ready. */
  async credentials(): Promise<{ readonly url: string; readonly ca: string; readonly token: string }> {
    await this.summaryValue("export KUBECONFIG=");
    const url = await this.summaryValue("API");
    const text = await readFile(path.join(this.state, "kubeconfig"), "utf8");
    const token = /token: "?([^"\s]+)/.exec(text)?.[1] ?? "";
    const ca = Buffer.from(/certificate-authority-data: "?([^"\s]+)/.exec(text)?.[1] ?? "", "base64").toString();
    return { url, ca, token };
  }

  /** Resolves when the cluster is ready. */
  async ready(): Promise<HttpClient> {
    const credentials = await this.credentials();
    return new HttpClient(credentials.url, credentials);
  }
}
