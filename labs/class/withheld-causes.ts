/** Keeps the diagnosis from a learner while the class withholds an exam's solutions. */
import { randomUUID } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { DIAGNOSIS_KEY_HEADER } from "../../client/remote/diagnosis-key.js";
import type { Cluster } from "../../cluster/index.js";
import { ApiError, customError } from "../../server/errors.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import type { Withholding } from "../../ui/protocol/class.js";
import { requestedLanguage } from "../engine/routes.js";
import { phrasesFor } from "../text/phrases.js";
import type { Lesson } from "./lesson.js";

export const withholdsHelp = (rules: Withholding): boolean =>
  Boolean(rules.areSolutionsWithheld || rules.isExamWithheld);

/** Returns the cluster for the teacher's page, from which nothing is withheld. */
export const withDiagnosisKey = (cluster: Cluster, { diagnosisKey }: Lesson): Pick<Cluster, "app" | "token"> => ({
  token: cluster.token,
  app(request, response) {
    (request as IncomingMessage).headers[DIAGNOSIS_KEY_HEADER] = diagnosisKey;
    cluster.app(request, response);
  },
});

const withMessage = (error: unknown, message: string): Error =>
  error instanceof ApiError ? customError(error.code, error.status.reason ?? "", message) : new Error(message);

/**
 * Returns a wrapper for the control API of a learner's cluster, and the lesson to play in it. That lesson has a key, with
 * which the lab's own commands still get the diagnosis.
 */
export function withholdCauses(lesson: Lesson, rules: Withholding) {
  const { lab, language } = lesson;
  const diagnosisKey = randomUUID();
  const isWithheld = (): boolean => lab.exam !== undefined && withholdsHelp(rules);

  const withhold =
    ({ namesCauses, handle }: ControlEndpoints[string]): typeof handle =>
    async (query, body, client) => {
      if (client.headers?.[DIAGNOSIS_KEY_HEADER] === diagnosisKey) return handle(query, body, client);
      const message = phrasesFor({ language: requestedLanguage(query) ?? language }).causesWithheld;
      if (isWithheld() && namesCauses === "always") throw customError(403, "Forbidden", message);
      try {
        return await handle(query, body, client);
      } catch (error) {
        if (!isWithheld() || namesCauses === "never") throw error;
        throw withMessage(error, message);
      }
    };
  return {
    lesson: { ...lesson, diagnosisKey },
    wrapControlRoutes: (routes: ControlEndpoints): ControlEndpoints =>
      Object.fromEntries(Object.entries(routes).map(([name, route]) => [name, { ...route, handle: withhold(route) }])),
  };
}
