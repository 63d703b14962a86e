/** Derives the files that make a scenario a lab. The scenario itself becomes the lab's `scripts` folder. Pure. */
import { stringify } from "yaml";
import { LEVELS } from "../definition/format.js";
import { type ScenarioFiles, textIn } from "./folder.js";
import { formatMachineScript } from "./machine.js";
import { hasWorkerNode, type Scenario, type ScenarioPage, sourcesOf } from "./scenario.js";

const MACHINE_SCRIPT = "mockube-machine.sh";
const MINUTES_PER_STEP = 5;

function minutesOf({ time, steps }: Scenario): number {
  const [, amount, hours] = /(\d+(?:\.\d+)?)(?:-\d+)? *(h)?/i.exec(time) ?? [];
  return Number(amount) * (hours ? 60 : 1) || MINUTES_PER_STEP * steps.length;
}

function formatDefinition(scenario: Scenario, files: ScenarioFiles): string {
  const { difficulty, image, intro, steps, order } = scenario;
  const sources = sourcesOf(scenario, files);
  const mentions = (pattern: RegExp): boolean => sources.some((name) => pattern.test(textIn(files, name)));
  const [, gigabytes = 2] = /(\d+)GB/i.exec(image) ?? [];
  return stringify({
    level: LEVELS.includes(difficulty) ? difficulty : "beginner",
    minutes: minutesOf(scenario),
    order,
    sandbox: true,
    dialect: "killercoda",
    nodes: hasWorkerNode(scenario) ? ["controlplane", "node01"] : ["controlplane"],
    nodeCapacity: { cpu: 1, memory: `${gigabytes}Gi`, "ephemeral-storage": "20Gi", pods: 110 },
    nodeNetwork: true,
    controlPlanePods: true,
    ...(mentions(/\bkube-system\b/) && { environment: "kind-full", metrics: true }),
    ...(mentions(/gateway\.networking\.k8s\.io|\bhttproute/i) && { gatewayApi: true }),
    steps: steps.map((step, i) => {
      const setup = i === 0 ? [MACHINE_SCRIPT, ...intro.setup, ...step.setup] : step.setup;
      return { ...(setup.length > 0 && { setup }), ...(step.verify && { checks: [{ script: step.verify }] }) };
    }),
  });
}

/** Keeps a line of plain text from starting a block, a comment or an include. */
const escapeMarkup = (text: string): string => text.replace(/^(?:[#{~]|`(?=``))|<(?=!--|\/?details)/gi, "\\$&");

function formatText({ title, description, intro, steps }: Scenario, name: string): string {
  const include = ({ text }: ScenarioPage): string[] => (text ? [`{{include scripts/${text}}}`] : []);
  const blocks = [
    `# ${escapeMarkup(title || name)}`,
    ...include(intro),
    ...(description ? ["### Course list", escapeMarkup(description)] : []),
    ...steps.flatMap((step) => [`## ${escapeMarkup(step.title)}`, ...include(step)]),
  ];
  return `${blocks.join("\n\n")}\n`;
}

/** Returns the text of each new file, by its path in the lab. */
export const convertScenario = (scenario: Scenario, files: ScenarioFiles, name: string): Record<string, string> => ({
  [`scripts/${MACHINE_SCRIPT}`]: formatMachineScript(scenario, files),
  "en.md": formatText(scenario, name),
  "lab.yaml": formatDefinition(scenario, files),
});
