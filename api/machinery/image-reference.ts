/** Parses image names like the Go package distribution/reference 0.6, which Kubernetes and container runtimes use. */

export interface ImageReference {
  /** The registry host. `parseReference` defaults it to `docker.io`, and leaves it empty if it is no valid host name. */
  readonly domain: string;
  /** The repository path, such as `library/nginx` for the image `nginx`. */
  readonly path: string;
  readonly tag?: string;
  readonly digest?: string;
}

const DOCKER_HUB = "docker.io";
const PATH_COMPONENT = "[a-z0-9]+(?:(?:[._]|__|-+)[a-z0-9]+)*";
const DNS_LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?";
const DOMAIN = `(?:${DNS_LABEL}(?:\\.${DNS_LABEL})*|\\[[a-fA-F0-9:]+\\])(?::[0-9]+)?`;
const DIGEST = "[A-Za-z][A-Za-z0-9]*(?:[-_+.][A-Za-z][A-Za-z0-9]*)*:[0-9a-fA-F]{32,}";
/** Matches `[domain/]path[:tag][@digest]`, and captures the four parts. */
const REFERENCE = new RegExp(
  `^(?:(${DOMAIN})/)?(${PATH_COMPONENT}(?:/${PATH_COMPONENT})*)(?::(\\w[\\w.-]{0,127}))?(?:@(${DIGEST}))?$`,
);
/** Number of hex digits by algorithm. Source: opencontainers/go-digest. */
const DIGEST_LENGTHS: Readonly<Record<string, number>> = { sha256: 64, sha384: 96, sha512: 128 };

const MAX_PATH_LENGTH = 255;
/** A first component that cannot be part of a path: `localhost`, or one with a dot, a colon or a capital. */
const STARTS_WITH_REGISTRY = /^(?=[^/]*\/)(?:localhost\/|[^/]*[.:\p{Changes_When_Lowercased}])/u;

const hasCapitals = (text: string): boolean => text !== text.toLowerCase();

/** Spells out what a short name implies: Docker Hub, and there the namespace of the official images. */
function qualify(image: string): string {
  const name = STARTS_WITH_REGISTRY.test(image) ? image : `${DOCKER_HUB}/${image}`;
  return name.replace(/^index\.(?=docker\.io\/)/, "").replace(/^docker\.io\/(?=[^/]*$)/, "$&library/");
}

function findDigestProblem(digest: string): string | undefined {
  const [algorithm, hex] = digest.split(":");
  const length = DIGEST_LENGTHS[algorithm];
  if (length === undefined) return "unsupported digest algorithm";
  if (hex.length !== length) return "invalid checksum digest length";
  return hasCapitals(hex) ? "invalid checksum digest format" : undefined;
}

/** Parses an image name, or returns upstream's error. Source: normalize.go ParseNormalizedNamed. */
export function parseReference(image: string): ImageReference | string {
  if (/^[a-f0-9]{64}$/.test(image))
    return `invalid repository name (${image}), cannot specify 64-byte hexadecimal strings`;
  const name = qualify(image);
  const [repository] = name.slice(name.indexOf("/") + 1).split(":", 1);
  if (hasCapitals(repository)) return `invalid reference format: repository name (${repository}) must be lowercase`;

  const [, domain = "", path, tag, digest] = REFERENCE.exec(name) ?? [];
  if (path === undefined)
    return REFERENCE.test(name.toLowerCase()) ? "repository name must be lowercase" : "invalid reference format";
  if (path.length > MAX_PATH_LENGTH) return `repository name must not be more than ${MAX_PATH_LENGTH} characters`;
  const reference: ImageReference = tag === undefined ? { domain, path } : { domain, path, tag };
  return digest === undefined ? reference : (findDigestProblem(digest) ?? { ...reference, digest });
}

/** Splits a name as it is written, without defaults or checks. The registry stays part of the path. */
export function splitReference(image: string): ImageReference {
  const [, path, tag, digest] = /^([^@]*?)(?::([^/:@]*))?(?:@(.*))?$/s.exec(image)!;
  return { domain: "", path, tag, digest };
}

/** Parses a name, or only splits it if it is invalid. */
export function toReference(image: string): ImageReference {
  const reference = parseReference(image);
  return typeof reference === "string" ? splitReference(image) : reference;
}

/** The name without its tag and digest, such as `docker.io/library/nginx`. */
export const repositoryOf = ({ domain, path }: ImageReference): string => (domain ? `${domain}/${path}` : path);

/** The last component of the path: `app` in `example.com/team/app:1.0`. */
export const baseNameOf = ({ path }: ImageReference): string => path.slice(path.lastIndexOf("/") + 1);

/** Whether the image is `latest`, also by default. That makes `Always` its default pull policy. */
export const isLatest = ({ tag, digest }: ImageReference): boolean => (tag ?? digest ?? "latest") === "latest";

/** The name with which a runtime pulls the image. A digest replaces the tag. Source: normalize.go ParseDockerRef. */
export function fullName(reference: ImageReference): string {
  const { tag = "latest", digest } = reference;
  return repositoryOf(reference) + (digest === undefined ? `:${tag}` : `@${digest}`);
}

/** Like `fullName`, but it keeps a tag that precedes a digest. */
export const taggedName = (reference: ImageReference): string =>
  reference.tag && reference.digest
    ? `${repositoryOf(reference)}:${reference.tag}@${reference.digest}`
    : fullName(reference);

/** Parses a name that must be written out in full. Source: reference.go ParseNamed. */
export function parseCanonicalReference(image: string): ImageReference | string {
  const reference = parseReference(image);
  return typeof reference === "string" || qualify(image) === image ? reference : "repository name must be canonical";
}

/**
 * Returns the full image name that a container runtime reports (`nginx` → `docker.io/library/nginx:latest`). An invalid
 * name is returned unchanged.
 */
export function canonicalImage(image: string): string {
  const reference = parseReference(image);
  return typeof reference === "string" ? image : fullName(reference);
}
