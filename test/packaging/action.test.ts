import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";

const { inputs, runs } = parse(readFileSync(new URL("../../action.yml", import.meta.url), "utf8"));

describe.skipIf(process.platform === "win32")("the action's input user-namespaces", () => {
  const step = runs.steps.find(({ name }: { name: string }) => name === "Allow user namespaces");

  it("is off by default", () => {
    expect(step.if).toBe(`inputs.user-namespaces != '${inputs["user-namespaces"].default}'`);
    expect(inputs["user-namespaces"].default).toBe("false");
  });

  it.each([
    {
      ALLOW: "true",
      RUNNER_OS: "Linux",
      SETTING: "1",
      status: 0,
      output: "sudo -n sysctl kernel.apparmor_restrict_unprivileged_userns=0",
    },
    { ALLOW: "true", RUNNER_OS: "Linux", SETTING: "", status: 0, output: "" },
    {
      ALLOW: "true",
      RUNNER_OS: "macOS",
      SETTING: "1",
      status: 0,
      output: "::notice::user-namespaces applies only to Linux",
    },
    {
      ALLOW: "yes",
      RUNNER_OS: "Linux",
      SETTING: "1",
      status: 1,
      output: "::error::user-namespaces must be true or false",
    },
  ])("prints $output for $ALLOW on $RUNNER_OS", ({ status, output, ...env }) => {
    const fakes = 'sysctl() { echo "$SETTING"; }; sudo() { echo sudo "$@"; }\n';
    const options = { env: { ...env, PATH: process.env.PATH }, encoding: "utf8" } as const;
    const result = spawnSync("bash", ["-eo", "pipefail", "-c", fakes + step.run], options);
    expect({ status: result.status, output: result.stdout.trim() }).toEqual({ status, output });
  });
});
