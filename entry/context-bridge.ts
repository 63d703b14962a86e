/**
 * Passes values between the library in Node's main context and a test in Jest's. Each context has its own `Object`,
 * `Array`, `Error` and `Promise`, so `instanceof` and `toStrictEqual` would reject the other's values.
 *
 * - Plain data and errors are copied. A proxy would not survive `structuredClone`.
 * - Functions, and objects with methods, get a *mirror* that forwards to the original and converts whatever passes.
 * - Node's own objects, such as buffers, streams and responses, pass unchanged, because both contexts share their classes.
 *   So do collections, dates, and instances of the test's classes.
 */
import { EventEmitter } from "node:events";
import { inspect, types } from "node:util";

type ContextGlobals = typeof globalThis;

const BUILT_IN_CLASSES = [
  "Object",
  "Error",
  "AggregateError",
  "RangeError",
  "ReferenceError",
  "SyntaxError",
  "TypeError",
  "URIError",
] as const;
const DISPOSE_SYMBOLS = ["dispose", "asyncDispose"] as const;

const hasBehaviour = (object: object): boolean =>
  Reflect.ownKeys(object).some((key) => {
    const { get, value } = Reflect.getOwnPropertyDescriptor(object, key) ?? {};
    return get !== undefined || typeof value === "function";
  });

/** Apart from event emitters, the classes of Node and of JavaScript have a tag. Generators yield the library's values. */
const isLibraryInstance = (object: object): boolean =>
  types.isGeneratorObject(object) ||
  (Object.prototype.toString.call(object) === "[object Object]" && !(object instanceof EventEmitter));

function hasSameEntries(first: object, second: object): boolean {
  const [keys, otherKeys] = [first, second].map(Reflect.ownKeys);
  return (
    keys.length === otherKeys.length &&
    keys.every((key, i) => key === otherKeys[i] && Object.is(Reflect.get(first, key), Reflect.get(second, key)))
  );
}

/** One direction of the bridge. */
class ContextCrossing {
  private readonly back: ContextCrossing;
  /** What each object is on the other side. An object that crosses twice, or comes back, keeps its identity. */
  private readonly counterparts = new WeakMap<object, object>();
  /** The same for plain data, whose counterpart is valid only while both have the same content. */
  private readonly copies = new WeakMap<object, object>();
  /** The copies that are being filled, to which a cycle leads back. */
  private readonly unfinished = new Map<object, object>();
  private readonly mirrors = new WeakSet<object>();

  constructor(
    private readonly from: ContextGlobals,
    private readonly to: ContextGlobals,
    private readonly mirrorsInstance: (object: object) => boolean,
    back?: ContextCrossing,
  ) {
    this.back = back ?? new ContextCrossing(to, from, () => false, this);
    for (const name of BUILT_IN_CLASSES)
      this.counterparts.set(from[name], to[name]).set(from[name].prototype, to[name].prototype);
  }

  readonly convert = <T>(value: T): T => (Object(value) === value ? (this.convertObject(value as object) as T) : value);

  private readonly rethrow = (error: unknown): never => {
    throw this.convert(error);
  };

  private convertObject(source: object): object {
    const known = this.counterparts.get(source) ?? this.unfinished.get(source);
    // The source may have gained properties since it last crossed.
    if (known) return this.mirrors.has(known) ? this.forwardProperties(source, known) : known;

    const prototype = Object.getPrototypeOf(source);
    if (prototype !== null && !Object.prototype.isPrototypeOf.call(this.from.Object.prototype, source)) return source;
    if (typeof source === "function") return this.mirrorFunction(source as () => unknown);
    if (Array.isArray(source)) return this.copyData(source, new this.to.Array(source.length));
    if (prototype === null || prototype === this.from.Object.prototype)
      return hasBehaviour(source)
        ? this.mirrorObject(source)
        : this.copyData(source, Object.create(this.mirrorPrototype(prototype)));
    if (types.isPromise(source)) return this.followPromise(source);
    if (Error.isError(source) && !(Symbol.toStringTag in source)) return this.copyError(source);
    return this.mirrorsInstance(source) ? this.mirrorObject(source) : source;
  }

  private pair<T extends object>(source: object, counterpart: T): T {
    this.counterparts.set(source, counterpart);
    this.back.counterparts.set(counterpart, source);
    return counterpart;
  }

