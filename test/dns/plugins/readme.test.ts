import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { PLUGINS } from "../../../dns/plugins/registry.js";

const PAGE = readFileSync(new URL("../../../docs/networking.md", import.meta.url), "utf8");
const section = PAGE.split(/^#+ /m).find((text) => text.startsWith("Corefile plugins\n")) ?? "";
const firstCells = section.match(/^\| `[^|]+/gm) ?? [];
const documented = firstCells.flatMap((cell) => cell.match(/\w+/g) ?? []).sort();
const folders = readdirSync(new URL("../../../dns/plugins", import.meta.url), { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map((entry) => entry.name)
  .sort();

describe("docs/networking.md", () => {
  it("lists exactly the supported plugins", () => {
    expect(documented).toEqual(Object.keys(PLUGINS).sort());
    expect(documented).toEqual(folders);
  });
});
