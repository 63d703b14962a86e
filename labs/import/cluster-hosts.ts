/** Finds the host names that a scenario points at its own cluster, however public they look. Pure. */

/** The ways to declare a host: in /etc/hosts, with `kubectl create ingress`, or in an Ingress, a Gateway or a route. */
const DECLARATIONS = [
  /^.*\/etc\/hosts.*$/gm,
  /--rule[= ]\S+/g,
  /\b(?:host|hostname|domain)s?["*]*[:=].*(?:\n[ \t]*- \S+$)*/gim,
];
const HOST_OR_URL = /(?:\/\/)?[\w*.-]+/g;
const NAMESPACE = /(?:\s-n|namespace:?|\bns)[= ]([a-z\d-]+)/g;
const SERVICE = /\b(?:name:?|service|svc|expose \w+)[= /]([a-z\d-]+)/g;

/** `text` has all scripts, texts and manifests of the scenario. */
export function clusterHostTest(text: string): (host: string) => boolean {
  const declarations = DECLARATIONS.flatMap((pattern) => text.match(pattern) ?? []);
  // The host of a URL keeps its slashes, so a download on the same line declares nothing.
  const declared = new Set(declarations.flatMap((declaration) => declaration.match(HOST_OR_URL) ?? []));
  const namesOf = (pattern: RegExp) => new Set([...text.matchAll(pattern)].map(([, name]) => name));
  const services = namesOf(SERVICE);
  const namespaces = namesOf(NAMESPACE);
  return (host) => {
    const [first, ...rest] = host.split(".");
    const domain = rest.join(".");
    return declared.has(host) || declared.has(`*.${domain}`) || (services.has(first) && namespaces.has(domain));
  };
}
