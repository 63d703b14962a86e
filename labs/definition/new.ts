import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { UserError } from "../../host/user-error.js";

/** The starter files of a new lab. They form a working lab that its author can then edit. */
const FILES: Readonly<Record<string, string>> = {
  "lab.yaml": `level: beginner   # or intermediate, advanced
minutes: 5
steps:
- before: |       # optional: commands that prepare the step
    kubectl create namespace shop
  # troubleshoot: true   # for a step about finding a fault: the page hides the cause
  checks:
  - name: ready
    get: deployment/web -n shop
    holds: object.status.readyReplicas == 2
  solution: |
    kubectl create deployment web --image=nginx:1.27 --replicas=2 -n shop
`,
  "en.md": `# Lab title

Describe what the lab covers and what learners will be able to do afterwards.

### Course list
Say in one sentence what learners do in this lab.

## First step

In the \`shop\` namespace, create a Deployment named \`web\` with two replicas of \`nginx:1.27\`.

### Hint
\`kubectl create deployment --help\` includes examples.
### Missing: ready
The \`web\` Deployment does not have two ready replicas.
`,
};

export async function createLab(folder: string): Promise<void> {
  await mkdir(folder).catch((error: NodeJS.ErrnoException) => {
    throw error.code === "EEXIST" ? new UserError(`${folder} already exists`) : error;
  });
  await mkdir(path.join(folder, "files"));
  for (const [name, text] of Object.entries(FILES)) await writeFile(path.join(folder, name), text);
}
