/** Parses image names like the Go package distribution/reference 0.6, which kubelets and container runtimes use. */

export interface ImageReference {
  /** The registry host. Defaults to `docker.io`. */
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
/** Matches `domain/path[:tag][@digest]`, and captures the four parts. */
const REFERENCE = new RegExp(
  `^(${DOMAIN})/(${PATH_COMPONENT}(?:/${PATH_COMPONENT})*)(?::(\\w[\\w.-]{0,127}))?(?:@(${DIGEST}))?$`,
);
/** Number of hex digits by algorithm. Source: opencontainers/go-digest. */
const DIGEST_LENGTHS: Readonly<Record<string, number>> = { sha256: 64, sha384: 96, sha512: 128 };

/**
 * Splits off the registry host. The first segment is a host if it is `localhost` or has a dot, colon or capital letter.
 * Source: normalize.go splitDockerDomain.
 */
function splitDomain(image: string): [domain: string, rest: string] {
  const slash = image.indexOf("/");
  if (slash < 0) return [DOCKER_HUB, `library/${image}`];
  const first = image.slice(0, slash);
  const isDomain = first === "localhost" || /[.:]/.test(first) || first !== first.toLowerCase();
  const domain = !isDomain || first === "index.docker.io" ? DOCKER_HUB : first;
  const rest = isDomain ? image.slice(slash + 1) : image;
  return [domain, domain === DOCKER_HUB && !rest.includes("/") ? `library/${rest}` : rest];
}

/** Returns an error message if the digest is invalid. */
function validateDigest(digest: string): string | undefined {
  const [algorithm = "", hex = ""] = digest.split(":");
  const length = DIGEST_LENGTHS[algorithm];
  if (length === undefined) return "unsupported digest algorithm";
  if (hex.length !== length) return "invalid checksum digest length";
  return /^[a-f0-9]+$/.test(hex) ? undefined : "invalid checksum digest format";
}

/** Parses an image name, or returns upstream's error. Source: normalize.go ParseNormalizedNamed. */
export function parseReference(image: string): ImageReference | string {
  if (/^[a-f0-9]{64}$/.test(image))
    return `invalid repository name (${image}), cannot specify 64-byte hexadecimal strings`;
  const [domain, rest] = splitDomain(image);
  const [repository = ""] = rest.split(":", 1);
  if (repository !== repository.toLowerCase())
    return `invalid reference format: repository name (${repository}) must be lowercase`;
  const [matched, , path = "", tag, digest] = REFERENCE.exec(`${domain}/${rest}`) ?? [];
  if (matched === undefined)
    return REFERENCE.test(`${domain}/${rest}`.toLowerCase())
      ? "repository name must be lowercase"
      : "invalid reference format";
  if (path.length > 255) return "repository name must not be more than 255 characters";

  const digestError = digest === undefined ? undefined : validateDigest(digest);
  if (digestError) return digestError;
  return { domain, path, ...(tag === undefined ? {} : { tag }), ...(digest === undefined ? {} : { digest }) };
}

/** The name with which a runtime pulls the image. A digest replaces the tag. Source: normalize.go ParseDockerRef. */
export const fullName = ({ domain, path, tag = "latest", digest }: ImageReference): string =>
  `${domain}/${path}${digest === undefined ? `:${tag}` : `@${digest}`}`;
