/**
 * The web UI's routes: static files, read-only access to the cluster's API, and the additional routes that a request's
 * token gives access to.
 */
import { type IncomingMessage, METHODS, type RequestListener } from "node:http";
import { PassThrough, pipeline, Readable } from "node:stream";
import Fastify, {
  errorCodes,
  type FastifyInstance,
  type FastifyReply,
  type FastifyRequest,
  type RouteShorthandOptionsWithHandler,
} from "fastify";
import { describeError, UserError } from "../../host/user-error.js";
import { ApiError } from "../../server/errors.js";
import { type ControlRoutes, FROM_PAGE_HEADER } from "../../server/http/control.js";
import { MAX_FILE_BYTES } from "../protocol/editor.js";
import type { LateFailure } from "../requests/api.js";
import { addFileRoutes } from "./files.js";
import { isCrossOrigin, isServedHost, type PageHosts } from "./hosts.js";
import type { PageSite, SiteFinder } from "./site.js";

const MAX_BODY_BYTES = 64 * 1024;
/** The control API answers only on the routes that declare `isOpenToPage`. */
const CLUSTER_PATHS = ["/api/*", "/apis/*", "/mockube/*"];

class HttpError extends Error {
  constructor(
    readonly statusCode: number,
    message: string,
  ) {
    super(message);
  }
}

/** A stub schema compiler. No route has a schema, and this stops Fastify from loading its real compilers. */
const noSchemas = (): never => {
  throw new Error("routes of the web UI cannot have a schema");
};

const parseUrl = (url = "/"): URL => new URL(url, "http://page");

/**
 * Sends a JSON response. It is passed as a Buffer, because Fastify would add a charset to the content type of an object
 * or string.
 */
const sendJson = (reply: FastifyReply, statusCode: number, body: object): FastifyReply =>
  reply
    .code(statusCode)
    .type("application/json")
    .send(Buffer.from(JSON.stringify(body)));

function toErrorResponse(error: unknown): [statusCode: number, body: { readonly message?: string }] {
  if (error instanceof ApiError) return [error.code, error.status];
  if (error instanceof HttpError) return [error.statusCode, { message: error.message }];
  if (error instanceof errorCodes.FST_ERR_CTP_BODY_TOO_LARGE) return [413, { message: "this is too long" }];
  return [error instanceof UserError ? 409 : 500, { message: describeError(error) }];
}

const sendError = (error: unknown, _request: FastifyRequest, reply: FastifyReply): FastifyReply =>
  sendJson(reply, ...toErrorResponse(error));

/** Proxies give up on a silent response, commonly after 30 or 60 seconds. */
const KEEP_ALIVE_MS = 20_000;

/**
 * Sends a route's result. A slow one, such as a check's, is preceded by white space, which JSON allows. The status has
 * then been sent, so a failure becomes a `LateFailure`.
 */
async function sendResult(reply: FastifyReply, pending: object | Promise<object>): Promise<FastifyReply> {
  let slowBody: PassThrough | undefined;
  const timer = setInterval(() => {
    if (!slowBody) {
      slowBody = new PassThrough();
      void reply.type("application/json").header("x-accel-buffering", "no").send(slowBody);
    }
    slowBody.write("\n");
  }, KEEP_ALIVE_MS).unref();
  try {
    const result = await pending;
    if (!slowBody)
      return result instanceof Readable
        ? reply.type("application/x-ndjson").send(result)
        : sendJson(reply, 200, result);
    if (result instanceof Readable) pipeline(result, slowBody, () => {});
    else slowBody.end(JSON.stringify(result));
  } catch (error) {
    if (!slowBody) throw error;
    const [code, { message = "" }] = toErrorResponse(error);
    slowBody.end(JSON.stringify({ lateFailure: { code, message } } satisfies LateFailure));
  } finally {
    clearInterval(timer);
  }
  return reply;
}

/**
 * Returns the routes and cluster that the request's token gives access to. Throws a 401 for an unknown token, and a 403
 * for a disallowed Host or Origin. Routes call this in `onRequest` hooks, so that the body of a rejected request is
 * never read.
 */
