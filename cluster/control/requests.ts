import { Readable } from "node:stream";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { AuditBroadcaster } from "../../server/audit/broadcaster.js";
import { FORMATS } from "../../server/audit/event.js";
import type { AuditPolicy } from "../../server/audit/policy.js";
import { createAuditSink } from "../../server/audit/sink.js";
import { type RequestSelection, SELECTION_OPTIONS } from "../../server/faults/selection.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import { createRequestFilter, type RecordedRequests } from "../audit/request-recorder.js";
import { booleanParameter } from "./parameters.js";

/** A client that falls this far behind is disconnected. */
const MAX_UNREAD_BYTES = 64 * 1024 * 1024;

/** Parses a request filter from a query string. A repeated parameter becomes an array. */
const parseRequestSelection = (query: URLSearchParams, names: readonly string[]): RequestSelection =>
  Object.fromEntries(names.filter((name) => query.has(name)).map((name) => [name, query.getAll(name)]));

/**
 * The routes for `/mockube/requests/recorded`. GET returns the recorded requests that match a filter such as
 * `?verb=patch`. POST clears them and restarts recording.
 */
export const recordedRequestRoutes = (requests: RecordedRequests): ControlEndpoints => ({
  "POST requests/recorded": {
    namesCauses: "never",
    handle() {
      requests.clear();
      return { items: [] };
    },
  },
  "GET requests/recorded": {
    namesCauses: "never",
    handle: (query) => ({
      items: requests(parseRequestSelection(query, [...query.keys()])),
      dropped: requests.dropped,
    }),
  },
});

/**
 * `GET /mockube/requests` streams new requests as audit events, one per line. The `objects` parameter adds bodies, and
 * parameters such as `verb=patch` filter the stream.
 */
export const requestRoutes = (
  broadcaster: AuditBroadcaster,
  now: () => number,
  kinds: KindCatalogue,
): ControlEndpoints => ({
  "GET requests": {
    namesCauses: "never",
    handle(query) {
      const includesBodies = booleanParameter(query, "objects");
      const selection = parseRequestSelection(query, SELECTION_OPTIONS);
      const matches = Object.keys(selection).length > 0 ? createRequestFilter(selection, kinds) : () => true;
      const policy: AuditPolicy = {
        omitStages: ["RequestReceived"],
        rules: [{ level: "None", namespaces: ["kube-node-lease"] }, { level: includesBodies ? "Request" : "Metadata" }],
      };

      const lines = new Readable({
        read() {},
        destroy(error, done) {
          unsubscribe();
          done(error);
        },
      });
      const unsubscribe = broadcaster.subscribe(
        createAuditSink(policy, now, [
          (event) => {
            if (!matches(event)) return;
            if (lines.readableLength > MAX_UNREAD_BYTES) lines.destroy();
            else lines.push(FORMATS.json(event));
          },
        ]),
      );
      return lines;
    },
  },
});
