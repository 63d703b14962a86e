import { expect, it } from "vitest";
import { describeMissingClasses } from "../../cli/commands/data/storage-classes.js";
import type { Fixture } from "../support/fixture.js";

const claim = (name: string, storageClassName?: string) => ({
  metadata: { namespace: "shop", name },
  spec: { storageClassName },
});
const standard = {
  metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
};
const gp2 = { metadata: { name: "gp2" } };

it("lists the available StorageClasses for imported claims whose class is missing", () => {
  const claims = [
    claim("a"),
    claim("b", "standard"),
    claim("c", "fast"),
    claim("d", "fast"),
    claim("e", "manual"),
    claim("f", ""),
  ];
  const sets = [
    { metadata: { namespace: "shop", name: "db" }, spec: { volumeClaimTemplates: [claim("data", "ssd")] } },
  ];
  const volumes = [{ metadata: { name: "own" }, spec: { storageClassName: "manual" } }];
  expect(describeMissingClasses({ claims, sets, volumes, classes: [gp2, standard] } as Fixture)).toEqual([
    "claim shop/c is waiting for storage class fast, which does not exist: there are gp2, standard (default). Use --environment for other classes",
    "StatefulSet shop/db is waiting for storage class ssd, which does not exist: there are gp2, standard (default). Use --environment for other classes",
  ]);
  expect(describeMissingClasses({ claims, sets: [], volumes, classes: [standard] } as Fixture)).toHaveLength(1);
  expect(describeMissingClasses({ claims: [claim("c", "fast")], sets: [], volumes, classes: [] })[0]).toMatch(
    /: there are none\./,
  );
});
