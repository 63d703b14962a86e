import { describe, expect, it } from "vitest";
import { escapePathSegment, exportFilePath } from "../../../../cluster/copies/import-export/file-path.js";

describe("export file paths", () => {
  it.each([
    [
      "an object in a named group",
      { apiVersion: "apps/v1", name: "statefulsets" },
      { name: "web", namespace: "default" },
      "default/statefulsets.apps/web.yaml",
    ],
    [
      "a core object",
      { apiVersion: "v1", name: "configmaps" },
      { name: "a.b-c", namespace: "shop" },
      "shop/configmaps/a.b-c.yaml",
    ],
    ["a cluster-scoped object", { apiVersion: "v1", name: "nodes" }, { name: "node-0" }, "_cluster/nodes/node-0.yaml"],
  ])("builds the path of %s", (_name, resource, metadata, place) =>
    expect(exportFilePath(resource, { metadata })).toBe(place),
  );

  it.each([
    ["system:node", "system%3anode"],
    ["a%3ab", "a%253ab"],
    ["Admin", "Admin~1"],
    ["ADMIN", "ADMIN~1f"],
    ["admin", "admin"],
    [".hidden", "%2ehidden"],
    ["con", "%63on"],
    ["COM1.x", "%43OM1.x~18"],
    ["control", "control"],
    ["what is this?", "what%20is%20this%3f"],
    ["ä", "%c3%a4"],
  ])("escapes %s as %s", (name, expected) => expect(escapePathSegment(name)).toBe(expected));

  it("keeps file names unique on case-insensitive file systems and under 256 bytes", () => {
    const names = [
      "shop",
      "Shop",
      "sHop",
      "SHOP",
      "shop~1",
      "a".repeat(253),
      `${"a".repeat(252)}b`,
      "A".repeat(253),
      "ä".repeat(250),
    ];
    const files = names.map((name) => `${escapePathSegment(name)}.yaml`);
    expect(new Set(files.map((file) => file.toLowerCase())).size).toBe(names.length);
    expect(Math.max(...files.map((file) => Buffer.byteLength(file)))).toBeLessThan(256);
  });
});
