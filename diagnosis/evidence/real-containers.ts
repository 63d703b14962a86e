/**
 * What mockube holds about a container with a real image. It cannot see which of these the program has used, so they are
 * never a cause.
 */
import type { Volume, VolumeMount } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { incidental, type Phrase, say } from "../../client/explanations/phrase.js";
import { TOKEN_MOUNT } from "../../kubelet/placeholder/ports.js";
import type { InspectedContainer } from "../containers/inspected.js";
import { maskSecrets } from "../containers/secret-masking.js";
import type { CheckContext } from "../context.js";
import { formatList } from "../findings/finding.js";

const DEFAULT_FILE_MODE = 0o644;

export const isRealContainer = (context: CheckContext, { pod, container }: InspectedContainer): boolean =>
  context.realRunOf(pod.metadata.uid ?? "", container.name) !== undefined;

function formatSource({ name, ...source }: Volume): string {
  if (source.configMap) return `ConfigMap ${source.configMap.name}`;
  if (source.secret) return `Secret ${source.secret.secretName}`;
  if (source.persistentVolumeClaim) return `PersistentVolumeClaim ${source.persistentVolumeClaim.claimName}`;
  return `${Object.keys(source)[0]} ${name}`;
}

function formatMount({ spec }: Pod, { name, mountPath, subPath, readOnly }: VolumeMount): string {
  const volume = spec.volumes?.find((other) => other.name === name);
  const { defaultMode = DEFAULT_FILE_MODE } = volume?.secret ?? volume?.configMap ?? volume?.projected ?? {};
  const mode = defaultMode !== DEFAULT_FILE_MODE && `defaultMode 0${defaultMode.toString(8)}`;
  const details = [volume && formatSource(volume), mode, subPath && `subPath ${subPath}`, readOnly && "readOnly"];
  return `${mountPath} (${details.filter(Boolean).join(", ")})`;
}

/** States how the spec departs from the image. The arguments are left out, because they may have a password. */
export function describeRealSetup(context: CheckContext, target: InspectedContainer): Phrase[] {
  if (!isRealContainer(context, target)) return [];
  const { pod, container } = target;
  const program = maskSecrets(context.informers, pod, container.command?.[0] ?? "");
  const mounts = (container.volumeMounts ?? [])
    .filter(({ mountPath }) => mountPath !== TOKEN_MOUNT)
    .map((mount) => formatMount(pod, mount));
  const { runAsUser, runAsGroup, fsGroup, readOnlyRootFilesystem, capabilities } = {
    ...pod.spec.securityContext,
    ...container.securityContext,
  };
  const changes = {
    "capabilities.drop": capabilities?.drop?.join(" "),
    "capabilities.add": capabilities?.add?.join(" "),
  };
  const security = Object.entries({ runAsUser, runAsGroup, fsGroup, readOnlyRootFilesystem, ...changes })
    .filter(([, value]) => value !== undefined)
    .map((setting) => setting.join(" "));
  return [
    program && say`its command: ${program}, in place of the image's entry point`,
    // Each pod of a StatefulSet has its own claim.
    mounts.length > 0 && say`its mounts: ${incidental(formatList(mounts))}`,
    security.length > 0 && say`its securityContext: ${formatList(security)}`,
  ].flatMap((fact) => fact || []);
}
