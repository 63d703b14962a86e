import { EventEmitter } from "node:events";
import type { Server } from "node:http";
import { afterEach, describe, expect, it, vi } from "vitest";
import { createClientTracker } from "../../../../cluster/time/skipping/client-tracker.js";

const POD = "/api/v1/namespaces/default/pods/web-0";

afterEach(() => vi.useRealTimers());

describe("client tracker", () => {
  const server = new EventEmitter();
  const guests = createClientTracker(() => {});
  guests.observeServer(server as Server, () => true);
  /** A request that has been answered. */
  const trackRequest = (socket: { readonly destroyed: boolean }, method: string, url: string): void => {
    const response = Object.assign(new EventEmitter(), { headersSent: true });
    server.emit("request", { method, url, socket }, response);
    response.emit("close");
  };
  it.each([
    [
      "starts a watch",
      (socket: { destroyed: boolean }) =>
        trackRequest(socket, "GET", "/api/v1/namespaces/default/pods?fieldSelector=metadata.name%3Dweb-0&watch=true"),
    ],
    [
      "disconnects",
      (socket: { destroyed: boolean }) => {
        socket.destroyed = true;
      },
    ],
    ["has been idle for 500 ms", () => void vi.advanceTimersByTime(501)],
  ])("pauses skipping after a pod deletion until the client %s", (_, act) => {
    vi.useFakeTimers();
    const socket = { destroyed: false };
    trackRequest(socket, "DELETE", POD);
    trackRequest(socket, "GET", POD);
    expect(guests.hasPendingRequests).toBe(true);
    act(socket);
    expect(guests.hasPendingRequests).toBe(false);
  });
  it("does not pause skipping after other deletions", () => {
    trackRequest({ destroyed: false }, "DELETE", "/api/v1/namespaces/default/configmaps/a");
    trackRequest({ destroyed: false }, "DELETE", "/api/v1/namespaces/default/pods?labelSelector=a%3Db");
    expect(guests.hasPendingRequests).toBe(false);
  });
});
