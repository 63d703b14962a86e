/**
 * The prefix of diagnostic audit annotations. They appear in `cluster.requests` but not in the audit log, which must
 * match kube-apiserver's.
 */
export const DIAGNOSIS_PREFIX = "diagnosis.mockube.dev/";
export const PRUNED_FIELDS_ANNOTATION = `${DIAGNOSIS_PREFIX}pruned-fields`;
export const IGNORED_STATUS_ANNOTATION = `${DIAGNOSIS_PREFIX}ignored-status`;
/** Marks an exec whose command could not be started, which the response's status code does not show. */
export const NOT_STARTED_ANNOTATION = `${DIAGNOSIS_PREFIX}command-not-started`;
