import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { CONTROL_COMMENTS } from "../../../api/grpc/generated/control-comments.js";
import { Control } from "../../../api/grpc/generated/mockube/v1/control_pb.js";

const { CHECKSUM_FILE, checksum } = await import(new URL("../../../scripts/generate-proto.mjs", import.meta.url).href);

it("the generated code matches the .proto files", () => {
  expect(checksum().trim(), "run `npm run generate:proto`").toBe(readFileSync(CHECKSUM_FILE, "utf8").trim());
});

it("every method of the control API has a comment for reflection", () => {
  const paths = new Set(CONTROL_COMMENTS.map(({ path }) => String(path)));
  // FileDescriptorProto.service[0].method[i]
  expect(Control.methods.filter((_, i) => !paths.has(String([6, 0, 2, i]))).map(({ name }) => name)).toEqual([]);
});
