import { describe, expect, it, onTestFinished } from "vitest";
import { cluster } from "../containers.js";

describe("agnhost nettest", () => {
  it("fails after 300 seconds without endpoints and 15 rounds, and answers /quit before it exits", async () => {
    const { start, get, clock } = cluster();
    const { container } = start({ image: "registry.k8s.io/e2e-test-images/agnhost:2.63.0", args: ["nettest"] });
    onTestFinished(() => container.kill());
    await container.whenIdle();
    const statusAfter = async (seconds: number): Promise<string> => {
      for (let passed = 0; passed < seconds; passed += 5) {
        clock.advance(5000);
        await container.whenIdle();
      }
      return (await get("/status", 8080)).body;
    };

    expect([await statusAfter(0), await statusAfter(370), await statusAfter(5)]).toEqual([
      "running",
      "running",
      "fail",
    ]);
    expect(await get("/quit", 8080)).toMatchObject({ status: 200, body: "" });
  });

  it("counts peers that are named like properties of Object", async () => {
    const { start, get } = cluster();
    const { container } = start({ image: "registry.k8s.io/e2e-test-images/agnhost:2.63.0", args: ["nettest"] });
    onTestFinished(() => container.kill());
    await container.whenIdle();

    for (const Source of ["__proto__", "constructor", "__proto__"])
      await get("/write", 8080, { method: "POST", body: JSON.stringify({ Source }) });

    const { Received } = JSON.parse((await get("/read", 8080)).body);
    expect(Object.entries(Received)).toEqual([
      ["__proto__", 2],
      ["constructor", 1],
    ]);
  });
});
