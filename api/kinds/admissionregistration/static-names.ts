/** Names that kube-apiserver reserves for configurations from manifest files. Source: validation/static_suffix.go. */
import { type FieldError, invalid } from "../../machinery/field.js";
import type { ApiObject } from "../object.js";

const STATIC_SUFFIX = ".static.k8s.io";
const RESERVED = `names ending with "${STATIC_SUFFIX}" are reserved for static manifest-based configurations and cannot be managed via the API`;

export const staticSuffixWarnings = ({ metadata: { name } }: ApiObject): string[] =>
  name?.endsWith(STATIC_SUFFIX) ? [`metadata.name: ${RESERVED}`] : [];

export const validateStaticSuffix = ({ metadata: { name } }: ApiObject): FieldError[] =>
  name?.endsWith(STATIC_SUFFIX) ? [invalid("metadata.name", name, RESERVED)] : [];
