import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { cluster, execute } from "../../containers.js";

const PASSWORDS = { MYSQL_ROOT_PASSWORD: "secret", POSTGRES_PASSWORD: "secret" };

/** A script that removes from a data directory what mockube 1.11.0 did not record. */
export const MAKE_DIRECTORY_1_11 = `sed -i -E 's/,"(enforcesSettings|plugin)":[^,}]*//g' \${PGDATA:-/var/lib/mysql}/mockube.json`;

export interface ServerOptions {
  /** The name of its volume. */
  readonly volume?: string;
  readonly address?: string;
  readonly path?: string;
  readonly uid?: number;
  readonly env?: Readonly<Record<string, string>>;
  readonly args?: readonly string[];
  /** A script that runs before the entry point. */
  readonly before?: string;
}

/** Starts database containers with volumes on disk. The nth one has the address 10.244.1.n. */
export function databases(options = {}) {
  const state = mkdtempSync(join(tmpdir(), "sql-"));
  const { clock, start, containers } = cluster(state, options);
  onTestFinished(() => rmSync(state, { recursive: true }));
  let count = 0;
  async function server(image: string, { volume, path, env, args = [], before = ":", ...rest }: ServerOptions = {}) {
    const isPostgres = image.startsWith("postgres");
    count++;
    const address = rest.address ?? `10.244.1.${count}`;
    const [product] = image.split(/[:@]/);
    const folder = join(state, "volumes", volume ?? `own-${count}`);
    const { container, out, error } = start({
      image: `docker.io/library/${image}`,
      address,
      uid: rest.uid,
      env: { ...PASSWORDS, ...env },
      command: [
        "sh",
        "-c",
        `${before}\nexec docker-entrypoint.sh ${isPostgres ? "postgres" : `${product}d`} ${args.join(" ")}`,
      ],
      mounts: [
        {
          path: path ?? (isPostgres ? "/var/lib/postgresql/data" : "/var/lib/mysql"),
          source: { kind: "folder", folder },
        },
      ],
    });
    const stop = (): Promise<number> => {
      container.kill();
      return container.exited;
    };
    onTestFinished(async () => void (await stop()));
    await container.whenIdle();
    const run = async (...command: readonly string[]): Promise<string> => {
      const { out, error } = await execute(container, command);
      return (out + error).trimEnd();
    };
    const client = isPostgres
      ? ["psql", "-U", "postgres", "-qtAc"]
      : ["env", "MYSQL_PWD=secret", product, "-uroot", "-Ne"];
    return {
      ...{ container, address, folder, stop },
      log: () => out.text + error.text,
      sh: (script: string) => run("bash", "-c", script),
      sql: (text: string) => run(...client, text),
    };
  }
  return { clock, server, start, containers, state };
}
