import { expect } from "vitest";
import { databases } from "./servers.js";

export type DatabaseServer = Awaited<ReturnType<ReturnType<typeof databases>["server"]>>;

export const REPLICATING_IMAGES = ["mysql:8.4", "mariadb:10.11"];

/** Starts servers that replicate with GTIDs, in the spelling of their image. */
export function topology(image: string, options = {}) {
  const sandbox = databases(options);
  const isMariadb = image.startsWith("mariadb");
  const flags = isMariadb ? ["--log-bin", "--log-slave-updates"] : ["--gtid-mode=ON", "--enforce-gtid-consistency"];
  const status = (server: DatabaseServer) => server.sh("MYSQL_PWD=secret mysql -e 'SHOW REPLICA STATUS\\G'");
  return {
    ...sandbox,
    status,
    /** Starts or restarts the server with an ID. It keeps its volume and its address. */
    member: (id: number, ...args: string[]) =>
      sandbox.server(image, {
        volume: `server-${id}`,
        address: `10.244.1.${id}`,
        env: { MYSQL_DATABASE: "d" },
        args: [`--server-id=${id}`, ...flags, ...args],
      }),
    async follow(replica: DatabaseServer, { address }: DatabaseServer): Promise<void> {
      const change = isMariadb
        ? `MASTER TO MASTER_HOST='${address}', MASTER_USER='root', MASTER_PASSWORD='secret', MASTER_USE_GTID=slave_pos`
        : `REPLICATION SOURCE TO SOURCE_HOST='${address}', SOURCE_USER='root', SOURCE_PASSWORD='secret', SOURCE_AUTO_POSITION=1`;
      expect(await replica.sql(`STOP REPLICA; CHANGE ${change}; START REPLICA`)).toBe("");
    },
    /** Waits until a replica has read its source's whole log, or has stopped. Returns its error, if any. */
    async settle(replica: DatabaseServer, source: DatabaseServer): Promise<string | undefined> {
      const [, end] = (await source.sql(isMariadb ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS")).split("\t");
      let text = "";
      const check = async (): Promise<string> => {
        // A replica needs the clock to advance, both to notice a blocked connection and to retry.
        await Promise.all([replica.container.whenIdle(), source.container.whenIdle()]);
        text = await status(replica);
        await sandbox.clock.advance(text.includes("Running: Connecting") ? 5000 : 1);
        return text;
      };
      await expect.poll(check, { interval: 1 }).toMatch(new RegExp(`Exec_\\w+: ${end}\n|Running: No`));
      if (!text.includes("Running: No")) return undefined;
      return (/Last_SQL_Error: (.+)/.exec(text) ?? /Last_IO_Error: (.+)/.exec(text))?.[1] ?? "stopped without an error";
    },
  };
}
