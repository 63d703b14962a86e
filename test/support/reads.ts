/**
 * Counts how often parts of a value are read. The count shows quadratic work, and does not depend on the load of the
 * machine.
 */
export function countReads<T>(value: T, use: (value: T) => unknown): number {
  let reads = 0;
  const seen = new Map<object, object>();
  const watched = <V>(part: V): V => {
    if (typeof part !== "object" || part === null) return part;
    let proxy = seen.get(part);
    if (!proxy) {
      proxy = new Proxy(part, {
        get(target, key, receiver) {
          reads++;
          return watched(Reflect.get(target, key, receiver));
        },
      });
      seen.set(part, proxy);
    }
    return proxy as V;
  };
  use(watched(value));
  return reads;
}

/** How many more reads there are with four times as many items. For linear work it is about four. */
export function readGrowthFactor<T>(make: (items: number) => T, use: (value: T) => unknown, items = 100): number {
  const reads = (count: number): number => countReads(make(count), use);
  const none = reads(0);
  return (reads(4 * items) - none) / (reads(items) - none);
}
