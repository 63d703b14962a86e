/** The protocol between the editor and its server. */
export const MAX_FILE_BYTES = 256 * 1024;

/** The response to `GET lab/files`. `run` identifies this run of this lab, and requests for a file must name it. */
export type FileList = { readonly run: string; readonly names: readonly string[]; readonly isPartial: boolean };
/** A file on disk. The version of a file that does not exist is "". */
export type SavedFile = { readonly text: string; readonly version: string };
/** Why a file cannot be opened or saved: a key of the editor's texts, or the code of a system error. */
export type FileRefusal = { readonly refused: string };
/**
 * `line` counts from 1, and is absent if the error does not tell it. With `needsNewObject`, the manifest is valid, and
 * `message` only names the field that the existing object cannot change.
 */
export type ManifestProblem = { readonly message: string; readonly line?: number; readonly needsNewObject?: boolean };
/** The response to `POST lab/dry-run`. `isPartial` is set if some objects were not checked. */
export type DryRun = { readonly problems: readonly ManifestProblem[]; readonly isPartial: boolean };
