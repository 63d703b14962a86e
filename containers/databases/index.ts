/** The databases whose official images mockube knows. */
import { baseNameOf, type ImageReference, toReference } from "../../api/machinery/image-reference.js";
import type { DatabaseFacts } from "./database.js";
import { MARIADB } from "./mariadb.js";
import { MONGO } from "./mongo.js";
import { MYSQL } from "./mysql.js";
import { POSTGRES } from "./postgres.js";
import { REDIS } from "./redis.js";
import { VALKEY } from "./valkey.js";

export const DATABASES: readonly DatabaseFacts[] = [POSTGRES, REDIS, VALKEY, MYSQL, MARIADB, MONGO];

/** Registry mirrors keep an image's whole path, including `library/`. */
export const databaseOfOfficialImage = ({ path }: ImageReference): DatabaseFacts | undefined =>
  DATABASES.find(({ image }) => `/${path}`.endsWith(`/${image}`));

/** Also finds the database of a copy that has only the image's name in another registry. */
export const databaseOfImage = (reference: ImageReference): DatabaseFacts | undefined =>
  databaseOfOfficialImage(reference) ?? DATABASES.find(({ image }) => reference.path === image.replace(/.*\//, ""));

/** Finds the database for the name in a mapping. The name `valkey` stands for `valkey/valkey`, as it matches that image. */
export function databaseOfName(name: string): DatabaseFacts | undefined {
  const reference = toReference(name);
  return databaseOfImage(name.includes("/") ? reference : { ...reference, path: baseNameOf(reference) });
}
