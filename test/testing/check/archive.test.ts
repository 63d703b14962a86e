import path from "node:path";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { encodeHeader, paddingBytes } from "../../../simulation/commands/files/archive/member.js";
import { mountArchive } from "../../../testing/check/archive.js";

const FOLDER = path.resolve("shop.tgz");
const OWNER = { mode: 0o644, uid: 0, gid: 0, user: "", group: "", mtimeMs: 0, linkTarget: "" };

const tarOf = (...names: string[]): Buffer =>
  Buffer.concat(
    names.flatMap((name) => [
      encodeHeader({ ...OWNER, name, kind: "file", size: 4 }),
      Buffer.from("text"),
      paddingBytes(4),
    ]),
  );

it("shows the files of a packed chart, also with long names", async () => {
  const long = `${"a".repeat(150)}.yaml`;
  const reader = mountArchive(gzipSync(tarOf("shop/Chart.yaml", `shop/templates/${long}`)), "shop.tgz", FOLDER);
  expect(reader.namesIn(FOLDER)).toEqual(["Chart.yaml", "templates"]);
  expect(String(await reader.read([path.join(FOLDER, "templates", long)]))).toBe("text");
});

it.each([
  ["a file outside its folder", gzipSync(tarOf("shop/Chart.yaml", "shop/../../key")), /outside its folder/],
  ["no chart", gzipSync(tarOf("shop/app.yaml")), /no Chart.yaml/],
  ["a truncated member", gzipSync(tarOf("shop/Chart.yaml").subarray(0, 514)), /damaged/],
  ["no compression", Buffer.from("plain text"), /shop.tgz is no packed chart/],
])("refuses an archive with %s", (_, archive, message) => {
  expect(() => mountArchive(archive, "shop.tgz", FOLDER)).toThrow(message);
});
