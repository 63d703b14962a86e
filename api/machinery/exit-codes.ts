/** A shell and a container runtime report a process that a signal has ended as 128 plus the signal's number. */
export const SIGINT_EXIT_CODE = 130;
export const SIGKILL_EXIT_CODE = 137;
export const SIGTERM_EXIT_CODE = 143;
