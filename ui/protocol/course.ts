/** Types for the responses of the course's routes. */

/** A learner's progress in one lab, and what the learner can do with it. */
export interface LabStanding {
  /** `notPassed` is an exam that has ended without enough points. */
  readonly status: "notStarted" | "started" | "finished" | "notPassed";
  /** Absent for an exam, and if the count is not known. */
  readonly stepsDone?: number;
  /** When the lab was last opened or its progress changed, in milliseconds since the epoch. Unknown in a class. */
  readonly lastUsed?: number | undefined;
  /** Whether the lab's cluster is running. */
  readonly isCurrent: boolean;
  /** Whether the lab's cluster and files are kept. */
  readonly canResume: boolean;
  /** Whether the lab can be started from its first step. */
  readonly canStart: boolean;
}

export interface ListedLab extends LabStanding {
  /** The value that starts the lab in `POST course/start`. */
  readonly id: string;
  readonly name: string;
  readonly title: string;
  /** A sentence about the lab, in Markdown. */
  readonly summary?: string;
  readonly level: string;
  readonly minutes: number;
  readonly steps: number;
  readonly isExam: boolean;
}

/** The response to `GET run`. A run is one attempt at one lab. It lasts until the learner leaves or restarts the lab. */
export interface LabRun {
  /** Absent if no lab is running. */
  readonly id?: string;
  readonly isStarting?: boolean;
  /** Why the last lab did not start. */
  readonly error?: string;
}

/** The response to `GET course`. */
export interface Course {
  readonly labs: readonly ListedLab[];
  readonly run: LabRun;
  /** Whether a lab's cluster and files are kept when the learner starts another lab. */
  readonly keepsWork: boolean;
  /** Why labs are missing from the list. Learners in a class are not told. */
  readonly problems?: readonly (readonly string[])[];
  readonly isKubectlMissing?: boolean;
  readonly language: string;
  readonly isLanguageSet?: boolean;
}
