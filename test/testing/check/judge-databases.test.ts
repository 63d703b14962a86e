import { describe, expect, it } from "vitest";
import type { Container, PodSpec } from "../../../api/kinds/schema/api/core.v1.js";
import { findDatabases } from "../../../testing/check/databases.js";
import { judgeDatabases } from "../../../testing/check/judge-databases.js";
import type { Inventory } from "../../../testing/check/record.js";

interface Server extends Partial<Container> {
  readonly mountPath?: string;
  readonly disks?: string[];
  readonly initContainers?: PodSpec["initContainers"];
}

function inventory(image: string, { mountPath = PGDATA, disks = ["a"], initContainers, ...rest }: Server): Inventory {
  const container = { name: "db", image, volumeMounts: [{ name: "data", mountPath }], ...rest };
  const found = findDatabases({ containers: [container], initContainers }, () => undefined);
  const workload = { images: {}, pods: [], databases: found.map((database) => ({ ...database, disks })) };
  const owner = { object: { kind: "StatefulSet", name: "db" }, uid: "", digest: "", silencedCodes: [], workload };
  return { objects: new Map([["db", owner]]), successors: new Map() };
}

function judge(from: string, to: string, old: Server, current = old, isFailing = false): string {
  const inventories = { before: inventory(from, old), after: inventory(to, current) };
  return judgeDatabases(inventories, () => isFailing)[0]?.severity ?? "nothing";
}

const PGDATA = "/var/lib/postgresql/data";
const MYSQL = "/var/lib/mysql";
const DIGEST = `@sha256:${"a".repeat(64)}`;
const preparer = (name: string) => [{ name, image: "busybox", volumeMounts: [{ name: "data", mountPath: "/data" }] }];

describe("the versions of a database", () => {
  it.each([
    ["postgres:16", "postgres:17", PGDATA, "error"],
    ["postgres:17-alpine", "postgres:16-alpine", PGDATA, "error"],
    ["postgres:9.5", "postgres:9.6", PGDATA, "error"],
    [`postgres:16${DIGEST}`, `postgres:17${DIGEST}`, PGDATA, "error"],
    ["postgres:16.1", "postgres:16", PGDATA, "nothing"],
    ["postgres:16", "postgres:latest", PGDATA, "nothing"],
    ["postgres:16", `postgres${DIGEST}`, PGDATA, "nothing"],
    ["postgres:16", "postgres:17", "/backups", "nothing"],
    ["postgres:16", "pgautoupgrade/pgautoupgrade:17-alpine", PGDATA, "nothing"],
    ["postgres:16", "pgvector/pgvector:pg16", PGDATA, "nothing"],
    ["postgres:16", "pgvector/pgvector:0.8.0-pg17", PGDATA, "warning"],
    ["pgvector/pgvector:0.7.0-pg16", "pgvector/pgvector:0.8.0-pg16", PGDATA, "nothing"],
    ["pgvector/pgvector:pg16", "pgvector/pgvector:pg17", "/backups", "nothing"],
    ["ankane/pgvector:v0.4.0", "ankane/pgvector:v0.5.1", PGDATA, "nothing"],
    ["postgis/postgis:16-3.4", "postgis/postgis:17-3.4", PGDATA, "warning"],
    ["example.com/postgres:1.4", "example.com/postgres:2.0", PGDATA, "nothing"],
    ["bitnami/postgresql:16.4.0-debian-12-r2", "bitnami/postgresql:17.0.0", "/bitnami/postgresql", "warning"],
    ["bitnami/postgresql:16.3.0", "bitnamilegacy/postgresql:16.4.0", "/bitnami/postgresql", "nothing"],
    ["mysql:5.7", "mysql:8.0", MYSQL, "nothing"],
    ["mysql:8.0", "mysql:8.4", MYSQL, "nothing"],
    ["mysql:5.7", "mysql:8.4", MYSQL, "error"],
    ["mysql:8.4", "mysql:8.0", MYSQL, "error"],
    ["mysql:8.0", "mariadb:11.4", MYSQL, "error"],
    ["mariadb:10.6", "mariadb:11.8", MYSQL, "nothing"],
    ["mariadb:11.8", "mariadb:10.6", MYSQL, "warning"],
    ["bitnami/mariadb:10.6.12", "bitnami/mariadb:11.4.2", "/bitnami/mariadb", "nothing"],
    ["mongo:6.0", "mongo:7.0", "/data/db", "nothing"],
    ["mongo:5.0", "mongo:7.0", "/data/db", "error"],
    ["bitnami/mongodb:5.0.9", "bitnami/mongodb:7.0.2", "/bitnami/mongodb", "warning"],
    ["redis:6", "redis:8", "/data", "nothing"],
    ["redis:7.4", "redis:7.2", "/data", "warning"],
  ])("judges %s to %s with a claim at %s", (from, to, mountPath, expected) => {
    expect(judge(from, to, { mountPath })).toBe(expected);
  });

  it.each<[string, Server, string]>([
    ["has another disk", { disks: ["b"] }, "nothing"],
    ["has no claim", { disks: [] }, "nothing"],
    ["begins in another directory", { env: [{ name: "PGDATA", value: `${PGDATA}/17` }] }, "nothing"],
    ["runs only a client", { command: ["sleep", "infinity"] }, "nothing"],
    ["has an init container for the upgrade", { initContainers: preparer("pg-upgrade") }, "warning"],
    ["has an init container for permissions", { initContainers: preparer("chown") }, "error"],
  ])("judges a new major version that %s", (_, server, expected) => {
    expect(judge("postgres:16", "postgres:17", {}, server)).toBe(expected);
  });

  it("leaves a server that has failed to its own error", () => {
    expect(judge("postgres:16", "postgres:17", {}, {}, true)).toBe("nothing");
  });
});
