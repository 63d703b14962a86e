import { describe, expect, it } from "vitest";
import { projectFiles, read } from "./files.js";

const RULES = {
  "real timers and clocks": {
    pattern:
      /(?<![.\w])set(Timeout|Interval)\b(?!\(run: )|Date\.now|(?<![.\w])Date\(\)|\bperformance\.|process\.(hrtime|uptime|cpuUsage)|AbortSignal\.timeout|"node:timers|\b(systemClock|steadyClock|startCpuStopwatch|startCpuLimit|waitAtMost)\b/,
    exceptions: {
      "waits for real processes": [
        "kubelet/pod/real-time.ts",
        "kubelet/restore/simulated/index.ts",
        "kubelet/containers/first-start/real.ts",
        "kubelet/containers/handlers/exec.ts",
        "kubelet/containers/graceful-stop.ts",
        "kubelet/prober/pauses.ts",
        "kubelet/containers/pod-work.ts",
        "kubelet/containers/drivers/process.ts",
        "kubelet/containers/shutdown-terms.ts",
        "kubelet/server/streaming.ts",
      ],
      "pulls and resumes real containers": [
        "kubelet/images/real-pulls.ts",
        "kubelet/restore/real/steps.ts",
        "kubelet/restore/real/tracker.ts",
        "kubelet/runtime-manager/starting.ts",
      ],
      "waits for users' modules": ["kubelet/containers/drivers/simulated.ts", "simulation/modules/real-time.ts"],
      "only yields the thread": ["simulation/kernel/scheduling/turns.ts", "simulation/kernel/scheduling/throttle.ts"],
      "only names them, as globals that are not simulated": ["simulation/servers/mongo/shell/scope.ts"],
      "raises an error at a limit of CPU time": [
        "simulation/servers/sql/connection.ts",
        "simulation/servers/sql/preupdate.ts",
      ],
      "only saves calls to the host's file system": ["simulation/files/disk.ts", "simulation/files/host-names.ts"],
      "checks certificates as Node's TLS does": ["simulation/servers/agnhost/mtls.ts"],
    },
  },
  "unseeded randomness": {
    pattern: /Math\.random|\b(random(UUID|Bytes|Int|Fill(Sync)?)|getRandomValues|generateKey(Pair)?(Sync)?)\b/,
    exceptions: {
      "generates keys, which never come from the seed": [
        "controllers/cert-manager/keys.ts",
        "kubelet/certificates/keys.ts",
        "simulation/servers/agnhost/self-signed.ts",
      ],
      "names a host file that no pod sees": [
        "controllers/volume/provisioner/snapshot-folders.ts",
        "simulation/files/host.ts",
        "simulation/files/saved/store.ts",
      ],
    },
  },
};

const withoutComments = (source: string): string => source.replace(/^\s*(\/\/|\/?\*).*$/gm, "");

describe("the controllers, the kubelet and simulated programs", () => {
  it.each(Object.entries(RULES))("use %s only for a listed reason", (_, { pattern, exceptions }) => {
    const sources = ["controllers", "kubelet", "simulation"]
      .flatMap(projectFiles)
      .filter((file) => file.endsWith(".ts"));
    const users = sources.filter((file) => pattern.test(withoutComments(read(file))));
    expect(users.sort()).toEqual(Object.values(exceptions).flat().sort());
  });
});
