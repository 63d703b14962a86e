import { describe, expect, it } from "vitest";
import type { ProgramActivity } from "../../../containers/container.js";
import { isQuiet, succeedsWithin } from "../../../kubelet/command.js";
import type { ContainerPrediction } from "../../../kubelet/prediction.js";
import { classifyContainer } from "../../../kubelet/programs/classify.js";
import type { LaunchConfig } from "../../../kubelet/programs/types.js";
import type { ContainerRuntime } from "../../../kubelet/runtime-manager/runtime.js";

describe("isQuiet (commands that only wait or exit)", () => {
  it.each([
    ["accepts sleep", ["sleep", "3600"], true],
    ["accepts sleep in a shell", ["/bin/sh", "-c", "sleep infinity"], true],
    ["accepts tail -f /dev/null", ["tail", "-f", "/dev/null"], true],
    ["accepts a sleep loop", ["sh", "-c", "while true; do sleep 30; done"], true],
    ["accepts sleep followed by exit", ["sh", "-c", "sleep 5 && exit 3"], true],
    ["accepts false", ["false"], true],
    ["rejects tail of a log file", ["tail", "-f", "/var/log/app.log"], false],
    ["rejects a script with output", ["sh", "-c", "sleep 5; echo done"], false],
    ["rejects a redirection", ["sh", "-c", "sleep 5 > /tmp/x"], false],
    ["rejects a variable", ["sh", "-c", "exit $CODE"], false],
    ["rejects a command substitution", ["sh", "-c", "sleep $(cat /time)"], false],
    ["rejects an until loop", ["sh", "-c", "until false; do sleep 1; done"], false],
    ["rejects env", ["sh", "-c", "env"], false],
    ["rejects an unknown program", ["./serve"], false],
    ["rejects an empty command", [], false],
  ])("%s", (_title, words, expected) => expect(isQuiet(words)).toBe(expected));
});

describe("an exec probe", () => {
  it.each([
    ["is known to pass for true", ["true"], true],
    ["is known to pass for exit 0", ["sh", "-c", "exit 0"], true],
    ["must be run for false", ["false"], false],
    ["must be run for exit 1", ["sh", "-c", "exit 1"], false],
    ["must be run for a sleep above the timeout", ["sleep", "5"], false],
    ["must be run if it reads a file", ["cat", "/ready"], false],
  ])("%s", (_title, words, expected) => expect(succeedsWithin(words, 1)).toBe(expected));
});

describe("classifyContainer", () => {
  const launchConfig = (): LaunchConfig => ({
    image: "",
    command: ["sleep", "5"],
    env: new Map(),
    hostname: "",
    address: "",
    mounts: [],
  });
  const runtime = (container: object, prediction?: ContainerPrediction): ContainerRuntime => {
    const spec = { name: "c", image: "busybox:1.37", ...container };
    return {
      spec,
      role: "main",
      state: { kind: "waiting" },
      restartCount: 0,
      started: false,
      ready: false,
      ...(prediction ? { prediction } : {}),
    };
  };
  const asked: unknown[] = [];
  const containers = {
    classifyCommand(image: string, command: readonly string[] | undefined): ProgramActivity {
      asked.push([image, command]);
      return image.includes("other") ? "none" : image.includes("server") ? "waits" : "acts";
    },
  };
  it.each<[string, object, string]>([
    ["runs an arbitrary command eagerly", { command: ["./work"] }, "acts"],
    ["defers sleep", { command: ["sleep", "5"] }, "waits"],
    // classified after variable expansion
    ["defers sleep with a variable", { command: ["sleep", "$(SECONDS)"] }, "waits"],
    ["runs nothing for an unsimulated image", { image: "other", command: ["sleep", "5"] }, "none"],
    // the probe's result depends on the running container
    [
      "runs sleep eagerly if a probe reads a file",
      { command: ["sleep", "5"], readinessProbe: { exec: { command: ["cat", "/ready"] } } },
      "acts",
    ],
    [
      "defers sleep with a trivial exec probe",
      { command: ["sleep", "5"], readinessProbe: { exec: { command: ["true"] } } },
      "waits",
    ],
    [
      "defers sleep with an HTTP probe",
      { command: ["sleep", "5"], readinessProbe: { httpGet: { port: 80 } } },
      "waits",
    ],
    [
      "runs a server eagerly for an exec probe",
      { image: "server", readinessProbe: { exec: { command: ["cat", "/ready"] } } },
      "acts",
    ],
    [
      "runs a server eagerly for a custom probe path",
      { image: "server", readinessProbe: { httpGet: { port: 80, path: "/healthz" } } },
      "acts",
    ],
    ["runs a server eagerly for a gRPC probe", { image: "server", livenessProbe: { grpc: { port: 80 } } }, "acts"],
    // with its default configuration, the server passes these probes
    [
      "defers a server with default probes",
      {
        image: "server",
        readinessProbe: { httpGet: { port: 80, path: "/" } },
        livenessProbe: { tcpSocket: { port: 80 } },
      },
      "waits",
    ],
    [
      "runs a probed server eagerly if it mounts a config",
      {
        image: "server",
        readinessProbe: { httpGet: { port: 80 } },
        volumeMounts: [{ name: "config", mountPath: "/etc/nginx" }],
      },
      "acts",
    ],
  ])("%s", (_title, container, nature) =>
    expect(classifyContainer(containers, runtime(container), {}, launchConfig)).toBe(nature),
  );
  it.each([
    ["runs a server eagerly if it exits immediately", 0, "Always", "acts"],
    ["runs a server eagerly if it exits without a restart", 900, "Never", "acts"],
    ["defers a server that will be restarted", 900, "Always", "waits"],
    ["defers a server that never exits", Number.POSITIVE_INFINITY, "Never", "waits"],
  ])("%s", (_what, seconds, policy, nature) => {
    const c = runtime({ image: "server" }, { run: { exitCode: 0, seconds }, stopCode: 0 });
    expect(classifyContainer(containers, c, { restartPolicy: policy }, launchConfig)).toBe(nature);
  });
  it("passes the normalized image name to the runtime", () =>
    expect(asked[0]).toEqual(["docker.io/library/busybox:1.37", ["./work"]]));
});
