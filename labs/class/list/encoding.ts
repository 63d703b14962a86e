/**
 * Decodes a class list. Excel saves CSV in the system's code page unless "CSV UTF-8" is chosen, and such a file does
 * not state its encoding. Pure.
 */
import { compressionOf, textOfFile } from "../../../api/kinds/text.js";
import { UserError } from "../../../client/user-error.js";

interface ListText {
  readonly text: string;
  /** The code page, if the file is not Unicode. */
  readonly guessedCodePage?: string;
}

/** The first bytes of an .xls file. Newer workbooks are zip archives. */
const XLS_SIGNATURE = "d0cf11e0";

const countMatches = (text: string, pattern: RegExp): number => text.match(pattern)?.length ?? 0;

/**
 * Tries to decode the bytes as Korean CP949. The result must be mostly Hangul, which rules out Chinese and Japanese
 * code pages. It must also have no control or replacement characters. Node produces those for the rare syllables that
 * CP949 adds to EUC-KR.
 */
function tryDecodeKorean(bytes: Uint8Array): ListText | undefined {
  const text = new TextDecoder("euc-kr").decode(bytes);
  // Require two adjacent Hangul syllables, and that at least 80% of the non-ASCII letters are Hangul.
  const isHangul =
    /[가-힣]{2}/.test(text) && countMatches(text, /[가-힣]/g) >= 0.8 * countMatches(text, /(?=\p{L})\P{ASCII}/gu);
  return isHangul && !/[\x80-\x9f\ufffd]/.test(text) ? { text, guessedCodePage: "CP949" } : undefined;
}

/**
 * Decodes Windows-1252, if the only non-ASCII characters are accented letters in Latin words or an apostrophe as in
 * O’Brien.
 */
function tryDecodeWestern(bytes: Uint8Array): ListText | undefined {
  // 0x92 is the typographic apostrophe in Windows-1252.
  const text = Buffer.from(bytes)
    .toString("latin1")
    .replace(/(?<=[A-Z])\x92/g, "’");
  // Signs of another encoding: a control character or symbol, three accented letters in a row, or two with no ASCII
  // letter beside them.
  const isLatin = !/[\x80-\x9f\xa1-\xbf]|[À-ÿ]{3}|(?<![a-z])[À-ÿ]{2}(?![a-z])/i.test(text);
  return isLatin ? { text, guessedCodePage: "Windows-1252" } : undefined;
}

/** Decodes a class list. Throws a descriptive error for a workbook or an unknown encoding. */
export function decodeList(bytes: Uint8Array, file: string): ListText {
  if (compressionOf(bytes) === "zip" || Buffer.from(bytes.subarray(0, 4)).toString("hex") === XLS_SIGNATURE)
    throw new UserError(`${file}: this is a workbook or an archive, not a text file. Export the list as CSV`);
  try {
    return { text: textOfFile(bytes, file) };
  } catch (error) {
    const isBinary = compressionOf(bytes) !== undefined || bytes.includes(0);
    const decoded = isBinary ? undefined : (tryDecodeKorean(bytes) ?? tryDecodeWestern(bytes));
    if (!decoded) throw error;
    return decoded;
  }
}
