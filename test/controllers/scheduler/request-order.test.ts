import { describe, expect, it } from "vitest";
import { podRequests } from "../../../controllers/scheduler/resources.js";

describe("podRequests", () => {
  it("orders a container's scalars by their first mention, even if that is zero", () => {
    const status = {
      name: "app",
      image: "app",
      imageID: "",
      ready: true,
      restartCount: 0,
      resources: { requests: { "example.com/a": "0", "example.com/b": "1" } },
      allocatedResources: { "example.com/a": "1" },
    };
    const pod = { metadata: {}, spec: { containers: [{ name: "app" }] }, status: { containerStatuses: [status] } };
    expect([...podRequests(pod).scalars.keys()]).toEqual(["example.com/a", "example.com/b"]);
  });
});
