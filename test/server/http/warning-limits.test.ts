import Fastify from "fastify";
import { expect, it } from "vitest";
import { Warnings } from "../../../server/http/warnings.js";

it.each([
  { name: "skips empty and repeated texts", added: [7, 0, 7, 9], sent: [7, 9] },
  { name: "keeps texts that just fit", added: [4000, 96], sent: [4000, 96] },
  { name: "shortens earlier and later texts", added: [4000, 97, 300], sent: [256, 97, 256] },
  { name: "drops texts when full", added: Array.from({ length: 20 }, (_, i) => 500 + i), sent: Array(16).fill(256) },
])("$name", async ({ added, sent }) => {
  const app = Fastify().get("/", (_, reply) => {
    const warnings = new Warnings(reply);
    for (const length of added) warnings.add("w".repeat(length));
    reply.send();
  });
  const { headers } = await app.inject("/");
  expect(headers.warning).toEqual(sent.map((length) => `299 - "${"w".repeat(length)}"`));
});
