import { cluster, execute, START } from "../../test/simulation/containers.js";
import { DEFINE_DUMP, DUMP, readResults, type StepResult } from "./session.js";

/** Pipes the steps into the shell of a new simulated server. If the shell exits early, the last results are missing. */
export async function runSimulated(
  image: string,
  steps: readonly string[],
  isReplicaSet = false,
): Promise<StepResult[]> {
  const args = isReplicaSet ? ["--replSet", "rs0", "--bind_ip", "127.0.0.1"] : ["mongod"];
  const { container } = cluster().start({ image: `docker.io/library/${image}`, args });
  await container.whenIdle();
  if (isReplicaSet) await execute(container, ["mongosh", "--eval", "rs.initiate()"]);
  const lines = [`${DEFINE_DUMP}; undefined`, ...steps.flatMap((step) => [step, DUMP])];
  const { out } = await execute(container, ["sh", "-c", `printf '%s\\n' "$@" | mongosh --quiet 2>&1`, "sh", ...lines]);
  container.kill();
  return readResults(out, START);
}
