/** Serves the web UI of one cluster. */
import { createHmac } from "node:crypto";
import type { Cluster } from "../../cluster/index.js";
import { listenTcp } from "../../cluster/network/tcp-listener.js";
import { isPortUnavailable } from "../../host/ports/host-ports.js";
import type { ControlRoutes } from "../../server/http/control.js";
import type { NoCourse } from "../protocol/lab.js";
import { type HistoryStream, recordHistory } from "./history.js";
import { createSiteLookup, startPageServer } from "./server.js";
import type { PageSite } from "./site.js";

/** The web UI's default port. If it is taken, any free port is used. */
const DEFAULT_PORT = 6480;

export interface ClusterPage {
  readonly url: string;
  close(): void;
}

/**
 * Derives the web UI's token, which cannot be used to authenticate to the cluster. It changes only with the cluster's
 * credentials, so an open page survives a restart.
 */
export const pageToken = ({ token }: Pick<Cluster, "token">): string =>
  createHmac("sha256", token).update("page").digest("base64url");

interface ClusterSite extends PageSite {
  stop(): void;
}

/**
 * Creates the web UI's routes for a cluster. `GET film` streams the cluster's history of changes. Recording starts at
 * the first request to that route.
 */
export function createClusterSite(cluster: Cluster, extraRoutes: ControlRoutes = {}): ClusterSite {
  let stream: HistoryStream | undefined;
  return {
    cluster,
    routes: {
      "GET lab": (): NoCourse => ({}),
      ...extraRoutes,
      "GET film": () => {
        stream ??= recordHistory(cluster);
        return stream.streamLines();
      },
    },
    stop: () => stream?.stop(),
  };
}

interface PageAddress {
  readonly host?: string;
  readonly port?: number;
}

/** Throws if the port is in use. Call it before starting the cluster, to fail early. */
export async function assertPortFree({ host = "127.0.0.1", port = 0 }: PageAddress): Promise<void> {
  const listener = await listenTcp(host, port, (socket) => socket.destroy());
  listener.close();
}

/** Serves one site. Without a port, it uses the default port, or else any free port. */
export async function servePage({ host = "127.0.0.1", port }: PageAddress, token: string, site: () => PageSite) {
  const open = (portToTry: number) => startPageServer(host, portToTry, createSiteLookup([[token, site]]));
  const pages = await open(port ?? DEFAULT_PORT).catch((error: NodeJS.ErrnoException) => {
    if (port !== undefined || !isPortUnavailable(error)) throw error;
    return open(0);
  });
  return { url: pages.urlFor(token), close: pages.close };
}

export async function serveClusterPage(cluster: Cluster, address: PageAddress = {}): Promise<ClusterPage> {
  const site = createClusterSite(cluster);
  const { url, close } = await servePage(address, pageToken(cluster), () => site);
  return {
    url,
    close() {
      site.stop();
      close();
    },
  };
}
