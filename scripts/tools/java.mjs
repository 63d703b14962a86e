// A scenario for a Java client library. One process serves all rounds, so that its informer is long-lived. Each line on
// stdin starts a round.
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { assertMatch, until } from "./harness.mjs";
import { EXAMPLE, versionIn } from "./objects.mjs";

/** `folder` has the library's jars, and `jar` matches the name of the main one. */
export const javaRun = ({ folder, jar, source, ...description }) => ({
  ...description,
  needs: ["java", folder],
  version: (harness) => versionIn(readdirSync(harness.given(folder)).find((name) => jar.test(name))),
  prepare: (harness) =>
    harness.background("java", [
      "java",
      "-XX:TieredStopAtLevel=1",
      "-cp",
      harness.given(`${folder}/*`),
      fileURLToPath(new URL(`files/${source}`, import.meta.url)),
      EXAMPLE,
    ]),

  async round(_harness, round, java) {
    java.child.stdin.write(`${round}\n`);
    const done = new RegExp(`^round ${round} is done$`, "m");
    await until(() => java.child.exitCode !== null || assertMatch(java.output, done));
    assertMatch(java.output, done);
  },
});
