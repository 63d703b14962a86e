import { FINDINGS } from "../../diagnosis/findings/codes.js";
import { HARMLESS_SYMPTOMS } from "../../diagnosis/symptoms/harmless.js";

export function renderFindings(): string {
  const rows = Object.entries(FINDINGS).map(
    ([code, { severities, meaning }]) => `| \`${code}\` | ${severities.join(", ")} | ${meaning} |`,
  );
  const harmless = HARMLESS_SYMPTOMS.map(
    ({ kind = "any", reasons, because }) =>
      `| ${kind} | ${reasons?.map((reason) => `\`${reason}\``).join(", ") ?? "any Event"} | ${because} |`,
  );
  return `# Findings

<!-- Generated from diagnosis/findings/codes.ts by \`npm run docs:reference\`. -->

These are the codes that [\`mockube check\`](../check.md#read-the-report) and \`mockube why\` report.

| Code | Severity | Meaning |
| --- | --- | --- |
${rows.join("\n")}

## Harmless signs

These [signs of trouble](../check.md#signs-of-trouble) are not reported.

| Kind | Event or condition | Why it is harmless |
| --- | --- | --- |
${harmless.join("\n")}
`;
}
