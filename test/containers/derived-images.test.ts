import { describe, expect, it } from "vitest";
import { toReference } from "../../api/machinery/image-reference.js";
import { findMappingProblems } from "../../cluster/options/mappings.js";
import { findBaseImage } from "../../containers/databases/derived-images.js";

describe("findBaseImage", () => {
  it.each([
    { image: "postgres:16", server: undefined, base: "library/postgres:16" },
    { image: "postgres:16", server: "postgres", base: "library/postgres:16" },
    { image: "pgvector/pgvector:pg16", server: "postgres", base: "library/postgres:16" },
    { image: "pgvector/pgvector:0.8.0-pg17-trixie", server: "postgres", base: "library/postgres:17" },
    { image: "postgis/postgis:16-3.4", server: "postgres", base: "library/postgres:16" },
    { image: "example.com/shop-db:16-3", server: "postgres", base: "library/postgres:" },
    { image: "example.com/shop-db:2-pg15", server: "postgres:18", base: "library/postgres:18" },
    { image: "example.com/postgres:1.4", server: "postgres:17", base: "library/postgres:17" },
    { image: "redis:7", server: "valkey", base: "valkey/valkey:" },
    { image: "example.com/team/redis:7", server: undefined, base: undefined },
    { image: "mirror.example/bitnami/redis:7", server: "redis", base: undefined },
  ])("finds $base for $image with the server $server", ({ image, server, base }) => {
    const found = findBaseImage(toReference(image), server);
    expect(found && `${found.database.image}:${found.tag ?? ""}`).toBe(base);
  });
});

describe("a mapping's server and env", () => {
  it.each([
    { fields: { server: "postgresql" }, text: "run[0].server must be postgres, redis, valkey" },
    { fields: { server: "postgres", command: ["postgres"] }, text: "server and command both say what runs" },
    { fields: { server: "postgres", image: "bitnami/postgresql" }, text: "would start without its password" },
    { fields: {}, text: "name that as its server" },
    { fields: { server: "redis", env: ["A=hunter2"] }, text: "run[0].env must be a map" },
    { fields: { server: "redis", env: { "A=hunter2": null } }, text: 'contains "="' },
    { fields: { server: "redis", env: { A: ["hunter2"] } }, text: "run[0].env.A must be a string" },
    { fields: { server: "redis", env: { A: null } }, text: "run[0].env.A has no value" },
    { fields: { server: "redis", env: { PATH: "hunter2" } }, text: "run[0].env.PATH cannot be set" },
  ])("refuses $fields without showing a value", ({ fields, text }) => {
    const problems = findMappingProblems([{ image: "shop-db", ...fields }]);
    expect(problems).toMatchObject([{ text: expect.stringContaining(text) }]);
    expect(problems[0].text).not.toContain("hunter2");
  });
});
