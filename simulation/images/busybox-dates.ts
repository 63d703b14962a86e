import { executable, folder } from "../files/layer.js";
import { createTouch } from "../shell/files/touch.js";
import { parseBusyboxDate } from "../shell/parse-date.js";
import { createDate } from "../shell/system/date.js";

/** A layer for the images that certainly lack GNU's commands. Any other image also accepts GNU's dates. */
export const BUSYBOX_DATES = folder({
  bin: folder({ date: executable(createDate(parseBusyboxDate)), touch: executable(createTouch(parseBusyboxDate)) }),
});
