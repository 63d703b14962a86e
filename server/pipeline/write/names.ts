import type { Kind } from "../../../api/kinds/kind.js";
import { quote } from "../../../api/machinery/field.js";
import { type ApiError, customError, isAlreadyExists, qualifiedResource } from "../../errors.js";
import { groupResourceOf } from "../contracts/responses.js";
import type { Services, VerbResponse } from "../contracts/types.js";

// the API server's own alphabet: no vowels and no look-alikes (k8s.io/apimachinery/pkg/util/rand)
const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
const MAX_NAME_LENGTH = 63;
const SUFFIX_LENGTH = 5;

/** Appends five random characters to `base`, truncating it to fit. Source: names.SimpleNameGenerator. */
export function generateName(base: string, random: () => number): string {
  let name = base.slice(0, MAX_NAME_LENGTH - SUFFIX_LENGTH);
  for (let i = 0; i < SUFFIX_LENGTH; i++) name += ALPHABET[Math.floor(random() * ALPHABET.length)];
  return name;
}

/** The number of generated names to try before giving up. Source: registry.Store.Create (RetryGenerateName). */
const MAX_NAME_ATTEMPTS = 8;

/** Retries a create with generated names until one is unused. */
export async function createWithGeneratedName(
  services: Services,
  kind: Kind,
  base: string,
  create: (name: string) => Promise<VerbResponse>,
): Promise<VerbResponse> {
  for (let attempt = 1; ; attempt++) {
    const name = generateName(base, () => services.random());
    try {
      return await create(name);
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      if (attempt >= MAX_NAME_ATTEMPTS) throw generatedNameConflict(kind, error as ApiError);
    }
  }
}

/** Builds the 409 error for a generated name that is already taken. Source: errors.NewGenerateNameConflict. */
export function generatedNameConflict(kind: Kind, error: ApiError): ApiError {
  const name = error.status.details?.name ?? "";
  const message = `${qualifiedResource(groupResourceOf(kind))} ${quote(name)} already exists, the server was not able to generate a unique name for the object`;
  const group = kind.group ? { group: kind.group } : {};
  return customError(409, "AlreadyExists", message, { name, ...group, kind: kind.resource, retryAfterSeconds: 1 });
}
