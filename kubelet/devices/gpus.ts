/**
 * Derives a node's simulated GPUs from its annotation, and builds the ResourceSlice and DeviceClass that publish them.
 * The attributes are those of kubernetes-sigs/dra-example-driver.
 */
import { createHash } from "node:crypto";
import type { Node } from "../../client/api.js";
import type { DeviceClass, ResourceSlice } from "../../client/helpers/resource-claims.js";
import type { ContainerGPU } from "../../containers/contract/index.js";

export const GPU_DRIVER = "gpu.mockube.dev";
/** The Node annotation that sets the number of GPUs and optionally their model, such as `8 NVIDIA H100 80GB HBM3`. */
export const GPUS_ANNOTATION = "simulate.mockube.dev/gpus";
const DEFAULT_MODEL = "NVIDIA A100-SXM4-80GB";
/** The maximum number of devices in a ResourceSlice. */
export const MAX_GPUS = 128;

/**
 * Creates a GPU whose UUID is derived from `seed`. The memory size is read from the model name, and defaults to 80 GiB.
 */
export function makeGPU(seed: string, model = DEFAULT_MODEL): ContainerGPU {
  const hex = createHash("sha256").update(seed).digest("hex");
  const uuid = `GPU-${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20, 32)}`;
  const [, gigabytes = "80"] = /(\d+) ?Gi?B/i.exec(model) ?? [];
  return { uuid, model, memoryMiB: Number(gigabytes) * 1024 };
}

/** Parses a count, optionally followed by a model name of 2 to 64 characters. */
export function parseGPUs(text = ""): { readonly count: number; readonly model: string | undefined } | undefined {
  const [, count, model] = /^\s*(\d{1,3})(?:\s+(\S.{0,62}\S))?\s*$/.exec(text) ?? [];
  return count === undefined || Number(count) > MAX_GPUS ? undefined : { count: Number(count), model };
}

/** Reads a node's GPUs from its annotation. An invalid annotation means none. */
export function nodeGPUs({ metadata: { name, annotations } }: Pick<Node, "metadata">): readonly ContainerGPU[] {
  const { count = 0, model } = parseGPUs(annotations?.[GPUS_ANNOTATION]) ?? {};
  return Array.from({ length: count }, (_, i) => makeGPU(`${name}/gpu-${i}`, model));
}

export const sliceName = (node: string): string => `${node}-${GPU_DRIVER}`;

/** Builds a node's ResourceSlice. Returns undefined if the node has no GPUs. */
export function gpuSlice(node: Node): ResourceSlice | undefined {
  const gpus = nodeGPUs(node);
  const { name = "", uid = "" } = node.metadata;
  if (gpus.length === 0) return undefined;
  return {
    apiVersion: "resource.k8s.io/v1",
    kind: "ResourceSlice",
    metadata: {
      name: sliceName(name),
      ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid, controller: true }],
    },
    spec: {
      driver: GPU_DRIVER,
      nodeName: name,
      pool: { name, generation: 1, resourceSliceCount: 1 },
      devices: gpus.map(({ uuid, model, memoryMiB }, index) => ({
        name: `gpu-${index}`,
        attributes: {
          driverVersion: { version: "1.0.0" },
          index: { int: index },
          model: { string: model },
          uuid: { string: uuid },
        },
        capacity: { memory: { value: `${memoryMiB / 1024}Gi` } },
      })),
    },
  };
}

export const GPU_CLASS: DeviceClass = {
  apiVersion: "resource.k8s.io/v1",
  kind: "DeviceClass",
  metadata: { name: GPU_DRIVER },
  spec: {
    extendedResourceName: "nvidia.com/gpu",
    selectors: [{ cel: { expression: `device.driver == "${GPU_DRIVER}"` } }],
  },
};
