import { describe, expect, it } from "vitest";
import { hasTool } from "../../support/tools.js";
import { hasWords } from "../templates.js";
import { BLOCKED } from "./cases/blocked.js";
import { BUILT_INS } from "./cases/built-ins.js";
import { DATA } from "./cases/data.js";
import { DETERMINED } from "./cases/determined.js";
import { EVERYDAY } from "./cases/everyday.js";
import { NETWORK } from "./cases/network.js";
import { OTHERS } from "./cases/others.js";
import { GENERATORS, HELM_RELEASES } from "./cases/owners.js";
import { PLACEMENT } from "./cases/placement.js";
import { RECOVERY } from "./cases/recovery.js";
import { REFERENCES } from "./cases/references.js";
import { STORAGE } from "./cases/storage.js";
import { UPDATES } from "./cases/updates.js";
import { VOLUMES } from "./cases/volumes.js";
import { WORKLOADS } from "./cases/workloads.js";
import { canFollowAdvice, FIX_TEMPLATES, findTemplate, followAdvice } from "./follow.js";

const CASES = {
  blocked: BLOCKED,
  "built-in objects": BUILT_INS,
  data: DATA,
  "determined values": DETERMINED,
  "everyday causes": EVERYDAY,
  generators: GENERATORS,
  "Helm releases": HELM_RELEASES,
  network: NETWORK,
  others: OTHERS,
  placement: PLACEMENT,
  recovery: RECOVERY,
  references: REFERENCES,
  storage: STORAGE,
  updates: UPDATES,
  volumes: VOLUMES,
  workloads: WORKLOADS,
};

it("has a case that follows each fix in the source code", () => {
  const proven = Object.values(CASES).flatMap((cases) =>
    cases.flatMap(({ proves = [], follow }) => (follow ? proves.map(findTemplate) : [])),
  );
  expect(FIX_TEMPLATES.filter((template) => hasWords(template) && !proven.includes(template))).toEqual([]);
});

describe.skipIf(!canFollowAdvice).each(Object.entries(CASES))("following the advice for %s", (_, cases) => {
  it.skipIf(cases === HELM_RELEASES && !hasTool("helm")).for(cases.map((failure) => [failure.name, failure] as const))(
    "recovers from %s",
    ([, failure]) => followAdvice(failure),
  );
});
