import path from "node:path";
import { expect, it } from "vitest";
import { ROOT } from "../repository/files.js";
import { describeAcceptance } from "../support/kubectl.js";

const CONFIG = path.join(ROOT, "examples/go-operator/config");
const database = (size: string) =>
  `apiVersion: data.example.com/v2\nkind: Database\nmetadata: {name: orders}\nspec: {volume: {size: ${size}}}`;

// `.ci/release` runs the operator itself, where Go and its modules are there
describeAcceptance(
  "the manifests of examples/go-operator",
  (fresh) => {
    it("enforces the CRD's validation rules without the operator", async () => {
      const kubectl = await fresh("operator");
      await kubectl.runOrThrow(`apply -f "${CONFIG}/crd/bases"`);
      await kubectl.runOrThrow("wait --for=condition=established crd/databases.data.example.com");
      await kubectl.runOrThrow(`apply -f "${CONFIG}/samples/data_v2_database.yaml"`);
      expect(
        await kubectl.runOrThrow(
          "get databases --no-headers -o custom-columns=A:.metadata.name,B:.spec.version,C:.spec.replicas",
        ),
      ).toBe("orders   5     3");
      expect(await kubectl.runExpectingFailure("apply -f -", database("9Gi"))).toContain(
        'spec.volume.size: Invalid value: "9Gi": volumes cannot shrink',
      );
      await kubectl.runOrThrow("scale database/orders --replicas=1");
      expect(await kubectl.runOrThrow("get db/orders -o jsonpath={.spec.replicas}")).toBe("1");
    });
    it("installs the webhooks and the operator's RBAC rules", async () => {
      const kubectl = await fresh("webhooks");
      await kubectl.runOrThrow(`apply -k "${CONFIG}/default" --namespace=databases-system`);
      const user = "system:serviceaccount:databases-system:controller-manager";
      for (const [verb, resource, answer] of [
        ["patch", "databases.data.example.com --subresource=status", "yes"],
        ["create", "statefulsets.apps", "yes"],
        ["delete", "persistentvolumeclaims", "no"],
      ])
        expect((await kubectl.run(`auth can-i ${verb} ${resource} --as=${user}`)).stdout.trim()).toBe(answer);
      const { items } = await kubectl.json("get mutatingwebhookconfigurations,validatingwebhookconfigurations");
      expect(items.map((c: { webhooks: { name: string }[] }) => c.webhooks[0].name)).toEqual([
        "mdatabase-v2.kb.io",
        "vdatabase-v2.kb.io",
      ]);
      // writes fail while the webhooks are not running
      expect(await kubectl.runExpectingFailure("apply -f -", database("1Gi"))).toContain(
        'failed calling webhook "mdatabase-v2.kb.io"',
      );
    });
  },
  { nodes: 0 },
);
