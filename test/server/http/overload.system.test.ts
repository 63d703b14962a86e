import tls, { type TLSSocket } from "node:tls";
import { describe, expect, it } from "vitest";
import { secureContextFor } from "../../support/http.js";
import { CORE_DEFAULT, configMap, useTestServer } from "./support.js";

const server = useTestServer();

/** Opens a connection and sends a GET. `session` resumes an earlier TLS session, as most clients do. */
function asking(path: string, session?: Buffer): TLSSocket {
  const { url, ca, token } = server.cluster;
  const socket = tls.connect({
    host: "127.0.0.1",
    port: Number(new URL(url).port),
    secureContext: secureContextFor(ca),
    session,
  });
  socket.write(`GET ${path} HTTP/1.1\r\nHost: test\r\nAuthorization: Bearer ${token}\r\n\r\n`);
  return socket;
}

describe("API server under load", () => {
  it("answers 2,000 concurrent clients", async () => {
    const codeOf = (session?: Buffer) =>
      new Promise<{ code: string; session?: Buffer }>((resolve, reject) => {
        const socket = asking(CORE_DEFAULT, session);
        let next: Buffer | undefined;
        socket.on("session", (ticket) => {
          next = ticket;
        });
        socket.on("error", reject);
        socket.once("data", (data) => {
          socket.destroy();
          resolve({ code: data.toString("latin1", 9, 12), session: next });
        });
      });
    const { session } = await codeOf();
    const answers = await Promise.all(Array.from({ length: 2000 }, () => codeOf(session)));
    expect(answers.filter(({ code }) => code !== "200")).toEqual([]);
  }, 180_000);

  it("closes the watch of a client that stops reading, without affecting others", async () => {
    const { metadata } = (await server.request("get", `${CORE_DEFAULT}/configmaps`)).body;
    const watch = `${CORE_DEFAULT}/configmaps?watch=true&resourceVersion=${metadata.resourceVersion}`;
    const silent = asking(watch).pause();
    const names = Array.from({ length: 32 }, (_, i) => `large-${i}`);
    const reading = server.api.watch(watch, (events) => events.length === names.length, 50_000);
    const text = "x".repeat(900_000);
    for (const name of names)
      await server.api.request("POST", `${CORE_DEFAULT}/configmaps`, { body: configMap(name, { text }) });
    expect((await reading).map(({ object }) => object.metadata.name)).toEqual(names);
    // what had been sent before can still be read; then comes the last chunk
    silent.resume();
    await new Promise<void>((resolve) =>
      silent.on("data", (data: Buffer) => data.subarray(-5).toString() === "0\r\n\r\n" && resolve()),
    );
    silent.destroy();
  });
});
