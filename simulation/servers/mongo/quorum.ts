/** The quorum check before a new configuration takes effect. Source: check_quorum_for_config_change.cpp. */
import type { Process } from "../../kernel/program.js";
import { HostUnreachableError, NameResolutionError } from "../../lib/net/connection.js";
import { describeConnectionError, MongoClient } from "./client.js";
import { type MongoSetConfig, splitHost } from "./config.js";
import { MongoError } from "./errors.js";
import type { MongoServer } from "./server.js";

interface MemberProbeResult {
  readonly host: string;
  /** The ID of the server that responded. */
  readonly id?: string;
  /** Why the member does not count towards the quorum. Absent if the member counts. */
  readonly problem?: string;
}

async function probeMember(
  process: Process,
  server: MongoServer,
  host: string,
  set: string,
): Promise<MemberProbeResult> {
  try {
    const client = await MongoClient.connect(process, ...splitHost(host));
    try {
      const { id, set: remoteSet, key } = await client.runCommand("admin", { replSetTest: 1 });
      if (!server.acceptsKey(key)) return { host, problem: "Authentication failed." };
      if (remoteSet === set) return { host, id: String(id) };
      const problem = `Our set name of ${set} does not match the remote host's set name of ${String(remoteSet ?? "")}`;
      return { host, id: String(id), problem };
    } finally {
      client.close();
    }
  } catch (error) {
    if (!(error instanceof NameResolutionError || error instanceof HostUnreachableError)) throw error;
    return { host, problem: `Error connecting to ${host} :: caused by :: ${describeConnectionError(error)}` };
  }
}

/**
 * Checks that enough members of a new configuration respond: all for the initial configuration, and otherwise a
 * majority, unless the change is forced. Throws MongoError if too few do. Returns the host name under which the
 * configuration lists this server.
 */
export async function checkQuorum(
  server: MongoServer,
  config: MongoSetConfig,
  change: "initial" | "normal" | "forced",
): Promise<string> {
  let probeResults: readonly MemberProbeResult[] = [];
  // The server's own process is blocked, and so counts as idle. Probe from a child process, so that the container
  // counts as busy until the check is done.
  const child = server.process.run({
    args: ["mongod"],
    async program(process) {
      probeResults = await Promise.all(
        config.members.map(({ host }) => probeMember(process, server, host, config._id)),
      );
      return 0;
    },
  });
  await child.exited;

  const ownResult = probeResults.find((answer) => answer.id === server.id);
  if (!ownResult) {
    const configLabel = `{version: ${config.version}, term: ${config.term}} for replica set ${config._id}`;
    throw new MongoError(
      "InvalidReplicaSetConfig",
      `No host described in new configuration with ${configLabel} maps to this node`,
    );
  }

  if (change === "forced") return ownResult.host;
  const isInitial = change === "initial";
  const command = isInitial ? "replSetInitiate" : "replSetReconfig";
  const failed = probeResults.filter(({ problem }) => problem);
  const failureList = failed.map(({ host, problem }) => `${host} failed with ${problem}`).join(", ");
  if (isInitial && failed.length > 0)
    throw new MongoError(
      "NodeNotFound",
      `${command} quorum check failed because not all proposed set members responded affirmatively: ${failureList}`,
    );
  const responders = probeResults.filter(({ problem }) => !problem).map(({ host }) => host);
  const majority = Math.floor(probeResults.length / 2) + 1;
  if (responders.length < majority)
    throw new MongoError(
      "NodeNotFound",
      `${command} quorum check failed because not enough voting nodes responded; required ${majority} but only the following ${responders.length} voting nodes responded: ${responders.join(", ")}; the following nodes did not respond affirmatively: ${failureList}`,
    );
  return ownResult.host;
}
