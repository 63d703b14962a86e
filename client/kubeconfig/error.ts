/** An error in a kubeconfig. */
export class KubeconfigError extends Error {}
