/** Serves the addresses of a cluster's Gateways in the simulated network. Only the `gatewayApi` option loads this. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";
import { shouldUpgradeCallback } from "../../api/http/h2c.js";
import type { Gateway, GatewayRoute } from "../../api/kinds/gateway-api.js";
import { keyOf } from "../../client/api.js";
import type { Controller } from "../../client/controller/types.js";
import type { NetworkAddress } from "../../containers/contract/index.js";
import { createGatewayController } from "../../controllers/gateway/index.js";
import { type ListenerPlan, planListener } from "../../controllers/gateway/listeners.js";
import { GatewayObjects } from "../../controllers/gateway/objects.js";
import { servesClass } from "../../controllers/gateway/plan.js";
import { attachedListeners } from "../../controllers/gateway/routes.js";
import type { ServedResources } from "../../controllers/runtime/served-resources.js";
import { badRequest, notFound } from "../../server/errors.js";
import { routeUpgrades } from "../../server/transport/upgrade.js";
import { asSocket } from "../network/kubelet-server.js";
import { hostnamesMatching, matchListener } from "./match.js";
import { GatewayProxy, type GatewayProxyOptions } from "./proxy.js";

export { installClass, installDefinitions } from "./install.js";

interface GatewaysOptions extends GatewayProxyOptions {
  readonly served: ServedResources;
  readonly extraClasses: readonly string[];
}

const addressOf = ({ status }: Gateway): string | undefined => status?.addresses?.[0]?.value;

/** Without a listener for the client's server name there is no certificate, so the handshake fails. */
const terminateTls = (connection: Duplex, listeners: readonly ListenerPlan[]): TLSSocket =>
  new TLSSocket(connection as Socket, {
    isServer: true,
    ALPNProtocols: ["http/1.1"],
    secureContext: matchListener(listeners, "")?.certificate,
    SNICallback: (name, done) => done(null, matchListener(listeners, name.toLowerCase())?.certificate),
  });

export class Gateways {
  readonly controller: Controller;
  private readonly objects: GatewayObjects;
  /** The open connections and their destinations, by the socket that the HTTP server sees. */
  private readonly clients = new Map<Duplex, NetworkAddress & { readonly connection: Duplex }>();
  private server: Server | undefined;

  constructor(private readonly options: GatewaysOptions) {
    this.objects = new GatewayObjects(options.informers, options.served, options.extraClasses);
    this.controller = createGatewayController(this.objects);
  }

  /** Returns the Gateway that mockube serves at an address. */
  gatewayAt(address: string): Gateway | undefined {
    const gateways = address ? this.objects.byIndex<Gateway>("Gateway", "address", address) : [];
    return gateways.find((gateway) => this.serves(gateway));
  }

  /** Returns the addresses of the Gateways that have a working listener on a port. */
  addressesWithPort(port: number): string[] {
    return (this.objects.informer<Gateway>("Gateway")?.list() ?? [])
      .filter((gateway) => this.serves(gateway) && this.listenersOn(gateway, port).length > 0)
      .flatMap((gateway) => addressOf(gateway) ?? []);
  }

  /** Returns the connection handler for an address and port, if a Gateway listens there. */
  findServer(address: string, port: number): ((connection: Duplex) => void) | undefined {
    const listeners = this.listenersOn(this.gatewayAt(address), port);
    if (listeners.length === 0) return undefined;
    return (connection) => {
      const socket = listeners[0].protocol === "HTTPS" ? terminateTls(connection, listeners) : asSocket(connection);
      // Destroying an in-process connection would discard what the client has not read yet.
      Object.assign(socket, { destroySoon: () => socket.end() });
      for (const stream of [connection, socket]) stream.on("error", () => stream.destroy());
      this.clients.set(socket, { address, port, connection });
      socket.once("close", () => this.clients.delete(socket));
      this.server ??= this.createHttpServer();
      this.server.emit("connection", socket);
    };
  }

