import { once } from "node:events";
import { connect } from "node:net";
import { expect, it } from "vitest";
import { addLengthPrefix } from "../../api/dns-wire/frames.js";
import { pagePlugin } from "../../dns/plugins/web.js";
import { listen } from "../../dns/transports/responder.js";
import { assertNoListener } from "../../host/ports/host-ports.js";
import { freePort, hasIpv6 } from "../support/ports.js";

const HOST = "127.0.0.1";

it("answers over TCP on both loopback addresses, until it stops", async () => {
  const { port, stop } = await listen(HOST, await freePort(), (message) => message);
  const query = addLengthPrefix(Buffer.alloc(12, 1));
  const socket = connect(port, hasIpv6 ? "::1" : HOST).end(query);
  expect(await once(socket, "data").finally(stop)).toEqual([query]);
  await assertNoListener(HOST, port);
});

it("serves a plugin's page on both loopback addresses, until it stops", async () => {
  const port = await freePort();
  const plugin = pagePlugin("health", {}, { host: HOST, port }, { path: "/", respond: () => ({ text: "OK" }) });
  await plugin.start?.();
  const page = fetch(`http://${hasIpv6 ? "[::1]" : HOST}:${port}`).then((response) => response.text());
  expect(await page.finally(() => plugin.stop?.())).toBe("OK");
  await assertNoListener(HOST, port);
});