function authenticate(request: IncomingMessage, hosts: PageHosts, siteOf: SiteFinder): PageSite {
  const token = (request.headers.authorization ?? "").replace(/^Bearer */, "");
  const site = siteOf(token, request.socket.remoteAddress ?? "");
  if (!site) throw new HttpError(401, "this link does not work any more: `mockube ui` opens a new one");
  if (!isServedHost(hosts, request.headers.host))
    throw new HttpError(403, "the web UI is not served at this address: `mockube ui` prints its URL");
  if (isCrossOrigin(request, hosts)) throw new HttpError(403, "cross-origin requests are not allowed");
  return site;
}

export async function createRequestListener(hosts: PageHosts, siteOf: SiteFinder): Promise<RequestListener> {
  const app = Fastify({
    bodyLimit: MAX_BODY_BYTES,
    exposeHeadRoutes: false,
    schemaController: { compilersFactory: { buildValidator: noSchemas, buildSerializer: noSchemas } },
    // Resolve `.` and `..` segments before routing. Escape `%`, so that routes are matched against the undecoded path.
    rewriteUrl: ({ url }) => parseUrl(url).pathname.replaceAll("%", "%25"),
  });
  app.setErrorHandler(sendError);
  app.removeAllContentTypeParsers();
  app.addContentTypeParser("*", { parseAs: "buffer" }, (_request, body, done) => done(null, body));
  app.decorateRequest("cluster", null);
  app.decorateRequest("siteRoute", null);
  // Register every HTTP method with Fastify, so that uncommon ones get the same checks and errors as the rest.
  for (const method of METHODS) if (!app.supportedMethods.includes(method)) app.addHttpMethod(method);

  addFileRoutes(app);
  addClusterApiRoutes(app, hosts, siteOf);
  addSiteRoutes(app, hosts, siteOf);
  await app.ready();
  return app.routing;
}

/** Passes GET requests on to the cluster's API server, with the cluster's token in place of the page's token. */
function addClusterApiRoutes(app: FastifyInstance, hosts: PageHosts, siteOf: SiteFinder): void {
  for (const path of CLUSTER_PATHS) {
    app.all(path, {
      async onRequest(request) {
        const { cluster } = authenticate(request.raw, hosts, siteOf);
        if (!cluster || request.method !== "GET") throw new HttpError(405, "the web UI is read-only here");
        request.setDecorator("cluster", cluster);
      },
      async handler(request, reply) {
        const cluster = request.getDecorator<NonNullable<PageSite["cluster"]>>("cluster");
        request.raw.url = request.originalUrl;
        request.raw.headers.authorization = `Bearer ${cluster.token}`;
        request.raw.headers[FROM_PAGE_HEADER] = "true";
        cluster.app(request.raw, reply.raw);
        return reply.hijack();
      },
    });
  }
}

/**
 * Adds one wildcard route that dispatches all remaining requests. The available routes cannot be registered in advance,
 * because they depend on the token and on a class's current lab.
 */
function addSiteRoutes(app: FastifyInstance, hosts: PageHosts, siteOf: SiteFinder): void {
  const options: RouteShorthandOptionsWithHandler = {
    async onRequest(request) {
      const { routes } = authenticate(request.raw, hosts, siteOf);
      const name = `${request.method} ${request.url.slice(1)}`;
      if (!Object.hasOwn(routes, name)) throw new HttpError(404, "there is nothing here");
      request.setDecorator("siteRoute", routes[name]);
      // Drop Content-Type. The routes accept raw bytes, and Fastify would reject a malformed header.
      delete request.raw.headers["content-type"];
    },
    async handler(request, reply) {
      const route = request.getDecorator<ControlRoutes[string]>("siteRoute");
      const result = route(
        parseUrl(request.originalUrl).searchParams,
        (request.body as Buffer | undefined) ?? Buffer.alloc(0),
      );
      return sendResult(reply, result);
    },
  };
  app.all("/*", options);
  // Only the editor sends whole files.
  for (const route of ["/lab/file", "/lab/dry-run"]) app.post(route, { ...options, bodyLimit: MAX_FILE_BYTES });
}
