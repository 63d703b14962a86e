import { randomBytes } from "node:crypto";
import type { Database } from "./database.js";

/**
 * A marker stored in both the database file and its WAL. It prevents a WAL from being applied to a replacement file,
 * which SQLite does not detect. The seal is the only row of its table, and is renewed whenever the WAL restarts.
 */
export interface Seal {
  readonly id: string;
  /** The previous seal's ID, for as long as the file or the WAL may still contain it. */
  readonly before: string;
  /** SQLite's `schema_version` counter. It also changes when VACUUM rewrites the file and moves its pages. */
  readonly schema: number;
  /** Whether the database file is complete without its WAL. */
  readonly isWhole: boolean;
  /** When the seal was written, in milliseconds since the epoch. */
  readonly made: number;
}

/** Formats a seal at a fixed length, so that SQLite overwrites the previous seal in place. */
const formatSeal = ({ id, before, schema, isWhole, made }: Seal): string =>
  `mockube ${id} ${before} ${schema.toString(16).padStart(8, "0")} ${isWhole ? "whole" : "begun"} ${String(made).padStart(15, "0")}`;

/** Matches the output of `formatSeal`. */
const SEAL_PATTERN = /^mockube ([0-9a-f]{16}) ([0-9a-f]{16}) ([0-9a-f]{8}) (whole|begun) (\d{15})$/;
const SEAL_BYTES = 72;
/** The number of bytes before a row's text. They encode the row's length, its rowid and the type of its only column. */
const ROW_HEAD_BYTES = 5;

function parseSeal(text: string): Seal | undefined {
  const match = SEAL_PATTERN.exec(text);
  if (!match) return undefined;
  const [, id, before, schemaHex, state, made] = match;
  return { id, before, schema: Number.parseInt(schemaHex, 16), isWhole: state === "whole", made: Number(made) };
}

/** The type of a page with rows. Source: sqlite.org/fileformat2.html, 1.6. */
const TABLE_LEAF_PAGE = 0x0d;
const MIN_PAGE_BYTES = 512;
/** Offsets in a page. A "cell" is a row. */
const CELL_COUNT_AT = 3;
const FIRST_CELL_POINTER_AT = 8;

/** Reads the seal from a raw SQLite page. Returns undefined if the page does not hold a seal. */
export function parseSealPage(page: Buffer): Seal | undefined {
  if (page.length < MIN_PAGE_BYTES) return undefined;
  const isLeafWithOneRow = page[0] === TABLE_LEAF_PAGE && page.readUInt16BE(CELL_COUNT_AT) === 1;
  if (!isLeafWithOneRow) return undefined;
  const textOffset = page.readUInt16BE(FIRST_CELL_POINTER_AT) + ROW_HEAD_BYTES;
  return parseSeal(page.toString("latin1", textOffset, textOffset + SEAL_BYTES));
}

/**
 * Whether a WAL belongs to a database file, given both seals and the file's schema version. One seal may be the direct
 * successor of the other, because the process may have ended in the middle of `Wal.#rotate`.
 */
export const matchesWal = (walSeal: Seal, fileSeal: Seal | undefined, schema: number): boolean =>
  fileSeal !== undefined &&
  walSeal.schema === schema &&
  (fileSeal.id === walSeal.id || fileSeal.before === walSeal.id || fileSeal.id === walSeal.before);

export const newSealId = (): string => randomBytes(8).toString("hex");

/** The seal of a new file. */
export function firstSeal(): Omit<Seal, "schema" | "made"> {
  const id = newSealId();
  return { id, before: id, isWhole: true };
}

const hasTable = (db: Database): boolean =>
  db.prepare("SELECT count(*) FROM sqlite_schema WHERE name = 'seal'").pluck().get() === 1;

export function readSeal(db: Database): Seal | undefined {
  if (!hasTable(db)) return undefined;
  const text = db.prepare("SELECT text FROM seal").pluck().get() as string | undefined;
  return parseSeal(text ?? "");
}

export function writeSeal(db: Database, seal: Omit<Seal, "schema" | "made">): void {
  // A file that has never been sealed lacks this table.
  if (!hasTable(db)) db.exec("CREATE TABLE seal (text TEXT NOT NULL) STRICT");
  const text = formatSeal({
    ...seal,
    schema: db.pragma("schema_version", { simple: true }) as number,
    made: Date.now(),
  });
  db.prepare("INSERT INTO seal (rowid, text) VALUES (1, ?) ON CONFLICT (rowid) DO UPDATE SET text = excluded.text").run(
    text,
  );
}
