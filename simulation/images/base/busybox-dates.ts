import { createTouch } from "../../commands/files/touch.js";
import { createDate } from "../../commands/system/date.js";
import { executable, folder } from "../../files/layer.js";
import { parseBusyboxDate } from "../../lib/text/parse-date.js";

/** A layer for the images that certainly lack GNU's commands. Any other image also accepts GNU's dates. */
export const BUSYBOX_DATES = folder({
  bin: folder({ date: executable(createDate(parseBusyboxDate)), touch: executable(createTouch(parseBusyboxDate)) }),
});
