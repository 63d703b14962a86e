/**
 * Serves CPU profiles of this process at `/debug/pprof/`, for `go tool pprof`. Requests for Go's other profiles
 * (goroutines, heap, locks) get the "Unknown profile" error. Source: apiserver pkg/server/routes/profiling.go,
 * net/http/pprof.
 */
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { pageNotFound, sendPlainText } from "../../transport/plain-text.js";
import type { NonResourceRequest } from "../non-resource-request.js";
import { type CpuProfile, toPprof } from "./profile.js";

/** Records a CPU profile until `ended` resolves. */
export type ProfileRecorder = (ended: Promise<void>) => Promise<CpuProfile>;

const INDEX = `<html>
<head>
<title>/debug/pprof/</title>
<style>
.profile-name{
	display:inline-block;
	width:6rem;
}
</style>
</head>
<body>
/debug/pprof/
<br>
Types of profiles available:
<table>
<thead><td>Count</td><td>Profile</td></thead>
<tr><td>0</td><td><a href='profile'>profile</a></td></tr>
</table>
<p>
Profile Descriptions:
<ul>
<li><div class=profile-name>profile: </div> CPU profile. You can specify the duration in the seconds GET parameter. After you get the profile file, use the go tool pprof command to investigate the profile.</li>
</ul>
</p>
</body>
</html>
`;

const DEFAULT_SECONDS = 30;

const record: ProfileRecorder = async (ended) => (await import("./record.js")).recordCpu(ended);

/** Parses the `seconds` parameter. Anything but a positive integer of up to six digits selects the default. */
function parseSeconds(text: string): number {
  const isValid = /^\d{1,6}$/.test(text) && Number(text) > 0;
  return isValid ? Number(text) : DEFAULT_SECONDS;
}

/** Serves the paths below /debug. Only one profile is recorded at a time. */
export function pprofHandler(recorder: ProfileRecorder = record): (call: NonResourceRequest) => Promise<void> {
  let isRecording = false;

  const serveProfile = async ({ reply, query }: NonResourceRequest): Promise<void> => {
    if (isRecording)
      return sendPlainText(
        reply.header("x-go-pprof", "1"),
        500,
        "Could not enable CPU profiling: cpu profiling already in use",
      );
    reply.header("x-content-type-options", "nosniff");
    isRecording = true;
    const seconds = parseSeconds(query.get("seconds") ?? "");
    let timer: NodeJS.Timeout | undefined;
    const ended = new Promise<void>((resolve) => {
      // Use a real timer rather than the cluster's clock, because the profile measures real CPU time.
      timer = setTimeout(resolve, seconds * 1000);
      reply.raw.once("close", resolve);
    });
    try {
      const bytes = await promisify(gzip)(toPprof(await recorder(ended)));
      reply
        .header("content-type", "application/octet-stream")
        .header("content-disposition", 'attachment; filename="profile"')
        .send(bytes);
    } finally {
      clearTimeout(timer);
      isRecording = false;
    }
  };

  return async (call) => {
    const { pathname, reply } = call;
    if (pathname === "/debug/pprof") {
      reply
        .code(302)
        .header("location", "/debug/pprof/")
        .header("content-type", "text/html; charset=utf-8")
        .send('<a href="/debug/pprof/">Found</a>.\n\n');
      return;
    }
    if (!pathname.startsWith("/debug/pprof/")) return pageNotFound(reply);
    switch (pathname.slice("/debug/pprof/".length)) {
      case "":
        reply
          .header("content-type", "text/html; charset=utf-8")
          .header("x-content-type-options", "nosniff")
          .send(INDEX);
        return;
      case "profile":
        return serveProfile(call);
      case "symbol":
        return sendPlainText(reply, 200, "num_symbols: 1");
      default:
        return sendPlainText(reply.header("x-go-pprof", "1"), 404, "Unknown profile");
    }
  };
}
