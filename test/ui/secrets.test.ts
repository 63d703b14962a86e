import { expect, it } from "vitest";
import { decodeSecretValues } from "../../ui/model/secrets.js";

const base64 = (text: string | Buffer): string => Buffer.from(text).toString("base64");

it.each([
  ["text", `password: ${base64("비밀 word\n")}`, { key: "password", text: "비밀 word\n" }],
  ["an empty value", 'none: ""', { key: "none", text: "", byteCount: 0 }],
  ["a quoted key", `"1": ${base64("one")}`, { key: "1", text: "one" }],
  ["a long key", `? long.key\n  : ${base64("two")}`, { key: "long.key", text: "two" }],
  ["bytes that are not UTF-8", `raw: ${base64(Buffer.from([255, 254]))}`, { text: undefined, byteCount: 2 }],
  ["a control character", `raw: ${base64("a\0")}`, { text: undefined, byteCount: 2 }],
])("decodes a Secret with %s", (_, entry, expected) => {
  const yaml = `apiVersion: v1\ndata:\n  ${entry}\nkind: Secret\nmetadata:\n  name: abcd\n`;
  expect(decodeSecretValues(yaml)).toMatchObject([expected]);
});
