import { describe, expect, it } from "vitest";
import { encodeMessage, measureMessage } from "../../../server/codec/protobuf/members.js";

const POD = "io.k8s.api.core.v1.Pod";
const CONFIG_MAP = "io.k8s.api.core.v1.ConfigMap";

describe("protobuf encoding cache", () => {
  it("encodes a subtree shared by two objects only once", () => {
    let reads = 0;
    const spec = {
      get nodeName() {
        reads++;
        return "node-0";
      },
    };
    encodeMessage(POD, { metadata: { name: "a" }, spec, status: { phase: "Pending" } }, true);
    const next = { metadata: { name: "a", resourceVersion: "12" }, spec, status: { phase: "Running" } };
    const bytes = encodeMessage(POD, next, true);
    expect(reads).toBe(1);
    expect(bytes).toEqual(encodeMessage(POD, structuredClone(next)));
    expect(measureMessage(POD, next)).toBe(bytes.length);
  });

  it("does not reuse bytes for a different field or an unstored object", () => {
    const data = { a: "YQ==" };
    encodeMessage(CONFIG_MAP, { data }, true);
    expect(encodeMessage(CONFIG_MAP, { binaryData: data })).toEqual(
      encodeMessage(CONFIG_MAP, { binaryData: { ...data } }),
    );
    const changing = { a: "1" };
    encodeMessage(CONFIG_MAP, { data: changing });
    changing.a = "2";
    expect(encodeMessage(CONFIG_MAP, { data: changing })).toEqual(encodeMessage(CONFIG_MAP, { data: { a: "2" } }));
  });
});
