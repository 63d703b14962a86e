/** The users and groups in /etc/passwd and /etc/group. */
import type { ProcessFiles } from "./files.js";
import { runUnobserved } from "./observer.js";

interface AccountLine {
  readonly name: string;
  readonly id: number;
  /** All fields of the line. */
  readonly fields: readonly string[];
}

const ID_FIELD = 2;
const GROUP_MEMBERS_FIELD = 3;

function readAccountFile(files: ProcessFiles, path: string): readonly AccountLine[] {
  if (files.kind(path) !== "file" || !files.may(path, "read")) return [];
  return Buffer.from(files.read(path))
    .toString()
    .split("\n")
    .map((line) => line.split(":"))
    .filter((fields) => fields.length > ID_FIELD)
    .map((fields) => ({ name: fields[0], id: Number(fields[ID_FIELD]), fields }));
}

export const readUsers = (files: ProcessFiles): readonly AccountLine[] => readAccountFile(files, "/etc/passwd");
export const readGroups = (files: ProcessFiles): readonly AccountLine[] => readAccountFile(files, "/etc/group");
/** Returns the IDs of the groups that list a user as a member. These may not include the user's primary group. */
export const findMemberGroups = (files: ProcessFiles, name: string): readonly number[] =>
  readGroups(files).flatMap(({ id, fields }) => (fields[GROUP_MEMBERS_FIELD]?.split(",").includes(name) ? id : []));
export const lookUpName = (list: readonly AccountLine[], id: number): string | undefined =>
  list.find((account) => account.id === id)?.name;

/** Resolves a name or numeric ID. Returns undefined for an unknown name. */
export function lookUpId(list: readonly AccountLine[], word: string): number | undefined {
  return list.find((account) => account.name === word)?.id ?? (/^\d+$/.test(word) ? Number(word) : undefined);
}

/** Whether the container has GNU commands rather than busybox, as Debian-based images do. */
export const isGnu = (files: ProcessFiles): boolean =>
  runUnobserved(files, () => files.kind("/etc/debian_version")) !== undefined;
