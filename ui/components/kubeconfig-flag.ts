import { createContext } from "preact";

/**
 * What follows `kubectl` in a command for this cluster: a space and the flag, or nothing in a lab. While it is unknown,
 * no command is shown.
 */
export const KubeconfigFlag = createContext<string | undefined>(undefined);
