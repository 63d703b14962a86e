import { describe, expect, it } from "vitest";
import { cluster, execute } from "./containers.js";

const gpus = [
  { uuid: "GPU-1", model: "NVIDIA A100-SXM4-80GB", memoryMiB: 81920 },
  { uuid: "GPU-2", model: "Tesla T4", memoryMiB: 16384 },
];

describe("nvidia-smi", () => {
  const { container } = cluster().start({ command: ["sleep", "9"], gpus });
  it.each([
    ["-L", "GPU 0: NVIDIA A100-SXM4-80GB (UUID: GPU-1)\nGPU 1: Tesla T4 (UUID: GPU-2)\n", 0],
    [
      "--query-gpu=name,memory.total --format=csv",
      "name, memory.total [MiB]\nNVIDIA A100-SXM4-80GB, 81920 MiB\nTesla T4, 16384 MiB\n",
      0,
    ],
    ["--query-gpu=memory.total --format=csv,noheader,nounits", "81920\n16384\n", 0],
    ["--query-gpu=colour --format=csv", "the field colour is not simulated by mockube, or does not exist\n", 2],
    ["--no-such", "nvidia-smi --no-such is not simulated by mockube, or does not exist\n", 2],
  ])("prints the expected output for %s", async (options, out, code) => {
    expect(await execute(container, ["nvidia-smi", ...options.split(" ")])).toMatchObject({ out, code });
  });

  it("shows a table whose lines are equally long", async () => {
    const { out } = await execute(container, ["nvidia-smi"]);
    const [date, ...lines] = out.trimEnd().split("\n");
    expect(date).toBe("Fri Jan  2 03:04:05 2026");
    expect(new Set(lines.map((line) => line.length))).toEqual(new Set([91, 0]));
    expect(out).toMatch(/\|\s+1 {2}Tesla T4 .*\n.* 0MiB \/ {2}16384MiB \|/);
  });

  it("is only in containers with GPUs", async () => {
    const { container: plain } = cluster().start({ command: ["sleep", "9"] });
    await expect(async () => execute(plain, ["nvidia-smi"])).rejects.toThrow();
  });
});
