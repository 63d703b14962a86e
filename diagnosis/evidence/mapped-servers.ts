/** Lets the rules about official database images judge the containers that a mapping runs as one. */
import type { Container, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { toReference } from "../../api/machinery/image-reference.js";
import type { Pod } from "../../client/api.js";
import type { ExternalProgram } from "../../containers/contract/index.js";
import { envOfUnknownRelease, findBaseImage } from "../../containers/databases/derived-images.js";
import type { CheckContext } from "../context.js";

function asOfficialContainer(container: Container, { mapping, imageEnv = {} }: ExternalProgram): Container {
  const base = mapping?.isServer && findBaseImage(toReference(container.image ?? ""), mapping.server);
  // Without the release, the image's data directory and VOLUME are unknown.
  if (!base || Object.keys(envOfUnknownRelease(base)).length > 0) return container;
  const image = base.isDerived ? `${base.database.image}:${base.tag ?? "latest"}` : (container.image ?? "");
  // The mapping's other variables may be secrets.
  const name = base.database.layoutOf(toReference(image))?.dataDirEnvVar ?? "";
  const isFromImage = Object.hasOwn(imageEnv, name) && !container.env?.some((variable) => variable.name === name);
  return {
    ...container,
    image,
    ...(isFromImage && { env: [{ name, value: imageEnv[name] }, ...(container.env ?? [])] }),
  };
}

/** Gives the spec's containers the images on which they are built, as far as `pods` run them as this machine's servers. */
export function withOfficialImages(context: CheckContext, spec: PodSpec, pods: readonly Pod[]): PodSpec {
  const containers = spec.containers.map((container) => {
    const externalProgram = pods
      .filter((pod) =>
        pod.spec.containers.some(({ name, image }) => name === container.name && image === container.image),
      )
      .map(({ metadata }) => context.externalProgramOf(metadata.uid ?? "", container.name))
      .find(Boolean);
    return externalProgram ? asOfficialContainer(container, externalProgram) : container;
  });
  return { ...spec, containers };
}
