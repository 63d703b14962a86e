import { copyFileSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { FileTreeView } from "../../../../simulation/files/view.js";
import { databases } from "./servers.js";

const JOURNAL = "mockube.sqlite-journal";

describe.each([
  ["mysql:8.4", "shop.t", "/var/lib/mysql"],
  ["postgres:17", "t", "/var/lib/postgresql/data"],
])("the journal of %s", (image, table, directory) => {
  const insert = `INSERT INTO ${table} VALUES (1);`;
  const count = `SELECT count(*) FROM ${table}`;

  async function startWithTable() {
    const { server, state } = databases();
    const first = await server(image, { env: { MYSQL_DATABASE: "shop" } });
    await first.sql(`CREATE TABLE ${table} (a INT)`);
    onTestFinished(() => void vi.restoreAllMocks());
    /** Copies the files as they are now. The result starts a server on that copy. */
    const copy = (volume: string) => {
      const folder = join(state, "volumes", volume);
      mkdirSync(folder, { mode: 0o700 });
      for (const entry of readdirSync(first.folder, { withFileTypes: true })) {
        if (entry.isDirectory()) mkdirSync(join(folder, entry.name));
        else if (entry.isFile()) copyFileSync(join(first.folder, entry.name), join(folder, entry.name));
      }
      return () => server(image, { volume });
    };
    return { ...first, copy };
  }

  it("is not looked up or opened again for each statement", async () => {
    const { sql } = await startWithTable();
    const spies = (["kind", "stat", "open"] as const).map((method) => vi.spyOn(FileTreeView.prototype, method));
    for (let i = 0; i < 5; i++) await sql(insert);
    expect(await sql(count)).toBe("5");
    const paths = spies.flatMap(({ mock }) => mock.calls.map(([path]) => path));
    expect(paths.filter((path) => path.includes("mockube.sqlite"))).toEqual([]);
  });

  it("is created again after someone has removed it", async () => {
    const { sql, sh, folder } = await startWithTable();
    expect(await sh(`rm ${directory}/${JOURNAL}`)).toBe("");
    await sql(insert);
    expect(statSync(join(folder, JOURNAL)).size).toBe(0);
    expect(await sql(count)).toBe("1");
  });

  it("undoes an interrupted commit, and no acknowledged one", async () => {
    const { sql, copy } = await startWithTable();
    await sql(insert);
    let startInterrupted: ReturnType<typeof copy> | undefined;
    // The database is flushed after its pages are written, and before the journal is emptied.
    vi.spyOn(FileTreeView.prototype, "flush").mockImplementation((path) => {
      if (path.endsWith("mockube.sqlite")) startInterrupted ??= copy("interrupted");
    });
    await sql(insert);
    const startAcknowledged = copy("acknowledged");
    expect(await (await startInterrupted?.())?.sql(count)).toBe("1");
    expect(await (await startAcknowledged()).sql(count)).toBe("2");
  });
});