  /** Finds a listener by its port or name. Throws an API error with the reason if it serves no traffic. */
  locateListener(namespace: string, name: string, portOrName: number | string): NetworkAddress {
    const gateway = this.objects.gateway(namespace, name);
    if (!gateway) throw notFound({ group: "gateway.networking.k8s.io", resource: "gateways" }, name);
    const subject = `Gateway ${namespace}/${name}`;
    if (!this.serves(gateway))
      throw badRequest(`${subject} has the class ${gateway.spec?.gatewayClassName}, which mockube does not serve`);
    const listeners = (gateway.spec?.listeners ?? [])
      .filter((listener) => listener.port === portOrName || listener.name === portOrName)
      .map((listener) => planListener(this.objects, gateway, listener));
    const listener = listeners.find(({ failure }) => !failure) ?? listeners[0];
    if (!listener) throw badRequest(`${subject} has no listener ${portOrName}`);
    if (listener.failure) throw badRequest(`listener ${listener.name} of ${subject}: ${listener.failure.message}`);
    const address = addressOf(gateway);
    if (!address) throw badRequest(`${subject} has no address`);
    return { address, port: listener.port };
  }

  async dialListener(namespace: string, name: string, portOrName: number | string): Promise<Duplex> {
    const { address, port } = this.locateListener(namespace, name, portOrName);
    return this.options.connect(address, port);
  }

  /**
   * Returns the address of the Gateway whose listener or route has the best hostname for a host, as external DNS
   * records would. Throws if that fits several Gateways, or only a route that none serves.
   */
  resolveHostname(host: string, port: number): string | undefined {
    const { objects } = this;
    const candidates = (objects.informer<Gateway>("Gateway")?.list() ?? []).flatMap((gateway) => {
      const listener = this.serves(gateway) && matchListener(this.listenersOn(gateway, port), host);
      return listener && addressOf(gateway) ? { gateway, listener } : [];
    });
    for (const hostname of hostnamesMatching(host).filter(Boolean)) {
      const found = candidates.filter(
        ({ gateway, listener }) =>
          listener.hostname === hostname ||
          objects
            .routesWithHostname(gateway, hostname)
            .some((route) => attachedListeners(objects, route, gateway).includes(listener.name)),
      );
      const choices = found.map(({ gateway }) => `${keyOf(gateway)} at ${addressOf(gateway)}`);
      if (found.length > 1) throw new Error(`several Gateways serve ${host}: ${choices.join(", ")}`);
      if (found.length === 1) return addressOf(found[0].gateway);
    }
    const route = objects
      .informer<GatewayRoute>("HTTPRoute")
      ?.list()
      .find(({ spec }) => spec?.hostnames?.includes(host));
    if (!route) return undefined;
    const message = `HTTPRoute ${keyOf(route)} has the hostname ${host}, but no working listener on port ${port} serves it`;
    throw Object.assign(new Error(message), { code: "ENOTFOUND" });
  }

  stop(): void {
    for (const socket of this.clients.keys()) socket.destroy();
  }

  serves({ spec }: Gateway): boolean {
    return servesClass(this.objects, spec?.gatewayClassName);
  }

  /** The working listeners of a port. They all have the same protocol. */
  private listenersOn(gateway: Gateway | undefined, port: number): ListenerPlan[] {
    if (!Array.isArray(gateway?.spec?.listeners)) return [];
    return gateway.spec.listeners
      .filter((listener) => listener.port === port)
      .map((listener) => planListener(this.objects, gateway, listener))
      .filter(({ failure }) => !failure);
  }

  private createHttpServer(): Server {
    const proxy = new GatewayProxy(this.objects, this.options);
    const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const { socket } = request;
      const client = this.clients.get(socket);
      const serverName = socket instanceof TLSSocket ? (socket.servername || "").toLowerCase() : undefined;
      // The Gateway may have changed since the connection was opened.
      const gateway = client && this.gatewayAt(client.address);
      const listeners = this.listenersOn(gateway, client?.port ?? 0);
      if (!gateway || listeners[0]?.protocol !== (serverName === undefined ? "HTTP" : "HTTPS")) socket.destroy();
      else await proxy.serve(request, response, { gateway, listeners, serverName, connection: client.connection });
    };
    const serve = (request: IncomingMessage, response: ServerResponse): void =>
      void respond(request, response).catch(() => response.destroy());
    const server = createServer({ keepAliveTimeout: 0, requestTimeout: 0, shouldUpgradeCallback }, serve);
    routeUpgrades(server, serve);
    return server;
  }
}
