/** Decodes a class list. Pure. */
import { compressionOf, textOfFile } from "../../../api/kinds/text.js";
import { describeError, UserError } from "../../../host/user-error.js";

/** The first bytes of an .xls file. Newer workbooks are zip archives. */
const XLS_SIGNATURE = "d0cf11e0";

/** Excel's plain "CSV" is in the system's code page, which the file does not state. */
const HOW_TO_SAVE = [
  'in Excel, choose File > Save As, and the type "CSV UTF-8 (Comma delimited)"',
  'in LibreOffice, choose File > Save As, the type "Text CSV", "Edit filter settings" and the character set "Unicode (UTF-8)"',
];

/** Reads a list like any other text file. If it is none, the error says how to save it from a spreadsheet. */
export function decodeList(bytes: Uint8Array, file: string): string {
  if (compressionOf(bytes) === "zip" || Buffer.from(bytes.subarray(0, 4)).toString("hex") === XLS_SIGNATURE)
    throw new UserError([
      `${file}: this is a workbook or an archive, not a text file. Export the list as CSV`,
      ...HOW_TO_SAVE,
    ]);
  try {
    return textOfFile(bytes, file);
  } catch (error) {
    throw new UserError([describeError(error), ...HOW_TO_SAVE]);
  }
}
