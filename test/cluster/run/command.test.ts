import { describe, expect, it } from "vitest";
import { findMappingProblems } from "../../../cluster/options/mappings.js";
import { planCommand } from "../../../runtimes/local/launcher/command.js";
import type { RunImage } from "../../../runtimes/local/messages.js";

describe("the command line of a mapped image", () => {
  it.each([
    { runs: "mapping" },
    { args: ["--port", "1"], runs: "mapping --port 1" },
    { args: ["/conf/store.conf"], runs: "mapping /conf/store.conf" },
    { args: ["--dir=/var/store"], runs: "mapping --dir=/var/store" },
    { args: ["install"], runs: "mapping install" },
    { args: ["store", "-v"], runs: "mapping -v" },
    { args: ["sh", "-c", "x"], runs: "machine sh -c x" },
    { args: ["store-cli", "ping"], startsWithProgram: true, runs: "machine store-cli ping" },
    { command: ["/usr/local/bin/store", "-a"], args: ["-b"], runs: "mapping -a -b" },
    { command: ["/manager"], args: ["-b"], runs: "mapping -b" },
    { command: ["/bin/bash", "-c"], args: ["x"], runs: "machine bash -c x" },
    { command: ["/usr/bin/store-cli", "ping"], runs: "machine store-cli ping" },
    { command: ["/conf/store"], runs: "volume /conf/store" },
    { command: ["./conf/start.sh", "a"], runs: "volume /conf/start.sh a" },
  ])("turns $command and $args into $runs", ({ command = [], args = [], startsWithProgram = false, runs }) => {
    const image = { workingDir: "/", startsWithProgram } as RunImage;
    const plan = planCommand("/opt/store", {
      command,
      args,
      image,
      mounts: [{ path: "/conf", kind: "files", files: [] }],
    });
    expect(Object.values(plan).flat().join(" ")).toBe(runs);
  });
});

describe("the run option", () => {
  const valid = { image: "store", command: ["store"] };

  it.each([
    { run: valid, text: "run must be a list" },
    { run: [{ image: "store" }], text: "run[0] must have an image and a command" },
    { run: [{ ...valid, command: "store -v" }], text: "run[0].command must be a list of strings" },
    { run: [{ ...valid, image: "Not valid" }], text: "run[0].image must be an image's name" },
    { run: [{ ...valid, netwrok: "pod" }], text: 'Did you mean "network"?' },
    { run: [{ ...valid, ports: { 80: "http" } }], text: "run[0].ports must be a map of ports" },
    { run: [{ ...valid, network: "pod", mounts: false }], text: "mounts cannot be false" },
    { run: [valid, valid], text: "run[1]: image store is mapped twice" },
  ])("is refused with $text", ({ run, text }) => {
    expect(findMappingProblems(run)).toMatchObject([{ text: expect.stringContaining(text) }]);
  });
});
