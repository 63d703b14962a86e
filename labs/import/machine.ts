/**
 * The first setup script of an imported lab. It is written into the lab, so a lab keeps the cluster that it was imported
 * with. Pure.
 */
import { posix } from "node:path";
import { BETA_REGION_LABEL, BETA_ZONE_LABEL, REGION_LABEL, ZONE_LABEL } from "../../api/kinds/core/node/labels.js";
import { LAB_SCRIPTS_PATH } from "../../simulation/images/catalogue/laptop.js";
import { quoteForSh } from "../commands/run.js";
import { type ScenarioFiles, textIn } from "./folder.js";
import { hasWorkerNode, type Scenario, type ScenarioAsset, scriptsOf } from "./scenario.js";

const CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
/** Only a cloud provider sets these. */
const CLOUD_LABELS = [
  ZONE_LABEL,
  REGION_LABEL,
  BETA_ZONE_LABEL,
  BETA_REGION_LABEL,
  "node.kubernetes.io/instance-type",
  "beta.kubernetes.io/instance-type",
];

const MACHINE_SETUP = `#!/bin/bash
# Makes the cluster and the learner's machine resemble those that the scenario was written for.
set -e
kubectl label node controlplane ${CONTROL_PLANE}= --overwrite
kubectl label nodes --all ${CLOUD_LABELS.map((label) => `\\\n  ${label}-`).join(" ")}
kubectl delete storageclass standard --ignore-not-found
kubectl apply --validate=false -f - <<EOF
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: local-path
  annotations:
    storageclass.kubernetes.io/is-default-class: "true"
provisioner: rancher.io/local-path
reclaimPolicy: Delete
volumeBindingMode: WaitForFirstConsumer
EOF
kubectl config rename-context mockube kubernetes-admin@kubernetes 2>/dev/null || true
# A foreground script is typed into a terminal there, so it can use the alias k.
printf '#!/bin/sh\\nexec kubectl "$@"\\n' >/usr/local/bin/k
chmod +x /usr/local/bin/k
`;

const TAINT_SETUP = `# The scenario removes this taint.
kubectl taint node controlplane ${CONTROL_PLANE}:NoSchedule --overwrite
`;

/** Captures the dash of a removal, and the rest of the line. */
const TAINT_COMMAND =
  /^[^#\n]{0,200}\btaint +no.{1,200}?node-role\.kubernetes\.io\/control-plane=?(?::NoSchedule)?(-?)(.*)/m;

/** Whether the scenario removes the control plane's taint without having added it. */
function expectsTaint(scenario: Scenario, files: ScenarioFiles): boolean {
  const { intro, steps } = scenario;
  const firstSetup = [...intro.setup, ...steps[0].setup];
  const pages = [intro, ...steps].flatMap(({ setup, text }) => (text ? [...setup, text] : setup));
  for (const file of new Set([...firstSetup, ...pages, ...scriptsOf(scenario, files)])) {
    const [command, dash, rest] = TAINT_COMMAND.exec(textIn(files, file).replaceAll("\\\n", " ")) ?? [];
    if (!command) continue;
    // No pod could start on a single node with the taint, so there it must be needed, and be removed at once.
    return dash === "-" && (hasWorkerNode(scenario) || (firstSetup.includes(file) && !rest.includes("||")));
  }
  return false;
}

function copyCommands({ file, target, chmod }: ScenarioAsset): string {
  const commands = [
    ["mkdir", "-p", posix.dirname(target)],
    ["cp", posix.join(LAB_SCRIPTS_PATH, file), target],
    ...(chmod ? [["chmod", chmod, target]] : []),
  ];
  return commands.map((words) => `${words.map((word) => quoteForSh(word)).join(" ")}\n`).join("");
}

export const formatMachineScript = (scenario: Scenario, files: ScenarioFiles): string =>
  [MACHINE_SETUP, expectsTaint(scenario, files) ? TAINT_SETUP : "", ...scenario.assets.map(copyCommands)].join("");
