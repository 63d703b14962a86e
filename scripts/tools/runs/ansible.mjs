import { fileURLToPath } from "node:url";
import { must } from "../desk.mjs";
import { EXAMPLE, versionIn } from "../objects.mjs";

const PLAYBOOK = fileURLToPath(new URL("../files/playbook.yaml", import.meta.url));

export default {
  title: "Ansible",
  does: "Applies, waits, scales, copies a file into a pod, execs, reads logs and drains a node. A second apply changes nothing.",
  needs: ["ansible-playbook", "ansible-galaxy"],
  version: async (desk) =>
    `kubernetes.core ${versionIn(/kubernetes\.core .*/.exec(await desk.run("ansible-galaxy collection list kubernetes.core"))[0])}`,
  round: async (desk) => must(await desk.run(`ansible-playbook ${PLAYBOOK} -e manifest=${EXAMPLE}`), /failed=0/),
};
