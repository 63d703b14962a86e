/**
 * Inserts rows into PostgreSQL until it is killed, and prints the number of each batch that was acknowledged. Arguments:
 * the built library, the state folder, the first number.
 */
import { pathToFileURL } from "node:url";

const [library, state, first] = process.argv.slice(2);

async function main(): Promise<void> {
  const { startCluster }: typeof import("../../cluster/index.js") = await import(pathToFileURL(library).href);
  const cluster = await startCluster({ state, dnsPort: false });
  for (let batch = Number(first); ;) {
    const rows = Array.from({ length: 20 }, () => `(${batch}, '${"x".repeat(1000)}')`);
    const { stdout } = await cluster.exec("pod/db", ["psql", "-U", "postgres", "-c", `INSERT INTO t VALUES ${rows}`]);
    // the server may still be starting
    if (stdout === "INSERT 0 20\n") console.log(batch++);
  }
}
void main();
