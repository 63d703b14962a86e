import type { Duplex } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { boot, collector, given } from "./boot.js";
import { cluster, execute } from "./containers.js";

const SERVER = "10.244.1.3";

describe.each(["connects", "waits for the response"])("a client that is killed while it %s", (moment) => {
  it.each([`nc ${SERVER} 80`, `curl ${SERVER}`, `wget -O- ${SERVER}`])("closes its connection: %s", async (line) => {
    const { wires, start } = boot();
    const [asked, allowed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const accepted = Promise.withResolvers<Duplex>();
    // As with a local program, the connection opens only after a round trip.
    wires
      .createStack(SERVER, async () => undefined)
      .relay(async () => {
        asked.resolve();
        await allowed.promise;
        return (connection) => accepted.resolve(connection.on("error", () => {}).resume());
      });
    // Another process keeps the container alive, whose end would close every connection.
    const main = start(["sleep", "1000"], given(""), collector(), collector());
    const client = start(line.split(" "), given(""), collector(), collector());
    await asked.promise;
    if (moment !== "connects") {
      allowed.resolve();
      await accepted.promise;
      await setImmediate();
    }
    client.signal("KILL");
    await client.exited;
    allowed.resolve();

    const connection = await accepted.promise;
    await expect.poll(() => connection.destroyed || connection.readableEnded).toBe(true);
    main.signal("KILL");
  });
});

it("keeps a killed shell's connection open for the child that has inherited it", async () => {
  const { start } = cluster();
  await start({ image: "docker.io/library/nginx:1.27", address: SERVER }).container.whenIdle();
  const { container } = start({ image: "docker.io/library/nginx:1.27" });
  await container.whenIdle();
  const child = "cat /tmp/go; printf 'HEAD / HTTP/1.0\\r\\n\\r\\n' >&3; head -c 12 <&3 >/tmp/response";
  const shell = `exec 3<>/dev/tcp/${SERVER}/80; { ${child}; } & kill -9 $$`;
  const script = 'mkfifo /tmp/go /tmp/response; bash -c "$0"; : >/tmp/go; cat /tmp/response';
  expect((await execute(container, ["bash", "-c", script, shell])).out).toBe("HTTP/1.1 200");
});
