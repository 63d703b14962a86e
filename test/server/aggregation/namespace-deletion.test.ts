import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { deleteNamespaceContent } from "../../../server/aggregation/namespace-deletion.js";

const CATS = "/apis/pets.example.com/v1/namespaces/house/cats";

/** Empties a namespace at a server that answers the deletion of each cat with the given status code. */
async function deleteCats(verbs: readonly string[], statusByName: Readonly<Record<string, number>>) {
  const names = new Set(Object.keys(statusByName));
  const server = createServer({ requireHostHeader: false }, ({ method, url = "" }, response) => {
    if (method === "GET")
      return void response.end(JSON.stringify({ items: [...names].map((name) => ({ metadata: { name } })) }));
    const name = decodeURIComponent(url.slice(`${CATS}/`.length));
    const status = statusByName[name] ?? 405;
    if (status === 200 || status === 404) names.delete(name);
    response.writeHead(status).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const transport = { host: "pets", connect: async () => connect(port, "127.0.0.1") };
  const version = { version: "v1", resources: [{ resource: "cats", scope: "Namespaced", verbs }] };
  const result = await deleteNamespaceContent(transport, "pets.example.com", version, "house");
  return { ...result, names: [...names] };
}

it("deletes aggregated objects one by one if their resource lacks deletecollection", async () => {
  expect(await deleteCats(["list", "delete"], { gone: 404, "top cat": 200, terminating: 202 })).toEqual({
    names: ["terminating"],
    remaining: new Map([["cats.pets.example.com", 1]]),
    errors: [],
  });
});

it("reports a failure to delete an aggregated object", async () => {
  const { errors } = await deleteCats(["list", "delete"], { tom: 503 });
  expect(errors).toEqual(["the server is currently unable to handle the request"]);
});

it("skips read-only aggregated resources", async () => {
  expect(await deleteCats(["get", "list"], { tom: 200 })).toEqual({ names: ["tom"], remaining: new Map(), errors: [] });
});
