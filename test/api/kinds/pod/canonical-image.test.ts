import { describe, expect, it } from "vitest";
import { parseCanonicalReference } from "../../../../api/machinery/image-reference.js";

describe("canonical image references", () => {
  it.each(["localhost/shop", "Mirror/shop", "mirror:5000/a/b", "docker.io/library/shop"])("accepts %s", (name) => {
    const digest = `sha256:${"7".repeat(64)}`;
    expect(parseCanonicalReference(`${name}:V2@${digest}`)).toMatchObject({ tag: "V2", digest });
  });

  it.each([
    ["an image ID", "7".repeat(64), "cannot specify 64-byte hexadecimal strings"],
    ["capitals", "Shop:2", "repository name (library/Shop) must be lowercase"],
    ["an empty tag", "mirror.test/shop:", "invalid reference format"],
    ["a long path", `mirror.test/${"s".repeat(256)}`, "must not be more than 255 characters"],
    ["a missing registry", "team/shop", "must be canonical"],
    ["a missing library", "docker.io/shop", "must be canonical"],
    ["the legacy registry", "index.docker.io/team/shop", "must be canonical"],
  ])("rejects %s", (_title, text, message) => {
    expect(parseCanonicalReference(text)).toContain(message);
  });
});
