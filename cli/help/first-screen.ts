/** What `mockube` prints without arguments. The test of advised commands runs these. */
export const FIRST_SCREEN = [
  "mockube runs a Kubernetes cluster in one process, without Docker.",
  "",
  "Start a cluster. It prints the command that points kubectl at it:",
  "  mockube up --environment local",
  "",
  "Then, in a second terminal:",
  "  mockube ui                  see the cluster in your browser",
  "  mockube url service/NAME    get the URL of a Service",
  "  mockube why pod/NAME        explain why an object is not ready",
  "  mockube down                stop the cluster, and keep its data",
  "",
  "To learn Kubernetes, or to find out more:",
  "  mockube course              take the labs in your browser",
  "  mockube --help              list all commands",
];
