import type { Cluster } from "../../cluster/index.js";
import type { ControlRoutes } from "../../server/http/control.js";
import type { TerminalSocketHandler } from "./terminal.js";

/** The resources that one token gives access to. */
export interface PageSite {
  /** The routes by method and path, such as `GET film`. */
  readonly routes: ControlRoutes;
  /** The cluster whose /api, /apis and /mockube can be read. */
  readonly cluster?: Pick<Cluster, "app" | "token">;
  /** Connects a WebSocket to a new shell. Absent if the page has no terminal. */
  readonly terminals?: TerminalSocketHandler;
  /** The ID of the lab's current run, if the page moves from lab to lab. */
  readonly run?: string;
}

/** Finds the site for a token. `address` is the client's IP address. */
export type SiteFinder = (token: string, address: string) => PageSite | undefined;
