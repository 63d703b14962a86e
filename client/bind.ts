import type { KubeObject } from "../api/kinds/object.js";
import type { Client, ResourceClient, ResourceRef } from "./client.js";

const METHODS = [
  "get",
  "list",
  "create",
  "update",
  "updateStatus",
  "modify",
  "patch",
  "delete",
  "getScale",
  "updateScale",
  "createSubresource",
] as const satisfies readonly (keyof ResourceClient)[];

/** The same client, with methods that also work on their own: `const { get } = client.resource(pods)`. */
export const bindClient = (client: Client): Client => ({
  as: (user, fieldManager) => bindClient(client.as(user, fieldManager)),
  resource: <T extends KubeObject>(ref: ResourceRef) => bindResource(client.resource<T>(ref)),
});

export const bindResource = <T extends KubeObject>(resource: ResourceClient<T>): ResourceClient<T> =>
  Object.fromEntries(
    METHODS.map((name) => [name, (resource[name] as () => unknown).bind(resource)]),
  ) as unknown as ResourceClient<T>;
