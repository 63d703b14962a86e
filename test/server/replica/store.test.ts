import { expect, it, vi } from "vitest";
import { RemoteStore } from "../../../server/replica/store.js";
import { listFingerprint } from "../../../server/replica-pool/fingerprint.js";

it("a replica's commit depends on the first version that it read of each key and list", async () => {
  // The main thread keeps committing while a replica evaluates a write, so each read can see a newer revision.
  let revision = 1;
  const callSync = vi.fn().mockImplementation((method: string, key: string) => {
    const entry = { key, revision, created: 1, text: "{}" };
    return method === "list" ? [entry] : entry;
  });
  const call = vi.fn().mockResolvedValue(3);

  await new RemoteStore({ callSync, call, notify() {} }).write("/a", (_current, draft) => {
    draft.list("/quotas/");
    revision = 2;
    draft.get("/a");
    draft.list("/quotas/");
    return { action: "put", encode: (next) => ({ bytes: Buffer.from(`{"resourceVersion":"${next}"}`) }) };
  });

  const firstReads = { keys: [["/a", 1]], prefixes: [["/quotas/", listFingerprint([{ revision: 1 }])]] };
  expect(call).toHaveBeenCalledWith("commit", expect.objectContaining(firstReads));
});
