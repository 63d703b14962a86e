import { expect, it } from "vitest";
import { assignPorts } from "../../../labs/class/ports.js";
import type { Roster } from "../../../labs/class/roster.js";

// These ports are above Linux's ephemeral range, so that no other test takes them.
const PAGE_PORT = 65534;
const LAST_PORT = 65535;
const learners = ["ann", "bob"].map((name) => ({ name, id: name }));

it("explains that a class has too few ports above its --port", async () => {
  await expect(assignPorts(learners, PAGE_PORT, undefined, "127.0.0.1")).rejects.toThrow(
    "there are not enough free ports above 65534",
  );
});

it("keeps a returning learner's port after the last port was assigned", async () => {
  const roster: Roster = { token: "", port: PAGE_PORT, lab: "", names: ["bob"], ports: [{ id: "bob", port: 6501 }] };
  expect(await assignPorts(learners, PAGE_PORT, roster, "127.0.0.1")).toEqual({
    pages: PAGE_PORT,
    clusters: [LAST_PORT, 6501],
  });
});