  /** V8 finds the test's line for an error's stack along a chain of `then`, which a new promise would break. */
  private followPromise(source: Promise<unknown>): object {
    return this.pair(source, Object.setPrototypeOf(source.then(this.convert, this.rethrow), this.to.Promise.prototype));
  }

  private copyProperties(source: object, copy: object): object {
    for (const key of Reflect.ownKeys(source)) {
      const value = this.convert(Reflect.get(source, key));
      const enumerable = Object.prototype.propertyIsEnumerable.call(source, key);
      // This skips an array's length, and treats a key named `__proto__` like any other.
      Reflect.defineProperty(copy, key, { value, enumerable, writable: true, configurable: true });
    }
    return Object.isFrozen(source) ? Object.freeze(copy) : copy;
  }

  private copyData(source: object, copy: object): object {
    this.unfinished.set(source, copy);
    try {
      this.copyProperties(source, copy);
    } finally {
      this.unfinished.delete(source);
    }
    const earlier = this.copies.get(source);
    if (earlier && hasSameEntries(earlier, copy)) return earlier;
    this.copies.set(source, copy);
    this.back.copies.set(copy, source);
    return copy;
  }

  private copyError(source: Error): object {
    const copy = Object.setPrototypeOf(new this.to.Error(), this.mirrorPrototype(Object.getPrototypeOf(source)));
    return this.copyProperties(source, this.pair(source, copy));
  }

  private mirrorPrototype(prototype: object | null): object | null {
    return prototype && (this.counterparts.get(prototype) ?? this.mirrorObject(prototype));
  }

  private mirrorObject(source: object): object {
    const mirror = this.pair(source, Object.create(this.mirrorPrototype(Object.getPrototypeOf(source))));
    // Node would print each property as [Getter/Setter]. The instances of a class must not inherit this.
    if (!Object.hasOwn(source, "constructor"))
      Object.defineProperty(mirror, inspect.custom, { value: () => source, configurable: true });
    return this.forwardProperties(source, mirror);
  }

  private mirrorFunction(source: (...args: unknown[]) => unknown): object {
    const { back, attempt } = this;
    function mirror(this: object, ...args: unknown[]): unknown {
      const converted = args.map(back.convert);
      if (!new.target) return attempt(() => Reflect.apply(source, back.counterparts.get(this) ?? this, converted));
      const instance = attempt(() => Reflect.construct(source, converted));
      return Object.setPrototypeOf(instance, new.target.prototype);
    }
    this.pair(source, mirror);
    Object.defineProperties(mirror, { name: { value: source.name }, length: { value: source.length } });
    if (source.prototype) mirror.prototype = this.mirrorPrototype(source.prototype);
    return this.forwardProperties(source, mirror);
  }

  /** Runs code of the source's context, and converts its result or its error. */
  private readonly attempt = (run: () => unknown): unknown => {
    try {
      return this.convert(run());
    } catch (error) {
      return this.rethrow(error);
    }
  };

  /** Where V8 lacks the symbols of `using`, Node adds them only to the main context, and a test may have its own. */
  private convertKey(key: PropertyKey): PropertyKey {
    const name = DISPOSE_SYMBOLS.find((candidate) => this.from.Symbol[candidate] === key);
    return name ? this.to.Symbol[name] : key;
  }

  private forwardProperties(source: object, mirror: object): object {
    const { back, attempt } = this;
    this.mirrors.add(mirror);
    for (const key of Reflect.ownKeys(source)) {
      const mirrorKey = this.convertKey(key);
      if (Object.hasOwn(mirror, mirrorKey)) continue;
      Reflect.defineProperty(mirror, mirrorKey, {
        enumerable: Object.prototype.propertyIsEnumerable.call(source, key),
        configurable: true,
        get(this: object) {
          return attempt(() => Reflect.get(source, key, back.counterparts.get(this) ?? this));
        },
        set(this: object, value: unknown) {
          if (this === mirror) Reflect.set(source, key, back.convert(value));
          // As usual, assigning to an inherited property does not change the prototype.
          else Reflect.defineProperty(this, mirrorKey, { value, enumerable: true, writable: true, configurable: true });
        },
      });
    }
    return mirror;
  }
}

/** Returns `library` as the test's context sees it. The library holds no reference to the bridge or to that context. */
export const bridgeLibrary = <T>(library: T, main: ContextGlobals, test: ContextGlobals): T =>
  new ContextCrossing(main, test, isLibraryInstance).convert(library);
