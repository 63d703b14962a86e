/**
 * Exposes the library's object methods as routes, so that clients in other languages can name objects as in kubectl and
 * get the same errors. Even reads use POST. Otherwise, a user who may GET all non-resource URLs could read Secrets
 * through these routes.
 */

import { parseExactly } from "../../api/machinery/json.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import { badRequest } from "../../server/errors.js";
import { type ControlEndpoints, requiredParameter } from "../../server/http/control.js";
import type { ClusterMethods } from "../methods/index.js";
import { booleanParameter, integerParameter, withinParameter } from "./parameters.js";
import { DELETED_RESPONSE, rethrowAsTimeout } from "./wait.js";

const optionalParameter = (query: URLSearchParams, name: string): string | undefined => query.get(name) || undefined;

const PATCH_TYPES = ["strategic", "merge", "json"] as const;

function parsePatchBody(body: Buffer): object {
  const expected = "the patch must be a JSON object, or an array of JSON Patch operations";
  const patch = unlessThrows(() => parseExactly(body.toString()));
  if (typeof patch !== "object" || patch === null) throw badRequest(expected);
  return patch;
}

/**
 * Creates the routes. `mayOpenPorts` is false if the cluster's administrators are not trusted with the host, such as
 * learners in a classroom.
 */
export const objectRoutes = (calls: ClusterMethods, mayOpenPorts: boolean): ControlEndpoints => ({
  "POST objects/get": {
    namesCauses: "inErrors",
    handle: (query) =>
      calls.get(requiredParameter(query, "object"), { namespace: optionalParameter(query, "namespace") }),
  },
  "POST objects/list": {
    namesCauses: "inErrors",
    handle: async (query) => ({
      items: await calls.list(requiredParameter(query, "kind"), {
        namespace: optionalParameter(query, "namespace"),
        allNamespaces: booleanParameter(query, "allNamespaces"),
        labels: optionalParameter(query, "labels"),
        fields: optionalParameter(query, "fields"),
      }),
    }),
  },
  "POST objects/delete": {
    namesCauses: "inErrors",
    async handle(query) {
      await calls
        .delete(requiredParameter(query, "object"), {
          namespace: optionalParameter(query, "namespace"),
          wait: !booleanParameter(query, "noWait"),
          ignoreNotFound: booleanParameter(query, "ignoreNotFound"),
          timeoutMs: withinParameter(query),
        })
        .catch(rethrowAsTimeout);
      return DELETED_RESPONSE;
    },
  },
  "POST objects/patch": {
    namesCauses: "inErrors",
    handle(query, body) {
      const type = PATCH_TYPES.find((name) => name === query.get("type"));
      if (!type && query.get("type")) throw badRequest(`type must be one of ${PATCH_TYPES.join(", ")}`);
      return calls.patch(requiredParameter(query, "object"), parsePatchBody(body), {
        namespace: optionalParameter(query, "namespace"),
        subresource: optionalParameter(query, "subresource"),
        type,
      });
    },
  },
  "POST objects/scale": {
    namesCauses: "inErrors",
    handle(query) {
      const replicas = integerParameter(query, "replicas");
      if (replicas === undefined) throw badRequest("parameter replicas is required");
      return calls.scale(requiredParameter(query, "object"), replicas, {
        namespace: optionalParameter(query, "namespace"),
      });
    },
  },
  "POST port-forward": {
    namesCauses: "inErrors",
    async handle(query) {
      if (!mayOpenPorts) throw badRequest("this cluster opens no ports on its machine: use kubectl port-forward");
      const object = requiredParameter(query, "object");
      const port = requiredParameter(query, "port");
      return { port: await calls.portForward(object, port, { namespace: optionalParameter(query, "namespace") }) };
    },
  },
  "POST logs": {
    namesCauses: "inErrors",
    handle: async (query) => ({
      text: await calls.logs(requiredParameter(query, "object"), {
        namespace: optionalParameter(query, "namespace"),
        container: optionalParameter(query, "container"),
        tail: integerParameter(query, "tail"),
        previous: booleanParameter(query, "previous"),
      }),
    }),
  },
  "POST exec": {
    namesCauses: "inErrors",
    handle: (query, body) =>
      calls.exec(requiredParameter(query, "object"), query.getAll("command"), {
        namespace: optionalParameter(query, "namespace"),
        container: optionalParameter(query, "container"),
        stdin: body.length > 0 ? body : undefined,
      }),
  },
  "POST events": {
    namesCauses: "never",
    handle: async (query) => ({
      items: await calls.events(optionalParameter(query, "object"), {
        namespace: optionalParameter(query, "namespace"),
      }),
    }),
  },
  "POST diagnose": {
    namesCauses: "always",
    handle: async (_, body) => ({ text: await calls.diagnose({ failure: body.toString() }) }),
  },
});
