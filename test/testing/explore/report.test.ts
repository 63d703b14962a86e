import { describe, expect, it } from "vitest";
import { formatExploreSummary } from "../../../testing/explore/format.js";
import { maskSecretValues } from "../../../testing/explore/masking.js";

describe("explore's report", () => {
  const fields = '"key": "value", '.repeat(60);

  it.each([
    ["JSON", `{"level":"error", ${fields} "error": "no route to db", ${fields}}`],
    ["klog", `E0101 ${fields} err="no route to db" ${fields}`],
    ["plain text", `${fields}: no route to db`],
  ])("keeps the error in a long line of %s", (_, line) => {
    const unexplored = [{ step: "1", reason: "", log: [line] }];
    const text = formatExploreSummary({
      result: "incomplete",
      quietMs: 1,
      steps: [],
      findings: [],
      notes: [],
      unexplored,
    }).join("\n");
    expect(text).toContain("no route to db");
    expect(text.length).toBeLessThan(line.length);
  });

  it.each(["p%40ss%2Fw%20rd%2B!", "p%40ss%2Fw+rd%2B%21", "p%40ss/w%20rd+%21", "p%40ss%2fw%20rd%2b!"])(
    "masks the URL-encoded password %s",
    (encoded) => {
      const secrets = [{ metadata: {}, data: { password: btoa("p@ss/w rd+!") } }];
      expect(maskSecretValues(secrets, `100% a%20b db://me:${encoded}@db`)).toBe("100% a%20b db://me:***@db");
    },
  );

  it("shows the product that a Secret names, unless that word is also its password", () => {
    const mask = (password: string): string => {
      const data = { type: btoa("rabbitmq"), provider: btoa("rabbitmq"), password: btoa(password) };
      return maskSecretValues([{ metadata: {}, data }], `rabbitmqctl change_password me ${password}`);
    };
    expect(mask("swordfish")).toBe("rabbitmqctl change_password me ***");
    expect(mask("rabbitmq")).toBe("***ctl change_password me ***");
  });
});
