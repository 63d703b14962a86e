import { afterEach, describe, expect, it, vi } from "vitest";
import { configMap } from "../../../api/kinds/core/configmap/index.js";
import { storageKey } from "../../../api/kinds/kind.js";
import { diffObjects, type StoredObjects } from "../../../cluster/state/stored-objects.js";
import type { KeyValue } from "../../../storage/index.js";

const KEY = storageKey(configMap, "default", "theme");

/** A store with one ConfigMap. Like a packed store, it returns a new, unparsed entry for each read. */
function storeWith(revision: number, color: string): StoredObjects {
  const metadata = { name: "theme", namespace: "default", resourceVersion: String(revision) };
  const bytes = Buffer.from(JSON.stringify({ metadata, data: { color } }));
  const get = (): KeyValue => ({ key: KEY, revision, created: 1, bytes, memo: undefined });
  return { kinds: [configMap], store: { get, list: () => ({ entries: [get()] }) } };
}

afterEach(() => vi.restoreAllMocks());

describe("diffObjects", () => {
  it("skips an unchanged object without parsing it", () => {
    const parse = vi.spyOn(JSON, "parse");
    const changes = diffObjects(storeWith(5, "red"), storeWith(5, "red"));
    expect(parse).not.toHaveBeenCalled();
    expect(changes.size).toBe(0);
  });

  it("skips an object that differs only in its resourceVersion", () => {
    expect(diffObjects(storeWith(9, "red"), storeWith(5, "red")).size).toBe(0);
  });

  it("writes an object that another history has changed at the same revision", () => {
    const changes = diffObjects(storeWith(5, "red"), storeWith(5, "tan"));
    expect(changes.get(KEY)?.action).toBe("put");
  });
});
