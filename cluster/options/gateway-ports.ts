/** The `publishGateway` option, which maps listeners to ports of 127.0.0.1. */

interface PublishedListener {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}

/** Parses `[NAMESPACE/]NAME:PORT`. Returns undefined for anything else. */
export function parsePublishedListener(text: string): PublishedListener | undefined {
  const [, namespace = "default", name, digits] = /^(?:([a-z\d-]+)\/)?([a-z\d.-]+):(\d+)$/.exec(text) ?? [];
  const port = Number(digits);
  return port >= 1 && port <= 65_535 ? { namespace, name, port } : undefined;
}
