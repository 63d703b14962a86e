import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { toReference } from "../../../../api/machinery/image-reference.js";
import type { RunningContainer } from "../../../../containers/contract/index.js";
import { cluster, execute, type Started, typed } from "../../containers.js";
import { startTimeOf } from "../../start-time.js";

const state = mkdtempSync(join(tmpdir(), "redis-cluster-"));
afterAll(() => rmSync(state, { recursive: true }));

const CONFIG = "cluster-enabled yes\ncluster-config-file /data/nodes.conf\ncluster-node-timeout 5000\nappendonly yes\n";

interface Node extends Started {
  readonly address: string;
}

/** Pods of a StatefulSet: each has its own volume, and a new address each time. */
function pods(name: string, config = CONFIG) {
  const sandbox = cluster(state);
  let last = 1;
  const folderOf = (ordinal: number): string => join(state, "volumes", `${name}-${ordinal}`);
  const start = async (ordinal: number): Promise<Node> => {
    const address = `10.244.1.${++last}`;
    const volume = { path: "/data", source: { kind: "folder", folder: folderOf(ordinal) } } as const;
    const settings = {
      path: "/conf",
      source: { kind: "files", files: () => [{ path: "redis.conf", content: config, mode: 0o644 }] },
    } as const;
    const args = ["redis-server", "/conf/redis.conf"];
    const started = sandbox.start({ image: "docker.io/library/redis:7.2", address, args, mounts: [volume, settings] });
    await started.container.whenIdle();
    return { ...started, address };
  };
  /** Lets time pass, in steps in which the nodes can answer each other. */
  const pass = async (ms: number, nodes: readonly Started[]): Promise<void> => {
    for (let i = 0; i < ms; i += 500) {
      sandbox.clock.advance(500);
      for (const { container } of nodes) await container.whenIdle();
    }
  };
  /** Runs a command while time passes. */
  const run = async ({ container }: { readonly container: RunningContainer }, line: string): Promise<string> => {
    let isOver = false;
    const work = execute(container, ["sh", "-c", line]).finally(() => (isOver = true));
    while (!isOver) {
      await new Promise((resolve) => setImmediate(resolve));
      if (!isOver) sandbox.clock.advance(10);
    }
    const { out, error } = await work;
    return (out + error).trimEnd().replaceAll("\r", "");
  };
  const cli = (node: Node, line: string): Promise<string> => run(node, `redis-cli ${line}`);
  /** A cluster of so many nodes. */
  const create = async (
    count: number,
    replicas = 0,
  ): Promise<{ readonly nodes: readonly Node[]; readonly out: string }> => {
    const nodes = await Promise.all(Array.from({ length: count }, (_, i) => start(i)));
    const places = nodes.map(({ address }) => `${address}:6379`).join(" ");
    return {
      nodes,
      out: await cli(nodes[0], `--cluster create --cluster-replicas ${replicas} --cluster-yes ${places}`),
    };
  };
  return { start, cli, run, pass, create, folderOf };
}

const end = (nodes: readonly Started[]): void => {
  for (const { container } of nodes) container.kill();
};

