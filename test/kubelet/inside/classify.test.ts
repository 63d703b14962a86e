import { describe, expect, it } from "vitest";
import type { ProgramActivity } from "../../../containers/container.js";
import { endsWell, isQuiet } from "../../../kubelet/command.js";
import type { ContainerCourse } from "../../../kubelet/course.js";
import { classifyContainer } from "../../../kubelet/inside/classify.js";
import type { Recipe } from "../../../kubelet/inside/types.js";
import type { ContainerRuntime } from "../../../kubelet/runtime-manager/runtime.js";

describe("commands that only wait", () => {
  it.each([
    [["sleep", "3600"], true],
    [["/bin/sh", "-c", "sleep infinity"], true],
    [["tail", "-f", "/dev/null"], true],
    [["sh", "-c", "while true; do sleep 30; done"], true],
    [["sh", "-c", "sleep 5 && exit 3"], true],
    [["false"], true],
    [["tail", "-f", "/var/log/app.log"], false],
    [["sh", "-c", "sleep 5; echo done"], false],
    [["sh", "-c", "sleep 5 > /tmp/x"], false],
    [["sh", "-c", "exit $CODE"], false],
    [["sh", "-c", "sleep $(cat /time)"], false],
    [["sh", "-c", "until false; do sleep 1; done"], false],
    [["sh", "-c", "env"], false],
    [["./serve"], false],
    [[], false],
  ])("%j: %s", (words, expected) => expect(isQuiet(words)).toBe(expected));
});

describe("commands of probes that need not be run", () => {
  it.each([
    [["true"], true],
    [["sh", "-c", "exit 0"], true],
    [["false"], false],
    [["sh", "-c", "exit 1"], false],
    [["sleep", "5"], false],
    [["cat", "/ready"], false],
  ])("%j: %s", (words, expected) => expect(endsWell(words, 1)).toBe(expected));
});

describe("what a container's program is like", () => {
  const recipe = (): Recipe => ({
    image: "",
    command: ["sleep", "5"],
    env: new Map(),
    hostname: "",
    address: "",
    mounts: [],
  });
  const runtime = (container: object, course?: ContainerCourse): ContainerRuntime => {
    const spec = { name: "c", image: "busybox:1.37", ...container };
    return {
      spec,
      role: "main",
      state: { kind: "waiting" },
      restarts: 0,
      started: false,
      ready: false,
      ...(course ? { course } : {}),
    };
  };
  const asked: unknown[] = [];
  const containers = {
    classifyCommand(image: string, command: readonly string[] | undefined): ProgramActivity {
      asked.push([image, command]);
      return image.includes("other") ? "none" : image.includes("server") ? "waits" : "acts";
    },
  };
  it.each<[object, string]>([
    [{ command: ["./work"] }, "acts"],
    [{ command: ["sleep", "5"] }, "waits"],
    // as it is when it starts
    [{ command: ["sleep", "$(SECONDS)"] }, "waits"],
    [{ image: "other", command: ["sleep", "5"] }, "none"],
    // what the probe finds can be told only in the container
    [{ command: ["sleep", "5"], readinessProbe: { exec: { command: ["cat", "/ready"] } } }, "acts"],
    [{ command: ["sleep", "5"], readinessProbe: { exec: { command: ["true"] } } }, "waits"],
    [{ command: ["sleep", "5"], readinessProbe: { httpGet: { port: 80 } } }, "waits"],
    [{ image: "server", readinessProbe: { exec: { command: ["cat", "/ready"] } } }, "acts"],
    [{ image: "server", readinessProbe: { httpGet: { port: 80, path: "/healthz" } } }, "acts"],
    [{ image: "server", livenessProbe: { grpc: { port: 80 } } }, "acts"],
    // as it comes it is well
    [
      {
        image: "server",
        readinessProbe: { httpGet: { port: 80, path: "/" } },
        livenessProbe: { tcpSocket: { port: 80 } },
      },
      "waits",
    ],
    [
      {
        image: "server",
        readinessProbe: { httpGet: { port: 80 } },
        volumeMounts: [{ name: "config", mountPath: "/etc/nginx" }],
      },
      "acts",
    ],
  ])("%j: %s", (container, nature) =>
    expect(classifyContainer(containers, runtime(container), {}, recipe)).toBe(nature),
  );
  it.each([
    ["ends at once", 0, "Always", "acts"],
    ["ends for good", 900, "Never", "acts"],
    ["is started again", 900, "Always", "waits"],
    ["runs for ever", Number.POSITIVE_INFINITY, "Never", "waits"],
  ])("a server that %s", (_what, seconds, policy, nature) => {
    const c = runtime({ image: "server" }, { run: { exitCode: 0, seconds }, stopCode: 0 });
    expect(classifyContainer(containers, c, { restartPolicy: policy }, recipe)).toBe(nature);
  });
  it("is asked by the image's full name", () =>
    expect(asked[0]).toEqual(["docker.io/library/busybox:1.37", ["./work"]]));
});
