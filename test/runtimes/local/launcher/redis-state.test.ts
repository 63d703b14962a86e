import { describe, expect, it } from "vitest";
import {
  followsPrimary,
  listStartDirectives,
  parseInfo,
  planRestore,
} from "../../../../runtimes/local/launcher/redis/state.js";

const info = (text: string) => parseInfo(`# Server\r\n${text.replaceAll(" ", "\r\n")}\r\n`);

describe("the state of a Redis", () => {
  it.each([
    ["role:master", false],
    ["role:slave master_link_status:up", true],
    ["role:slave master_link_status:down master_link_down_since_seconds:-1 uptime_in_seconds:2", true],
    ["role:slave master_link_status:down master_link_down_since_seconds:-1 uptime_in_seconds:60", false],
    ["role:slave master_link_status:down master_link_down_since_seconds:60 uptime_in_seconds:70", false],
    ["role:slave master_link_status:down master_link_down_since_seconds:60 master_sync_in_progress:1", true],
  ])("decides whether a copy waits for the primary of %s", (text, expected) => {
    expect(followsPrimary(info(text))).toBe(expected);
  });

  it.each([
    ["role:master redis_version:8.0.1 aof_enabled:1", true, ["appendonly yes", "replicaof no one"]],
    ["role:master redis_version:8.0.1 aof_enabled:1", false, ["appendonly no", "replicaof no one"]],
    ["role:master redis_version:6.0.9 aof_enabled:0", true, ["appendonly no"]],
    ["role:slave master_host:kv-0.kv master_port:7000", true, ["appendonly no", "replicaof kv-0.kv 7000"]],
    ["role:slave cluster_enabled:1", true, ["appendonly no"]],
  ])("starts a copy of %s in its role", (text, hasOwnKeys, expected) => {
    expect(listStartDirectives(info(text), { hasOwnKeys })).toEqual(expected);
  });

  it("restores only what differs, and the default user last", () => {
    const wanted = { config: { save: "", hz: "10", gone: "1" }, users: ["user default off", "user reader on ~tea"] };
    const current = { config: { save: "60 1", hz: "10" }, users: ["user default on", "user old on"] };
    expect(planRestore(wanted, current).map((words) => words.join(" "))).toEqual([
      "CONFIG SET save ",
      "ACL DELUSER old",
      "ACL SETUSER reader reset on ~tea",
      "ACL SETUSER default reset off",
    ]);
  });
});
