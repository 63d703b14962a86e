import { fileURLToPath } from "node:url";
import { assertMatch } from "../harness.mjs";
import { EXAMPLE, versionIn } from "../objects.mjs";

const PLAYBOOK = fileURLToPath(new URL("../files/playbook.yaml", import.meta.url));

export default {
  title: "Ansible",
  does: "Applies, waits, scales, copies a file into a pod, execs, reads logs and drains a node. A second apply changes nothing.",
  needs: ["ansible-playbook", "ansible-galaxy"],
  version: async (harness) =>
    `kubernetes.core ${versionIn(/kubernetes\.core .*/.exec(await harness.run("ansible-galaxy collection list kubernetes.core"))[0])}`,
  round: async (harness) =>
    assertMatch(await harness.run(`ansible-playbook ${PLAYBOOK} -e manifest=${EXAMPLE}`), /failed=0/),
};
