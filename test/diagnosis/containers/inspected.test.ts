import { describe, expect, it } from "vitest";
import type { Pod } from "../../../client/api.js";
import { containersOf } from "../../../diagnosis/containers/inspected.js";

const statusOf = (name: string) => ({ name, image: "busybox", imageID: "", ready: false, restartCount: 0 });

const starting: Pod = {
  metadata: { name: "web", namespace: "default", uid: "1" },
  spec: { containers: [{ name: "main" }], initContainers: [{ name: "setup" }] },
  status: { initContainerStatuses: [statusOf("setup")] },
};

const fieldsOf = (pod: Pod): string[] => containersOf(pod).map(({ field }) => field);

describe("containersOf", () => {
  it("pairs the containers of a pod only once", () => {
    expect(containersOf(starting)).toBe(containersOf(starting));
  });

  it("follows a new status of the same pod", () => {
    const running = { ...starting, status: { ...starting.status, containerStatuses: [statusOf("main")] } };
    expect(fieldsOf(starting)).toEqual(["initContainers[setup]"]);
    expect(fieldsOf(running)).toEqual(["initContainers[setup]", "containers[main]"]);
  });
});