describe("redis: a cluster", () => {
  it("is made by redis-cli, with a replica for each master", async () => {
    const { cli, create } = pods("six");
    const { nodes, out } = await create(6, 1);
    const ids = await Promise.all(nodes.map((node) => cli(node, "cluster myid")));
    const shown = ids.reduce((text, id, i) => text.replaceAll(id, `<${i}>`), out);
    const check = shown.slice(shown.indexOf(">>> Performing Cluster Check"));
    expect(
      shown.slice(0, shown.indexOf(">>> Performing Cluster Check")),
    ).toBe(`>>> Performing hash slots allocation on 6 nodes...
Master[0] -> Slots 0 - 5460
Master[1] -> Slots 5461 - 10922
Master[2] -> Slots 10923 - 16383
Adding replica 10.244.1.6:6379 to 10.244.1.2:6379
Adding replica 10.244.1.7:6379 to 10.244.1.3:6379
Adding replica 10.244.1.5:6379 to 10.244.1.4:6379
M: <0> 10.244.1.2:6379
   slots:[0-5460] (5461 slots) master
M: <1> 10.244.1.3:6379
   slots:[5461-10922] (5462 slots) master
M: <2> 10.244.1.4:6379
   slots:[10923-16383] (5461 slots) master
S: <3> 10.244.1.5:6379
   replicates <2>
S: <4> 10.244.1.6:6379
   replicates <0>
S: <5> 10.244.1.7:6379
   replicates <1>
>>> Nodes configuration updated
>>> Assign a different config epoch to each node
>>> Sending CLUSTER MEET messages to join the cluster
Waiting for the cluster to join

`);
    expect(check).toContain(
      "M: <0> 10.244.1.2:6379\n   slots:[0-5460] (5461 slots) master\n   1 additional replica(s)\n",
    );
    expect(check).toContain("S: <5> 10.244.1.7:6379\n   slots: (0 slots) slave\n   replicates <1>\n");
    expect(check).toMatch(
      /\[OK\] All nodes agree about slots configuration\.\n>>> Check for open slots\.\.\.\n>>> Check slots coverage\.\.\.\n\[OK\] All 16384 slots covered\.$/,
    );
    expect(await cli(nodes[4], "cluster info")).toMatch(
      /^cluster_state:ok\ncluster_slots_assigned:16384\ncluster_slots_ok:16384\ncluster_slots_pfail:0\ncluster_slots_fail:0\ncluster_known_nodes:6\ncluster_size:3\n/,
    );
    expect(await cli(nodes[0], "cluster nodes")).toMatch(
      new RegExp(
        `^${ids[0]} 10.244.1.2:6379@16379 myself,master - 0 0 1 connected 0-5460\n${ids[1]} 10.244.1.3:6379@16379 master - 0 \\d+ 2 connected 5461-10922\n`,
      ),
    );
    expect(await cli(nodes[0], "cluster slots")).toMatch(
      new RegExp(`^0\n5460\n10.244.1.2\n6379\n${ids[0]}\n\n10.244.1.6\n6379\n${ids[4]}\n\n5461\n`),
    );
    expect(await cli(nodes[0], "cluster shards")).toMatch(
      new RegExp(
        `^slots\n0\n5460\nnodes\nid\n${ids[0]}\nport\n6379\nip\n10.244.1.2\nendpoint\n10.244.1.2\nrole\nmaster\n`,
      ),
    );
    expect(
      await cli(nodes[0], `--cluster create ${nodes.map(({ address }) => `${address}:6379`).join(" ")} --cluster-yes`),
    ).toContain("10.244.1.2:6379 is not empty.");
    end(nodes);
  });

  it("redirects clients to the node that owns a key's slot", async () => {
    const { cli, create, run, pass } = pods("keys");
    const { nodes } = await create(6, 1);
    const [first, , third, , follower] = nodes;
    expect(await cli(first, "set foo 1")).toBe("MOVED 12182 10.244.1.4:6379");
    expect(await cli(first, "-c set foo 1")).toBe("OK");
    expect(await cli(third, "get foo")).toBe("1");
    expect(await typed(first.container, ["redis-cli", "-c"], ["get foo", "quit"])).toBe(
      '127.0.0.1:6379> get foo\n-> Redirected to slot [12182] located at 10.244.1.4:6379\n"1"\n10.244.1.4:6379> quit\n',
    );
    expect(await cli(first, "mset foo 1 hello 2")).toBe("CROSSSLOT Keys in request don't hash to the same slot");
    expect(await cli(first, "mset a{hello} 1 b{hello} 2")).toBe("OK");
    expect(await cli(first, "select 1")).toBe("ERR SELECT is not allowed in cluster mode");
    expect(await cli(first, "replicaof no one")).toBe("ERR REPLICAOF not allowed in cluster mode.");
    await pass(2000, nodes);
    expect(await cli(follower, "get a{hello}")).toBe("MOVED 866 10.244.1.2:6379");
    expect(await run(follower, "printf 'readonly\\nget a{hello}\\nset a{hello} 2\\n' | redis-cli")).toBe(
      "OK\n1\nMOVED 866 10.244.1.2:6379",
    );
    expect(await cli(first, "--cluster info 10.244.1.2:6379")).toMatch(
      /^10\.244\.1\.2:6379 \(.{8}\.\.\.\) -> 2 keys \| 5461 slots \| 1 slaves\.\n[\s\S]*\[OK\] 3 keys in 3 masters\.\n0\.00 keys per slot/,
    );
    end(nodes);
  });

  it("goes down without a master, and recovers when it returns at a new address", async () => {
    const { start, cli, create, pass } = pods("back");
    const { nodes } = await create(3);
    const [first, second, third] = nodes;
    const id = await cli(third, "cluster myid");
    expect(await cli(third, "set foo 1")).toBe("OK");
    third.container.kill();
    await pass(4000, [first, second]);
    expect(await cli(first, "cluster info")).toContain("cluster_state:ok");
    await pass(2000, [first, second]);
    expect(await cli(first, "cluster info")).toMatch(/^cluster_state:fail\n[\s\S]*cluster_slots_fail:5461\n/);
    expect(await cli(first, "cluster nodes")).toMatch(new RegExp(`${id} 10.244.1.4:6379@16379 master,fail - `));
    expect(await cli(first, "get hello")).toBe("CLUSTERDOWN The cluster is down");
    const back = await start(2);
    await pass(500, [first, second, back]);
    expect(await cli(back, "cluster myid")).toBe(id);
    expect(await cli(first, "cluster nodes")).toMatch(new RegExp(`${id} 10.244.1.5:6379@16379 master - `));
    expect(await cli(first, "cluster info")).toContain("cluster_state:ok");
    expect(await cli(first, "-c get foo")).toBe("1");
    expect(first.out.text).toContain(` * Address updated for node ${id} (), now 10.244.1.5:6379\n`);
    end([first, second, back]);
  });

  it("promotes a replica, and the old master rejoins as its replica", async () => {
    const { start, cli, create, pass } = pods("replaced");
    const { nodes } = await create(6, 1);
    const [first, second, third, , follower] = nodes;
    await cli(first, "set hello 1");
    await pass(1500, nodes);
    first.container.kill();
    const left = nodes.slice(1);
    await pass(8000, left);
    expect(follower.out.text).toMatch(
      /Start of election delayed for \d+ milliseconds \(rank #0, offset \d+\)\.\n[\s\S]*Failover election won: I'm the new master\.\n/,
    );
    expect(await cli(second, "cluster info")).toContain("cluster_state:ok");
    expect(await cli(third, "-c get hello")).toBe("1");
    expect(await cli(third, "-c set hello 2")).toBe("OK");
    const back = await start(0);
    await pass(2000, [...left, back]);
    expect(await cli(back, "role")).toMatch(new RegExp(`^slave\n${follower.address}\n6379\nconnected\n`));
    expect(await cli(back, "dbsize")).toBe("1");
    expect(await cli(back, "cluster failover")).toBe("OK");
    await pass(1000, [...left, back]);
    expect(await cli(second, "get hello")).toBe(`MOVED 866 ${back.address}:6379`);
    end([...left, back]);
  });

  it("adds a node and reshards slots with their keys", async () => {
    const { start, cli, create } = pods("moved");
    const { nodes } = await create(3);
    const [first] = nodes;
    await cli(first, "mset a{k596} 1 b{k596} 2");
    const fourth = await start(3);
    const place = `${first.address}:6379`;
    const id = await cli(fourth, "cluster myid");
    expect(await cli(first, `--cluster add-node ${fourth.address}:6379 ${place}`)).toMatch(
      />>> Send CLUSTER MEET to node 10\.244\.1\.5:6379 to make it join the cluster\.\n\[OK\] New node added correctly\.$/,
    );
    const from = await cli(first, "cluster myid");
    const out = await cli(
      first,
      `--cluster reshard ${place} --cluster-from ${from} --cluster-to ${id} --cluster-slots 20 --cluster-yes`,
    );
    expect(out).toContain(`    Moving slot 19 from ${from}\n`);
    expect(out).toContain(`Moving slot 0 from ${place} to ${fourth.address}:6379: ..\nMoving slot 1 from`);
    expect(await cli(first, "get a{k596}")).toBe(`MOVED 0 ${fourth.address}:6379`);
    expect(await cli(fourth, "mget a{k596} b{k596}")).toBe("1\n2");
    expect(await cli(first, "dbsize")).toBe("0");
    expect(await cli(first, `--cluster del-node ${place} ${id}`)).toContain(
      `[ERR] Node ${fourth.address}:6379 is not empty! Reshard data away and try again.`,
    );
    expect(await cli(first, `--cluster check ${place}`)).toMatch(/\[OK\] All 16384 slots covered\.$/);
    end([...nodes, fourth]);
  });

  it("assigns extra replicas, and plans a rebalance", async () => {
    const { create, cli } = pods("rebalance");
    const { nodes, out } = await create(7, 1);
    expect(out.replace(/10\.244\.1\.|:6379/g, "").match(/^Adding .*/gm)).toEqual([
      "Adding replica 6 to 2",
      "Adding replica 7 to 3",
      "Adding replica 8 to 4",
      "Adding extra replicas...",
      "Adding replica 5 to 2",
    ]);
    const rebalance = `--cluster rebalance ${nodes[0].address}:6379 --cluster-simulate`;
    expect(await cli(nodes[0], rebalance)).toContain("All nodes are within the 2.00% threshold.");
    expect(await cli(nodes[0], `${rebalance} --cluster-threshold 0`)).toContain(
      "Total weight = 3.00\nMoving 1 slots from 10.244.1.3:6379 to 10.244.1.2:6379\n#",
    );
  });

  it("starts cluster nodes eagerly", () => {
    const natureOf = (...args: readonly string[]): string =>
      startTimeOf(cluster().containers.classifyCommand(toReference("docker.io/library/redis:7"), undefined, args));
    expect([natureOf("redis-server", "--cluster-enabled", "yes"), natureOf("redis-server")]).toEqual(["acts", "waits"]);
  });

  it("needs no minimum of masters with -1 replicas", async () => {
    const { nodes, out } = await pods("few").create(2, -1);
    expect(out).toContain("Master[1] -> Slots 8192 - 16383");
    end(nodes);
  });

  it("reports invalid commands and configurations", async () => {
    const { start, cli, run, folderOf } = pods("wrong");
    const nodes: Node[] = await Promise.all([start(0), start(1)]);
    const places = nodes.map(({ address }) => `${address}:6379`).join(" ");
    expect(await cli(nodes[0], "cluster nodes")).toMatch(/^[\da-f]{40} :6379@16379 myself,master - 0 0 0 connected$/);
    expect(await cli(nodes[0], "get a")).toBe("CLUSTERDOWN Hash slot not served");
    expect(await cli(nodes[0], `--cluster create ${places} --cluster-replicas 1`)).toBe(
      "*** ERROR: Invalid configuration for cluster creation.\n*** Redis Cluster requires at least 3 master nodes.\n*** This is not possible with 2 nodes and 1 replicas per node.\n*** At least 6 nodes are required.",
    );
    for (const [word, replicas] of Object.entries({ abc: 0, "1x": 1, "1.5": 1 })) {
      expect(await cli(nodes[0], `--cluster create ${places} --cluster-replicas ${word}`)).toContain(
        `with 2 nodes and ${replicas} replicas per node`,
      );
    }
    expect(await cli(nodes[0], "--cluster create redis-0")).toBe("Invalid address format: redis-0");
    expect(await cli(nodes[0], "--cluster create 10.244.1.99:6379")).toContain(
      "Could not connect to Redis at 10.244.1.99:6379: ",
    );
    expect(await cli(nodes[0], "--cluster nonsense a")).toBe("Unknown --cluster subcommand");
    expect(await cli(nodes[0], "--cluster fix a:1")).toBe("redis-cli: --cluster fix is not simulated by mockube");
    const errors = [
      "addslots 16384",
      "addslots 1 1",
      "setslot 1 node x",
      "replicate x",
      "meet redis-1 6379",
      "nonsense",
      "myid x",
      "addslotsrange 5 1",
    ];
    const found: string[] = [];
    for (const line of errors) found.push(await cli(nodes[0], `cluster ${line}`));
    expect(found).toEqual([
      "ERR Invalid or out of range slot",
      "ERR Slot 1 specified multiple times",
      "ERR Unknown node x",
      "ERR Unknown node x",
      "ERR Invalid node address specified: redis-1:6379",
      "ERR CLUSTER nonsense is not simulated by mockube, or does not exist",
      "ERR wrong number of arguments for 'cluster|myid' command",
      "ERR start slot number 5 is greater than end slot number 1",
    ]);
    for (const text of ["GET / HTTP/1.1", "{}", '{"epoch":1,"nodes":[{"id":"x","host":"","slots":[[0,1e9]]}]}'])
      await run(nodes[0], `echo '${text}' | nc ${nodes[1].address} 16379`);
    expect(await cli(nodes[1], "cluster info")).toContain("cluster_known_nodes:1\n");
    expect(await cli(nodes[0], "cluster meet 10.244.1.4 6379")).toBe("OK");
    nodes.push(await start(2));
    expect(await cli(nodes[0], "cluster meet 10.244.1.4 6379")).toBe("OK");
    expect(await cli(nodes[2], "cluster info")).toContain("cluster_known_nodes:2\n");
    end(nodes);
    writeFileSync(join(folderOf(0), "nodes.conf"), "nonsense\n");
    const { container, out } = await start(0);
    expect(await container.exited).toBe(1);
    expect(out.text).toContain("# Unrecoverable error: corrupted cluster config file.\n");
    const alone = cluster().start({ image: "docker.io/library/redis:7" });
    expect((await execute(alone.container, ["redis-cli", "cluster", "info"])).out.trim()).toBe(
      "ERR This instance has cluster support disabled",
    );
    expect((await execute(alone.container, ["redis-cli", "--cluster", "check", "127.0.0.1:6379"])).out).toBe(
      "[ERR] Node 127.0.0.1:6379 is not configured as a cluster node.\n",
    );
    alone.container.kill();
  });
});
