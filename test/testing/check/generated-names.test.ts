import { expect, it } from "vitest";
import { GeneratedNames } from "../../../testing/check/generated-names.js";

const owned = (name: string, kind: string, owner: string) => ({
  metadata: { name, ownerReferences: [{ apiVersion: "apps/v1", kind, name: owner, uid: "1", controller: true }] },
});
const hook = (name: string) => ({ metadata: { name, annotations: { "helm.sh/hook": "test" } } });

it.each([
  ["pod web-5d4f8-x2k9z at 10.0.0.7 failed.", "pod web at  failed."],
  ["backup-pgsql and backup-mssql", "backup-pgsql and backup-mssql"],
  ["db-0", "db-0"],
  ["smoke-aaaaa, smoke-bbbbb", "smoke, smoke"],
  ["migrate-users", "migrate-users"],
])("turns %j into %j", (text, expected) => {
  const names = new GeneratedNames([hook("smoke-aaaaa"), hook("migrate-users")]);
  names.add({ ...owned("web-5d4f8-x2k9z", "ReplicaSet", "web-5d4f8"), status: { podIP: "10.0.0.7" } });
  names.add(owned("web-5d4f8", "Deployment", "web"));
  names.add(owned("db-0", "StatefulSet", "db"));
  names.add(hook("smoke-bbbbb"));
  names.add(hook("migrate-users"));
  expect(names.stabilize(text)).toBe(expected);
});
