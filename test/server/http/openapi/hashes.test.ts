import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { DEFAULT_RELEASE } from "../../../../api/kinds/releases/index.js";
import { getBuiltInKinds } from "../../../../api/kinds/releases/kinds.js";
import { loadDescriptions } from "../../../../api/kinds/schema/descriptions.js";
import { createOpenApiDocuments } from "../../../../server/http/openapi/documents.js";
import { HASHES } from "../../../../server/http/openapi/hashes.js";

/** SHA-512 prefixes of kube-apiserver's other documents. */
const V2 = { json: "276DB9A3BE4566FA", protobuf: "2570350B667C0B28" };
const CORE_PROTOBUF = "98C1BA4C4C639585";

describe("OpenAPI document hashes", () => {
  // passing descriptions bypasses the precomputed hashes
  const documents = createOpenApiDocuments(getBuiltInKinds(DEFAULT_RELEASE), {
    text: loadDescriptions(DEFAULT_RELEASE),
  });
  const hashOf = (bytes: Buffer): string => createHash("sha512").update(bytes).digest("hex").toUpperCase().slice(0, 16);

  it("matches kube-apiserver for every v3 document", () => {
    expect(Object.fromEntries(documents.names.map((name) => [name, documents.v3(name)!.hash]))).toEqual(HASHES);
  });
  it("computes the hash of a group version that lacks one of its kinds", () => {
    const kinds = getBuiltInKinds(DEFAULT_RELEASE).filter(({ kind }) => kind !== "DaemonSet");
    expect(createOpenApiDocuments(kinds).v3("apis/apps/v1")!.hash).not.toBe(HASHES["apis/apps/v1"]);
  });
  it("matches kube-apiserver for v2", () => {
    expect(documents.v2().hash.slice(0, 16)).toBe(V2.json);
  });
  it("matches kube-apiserver for the protobuf encodings", () => {
    expect([hashOf(documents.v2().protobuf()), hashOf(documents.v3("api/v1")!.protobuf())]).toEqual([
      V2.protobuf,
      CORE_PROTOBUF,
    ]);
  });
});
