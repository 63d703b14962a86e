/** The UI strings of the course page. */
const en = {
  language: "en",
  title: "Learn Kubernetes",
  summary: (done: number, all: number) => `${done} of ${all} labs finished`,
  levels: { beginner: "Beginner", intermediate: "Intermediate", advanced: "Advanced" } as Record<string, string>,
  minutes: (minutes: number) => `${minutes} min`,
  stepsDone: (done: number, all: number) => `${done} of ${all} steps`,
  status: { notStarted: "not started", started: "in progress", finished: "finished", notPassed: "not passed" },
  running: "running",
  start: "Start",
  resume: "Resume",
  restart: "Restart",
  starting: "Starting…",
  sureToRestart: (title: string) => `Restart "${title}"? Its cluster and your files in it will be deleted.`,
  sureToLeave: (title: string) => `Leave "${title}" unfinished? Its cluster and your files in it will be deleted.`,
  sureToTakeExam: (minutes: number) => `Start the exam? You have ${minutes} min, and the clock does not stop.`,
  cannotStart: "Your teacher starts the labs of this class, or you have an exam to finish first.",
  leftOut: "Left out of this list",
  notStarted: (error: string) => `The lab did not start: ${error}`,
  lost: "mockube is not responding. Retrying…",
  refused: "This page needs the link that `mockube course` prints, or the one from your teacher.",
};

export type CourseTexts = typeof en;

const ko: CourseTexts = {
  language: "ko",
  title: "쿠버네티스 배우기",
  summary: (done, all) => `실습 ${all}개 중 ${done}개 완료`,
  levels: { beginner: "초급", intermediate: "중급", advanced: "고급" },
  minutes: (minutes) => `${minutes}분`,
  stepsDone: (done, all) => `${all}단계 중 ${done}단계`,
  status: { notStarted: "시작 안 함", started: "진행 중", finished: "완료", notPassed: "불합격" },
  running: "실행 중",
  start: "시작",
  resume: "이어 하기",
  restart: "다시 하기",
  starting: "시작하는 중…",
  sureToRestart: (title) => `"${title}" 실습을 처음부터 다시 할까요? 그 클러스터와 파일은 삭제됩니다.`,
  sureToLeave: (title) => `"${title}" 실습을 마치지 않고 나갈까요? 그 클러스터와 파일은 삭제됩니다.`,
  sureToTakeExam: (minutes) => `시험을 시작할까요? 제한 시간은 ${minutes}분이며, 중간에 멈추지 않습니다.`,
  cannotStart: "이 수업의 실습은 선생님이 시작하거나, 진행 중인 시험을 먼저 끝내야 시작할 수 있습니다.",
  leftOut: "이 목록에서 빠진 실습",
  notStarted: (error) => `실습을 시작하지 못했습니다: ${error}`,
  lost: "mockube가 응답하지 않습니다. 다시 연결하는 중입니다.",
  refused: "이 페이지는 `mockube course`가 보여 주는 링크나 선생님에게 받은 링크로 열어야 합니다.",
};

export const textsFor = (language: string): CourseTexts => (language === "ko" ? ko : en);
