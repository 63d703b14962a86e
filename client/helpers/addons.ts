import type { ApiObject } from "../../api/kinds/object.js";

/** Marks the objects of the add-ons that a cluster was created with, such as CoreDNS, and their pods. */
export const ADDON_ANNOTATION = "mockube.dev/addon";

export const isAddon = ({ metadata }: ApiObject): boolean => metadata.annotations?.[ADDON_ANNOTATION] !== undefined;
