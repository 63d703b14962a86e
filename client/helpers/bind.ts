import type { ApiObject } from "../../api/kinds/object.js";
import type { ResourceClient } from "../client.js";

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

/** Binds a client's methods so that they can be destructured: `const { get } = bindResource(pods)`. */
export const bindResource = <T extends ApiObject>(resource: ResourceClient<T>): ResourceClient<T> =>
  Object.fromEntries(
    METHODS.map((name) => [name, (resource[name] as () => unknown).bind(resource)]),
  ) as unknown as ResourceClient<T>;
