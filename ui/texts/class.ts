/** The UI strings of the classroom pages. */
const en = {
  language: "en",

  // The teacher's board, with one row for each learner.
  board: "Class",
  learner: "Learner",
  step: "Step",
  stepOf: (step: number, all: number) => `${step} of ${all}`,
  finished: "all done",
  lastCheck: "Last check",
  found: "this step is done",
  notChecked: "not checked yet",
  quiet: "No progress for",
  minutes: (minutes: number) => (minutes === 0 ? "< 1 min" : `${minutes} min`),
  stuck: "stuck",
  notCome: "has not opened the page yet",
  look: "View",
  lookAt: (name: string) => `View ${name}'s page`,
  reset: "Reset",
  resetOf: (name: string) => `Reset the step for ${name}`,
  sure: (name: string, step: number, title: string) =>
    `Reset ${name}'s cluster to the start of step ${step}, "${title}"? What ${name} has done in this step will be lost.`,
  resetting: "Resetting…",
  skip: "Skip step",
  skipFor: (name: string) => `Skip step for ${name}`,
  sureToSkip: (name: string, step: number) =>
    `Move ${name} past step ${step}? If the step has a solution, that replaces their work in it. Skipping does not count as passing.`,
  skipped: (steps: readonly number[]) => `Skipped ${steps.length === 1 ? "step" : "steps"} ${steps.join(", ")}`,
  atEnd: "reached the end",
  hasLeftStep: "This learner is no longer at that step, so nothing was changed.",
  skippedUnsolved: (error: string) =>
    `The step was skipped, but its solution failed, so later steps may lack something: ${error}`,
  summary: (all: number, done: number, stuck: number) =>
    `${all} ${all === 1 ? "learner" : "learners"}, ${done} done, ${stuck} stuck`,
  help: "Help used",
  hints: (count: number) => `${count} ${count === 1 ? "hint" : "hints"}`,
  solutions: (count: number) => `${count} ${count === 1 ? "solution" : "solutions"}`,
  score: (points: number, all: number, passed: boolean) =>
    `${points} of ${all} points, ${passed ? "passed" : "not passed"}`,

  // Exams.
  time: "Time",
  clock: { withheld: "withheld", unopened: "not opened yet", running: "", scoring: "scoring…", over: "ended" },
  minutesLeft: (minutes: number) => `${minutes} min left`,
  added: (minutes: number) => `${minutes} min added`,
  addTime: (minutes: number) => `+${minutes} min`,
  addTimeFor: (name: string, minutes: number) => `+${minutes} min for ${name}`,
  retake: "Restart exam",
  retakeOf: (name: string) => `Restart exam for ${name}`,
  sureToRetake: (name: string) =>
    `Restart the exam for ${name}? Their cluster and files will be deleted. This attempt is scored and stays in the results.`,
  endExams: "End all exams",
  sureToEnd: (running: number) =>
    `End and score ${running} running ${running === 1 ? "exam" : "exams"} now? The results are final. Clusters and files are kept.`,
  withholdExam: "Withhold exams",
  withholdSolutions: "Withhold exam solutions",
  solutionsFollowExam: 'Solutions stay withheld until you also clear "Withhold exams".',

  // What fills a learner's disk budget, or the folders of their terminal.
  storage: {
    budget: (used: number, limit: number) => `The pods use ${used} MiB, and their limit is ${limit} MiB.`,
    freeBudget:
      "Writes fail at this limit, whatever `df` shows, and each file counts as at least 16 KiB. Stop any pod that keeps writing. Then delete the files that you do not need, with `kubectl exec POD -- rm -r PATH` in a pod that mounts them. Deleting a pod frees its own files. A reset brings back the files that were there when the step began.",
    budgetForTeacher:
      "A reset frees only what this step has added. The learner's page says how to delete the rest. You can also restart the class with a higher --disk-limit.",
    terminalForTeacher: "A reset does not free this space. The learner must delete files with rm.",
    terminal: (used: number, limit: number) => `The terminal's files use ${used} of ${limit} MiB.`,
    freeTerminal: "Delete the files that you do not need with `rm`. A reset does not delete them.",
    place: (owner: string, size: number, files: number, largest?: string) =>
      `${owner}: ${size} MiB in ${files} ${files === 1 ? "file" : "files"}${largest ? `, mostly ${largest}` : ""}`,
    deletedPod: "a deleted pod",
    deletedVolume: "the disk of a deleted volume (ask your teacher for a higher limit)",
  },

  // Starting the next lab.
  nextLab: "Next lab",
  start: "Start for everyone",
  starting: "Starting…",
  sureToStart: (title: string, unfinished: number, isExam: boolean) =>
    [
      `Start "${title}" for everyone? All learners' clusters and files will be deleted. Their results are kept.`,
      unfinished > 0 && `${unfinished} ${unfinished === 1 ? "learner is" : "learners are"} still working.`,
      unfinished > 0 && isExam && "Unfinished exams will be ended and scored now.",
    ]
      .filter(Boolean)
      .join(" "),
  notStarted: (names: readonly string[]) => `The lab did not start for ${names.join(", ")}.`,
  restarted: (count: number) => `Restarted ${count === 1 ? "once" : `${count} times`} after a bug in mockube`,
  retry: "Retry",
  askToRetry: (error: string) => `The lab did not start, so ask your teacher to retry: ${error}`,
  selfPaced: "Learners may go on at their own pace",

  // A learner's terminal, as the teacher sees it.
  mirror: (name: string) => `${name}'s terminal (read-only)`,
  isMirrored: "Your teacher can see your terminal.",

  // The results file.
  download: "Download results (CSV)",
  downloadDetails: "Download details (CSV)",
  csv: {
    studentId: "ID",
    unchecked: "not checked",
    times: ["Started", "Ended"],
    task: (number: number) => `Task ${number}`,
    headings: ["Name", "Lab", "Status", "Steps done", "Steps", "Hints", "Solutions", "Points", "Out of", "Passed"],
    notStarted: "not started",
    unfinished: "unfinished",
    finished: "finished",
    yes: "yes",
    no: "no",
  },

  theme: "Light or dark",
  lost: "The class server is not responding. Retrying…",

  // Joining a class.
  code: "Your code:",
  enter: "Open my page",
  wrongCode: "That code is not valid. Check the code that you were given.",
  manyCodes: "Too many wrong codes were entered. Yours will be retried in a moment.",
  join: "Learners open this address and enter their code:",
  closedLink: "This link is not in the class any more. Ask your teacher for your current link or code.",
  refused: "This page needs the link that `mockube class` prints.",

  // The instructions for the kit: the kubeconfig and lab files that a learner can download.
  kit: (name: string, isOptional: boolean) =>
    `${name} · ${isOptional ? "Optional: how" : "How"} to use kubectl on your own machine`,
  save: "Save these files into a new folder:",
  terminal: "Open a terminal in this folder, and tell kubectl where your cluster is:",
  windows: "On Windows, in PowerShell:",
  tryIt: "List your cluster's nodes:",
  install: "You need `kubectl`: [how to install it](https://kubernetes.io/docs/tasks/tools/).",
  instead:
    "Instead of running `mockube why`, click the object's name on this page, and reveal the cause if it is hidden. Instead of `mockube lab`, use the buttons.",
};

export type BoardTexts = typeof en;

const ko: BoardTexts = {
  language: "ko",
  board: "수업",
  learner: "학습자",
  step: "단계",
  stepOf: (step, all) => `${all}단계 중 ${step}단계`,
  finished: "모두 마침",
  lastCheck: "마지막 확인",
  found: "이 단계를 해냄",
  notChecked: "아직 확인하지 않음",
  quiet: "진전이 없는 시간",
  minutes: (minutes) => (minutes === 0 ? "1분 미만" : `${minutes}분`),
  stuck: "막힘",
  notCome: "아직 페이지를 열지 않음",
  look: "보기",
  lookAt: (name) => `${name} 님의 페이지 보기`,
  reset: "단계 되돌리기",
  resetOf: (name) => `${name} 님의 단계 되돌리기`,
  sure: (name, step, title) =>
    `${name} 님의 클러스터를 ${step}단계 "${title}"의 처음으로 되돌릴까요? 이 단계에서 한 일은 사라집니다.`,
  resetting: "되돌리는 중…",
  skip: "단계 건너뛰기",
  skipFor: (name) => `${name} 님의 단계 건너뛰기`,
  sureToSkip: (name, step) =>
    `${name} 님의 ${step}단계를 건너뛸까요? 정답이 있는 단계라면 이 단계에서 한 일은 정답으로 바뀝니다. 건너뛴 것은 통과로 치지 않습니다.`,
  skipped: (steps) => `${steps.join(", ")}단계 건너뜀`,
  atEnd: "끝까지 진행함",
  hasLeftStep: "이 학습자는 이미 그 단계를 벗어나서 아무것도 바꾸지 않았습니다.",
  skippedUnsolved: (error) =>
    `단계를 건너뛰었지만 정답을 실행하지 못해, 다음 단계에 필요한 것이 없을 수 있습니다: ${error}`,
  summary: (all, done, stuck) => `학습자 ${all}명, 마침 ${done}명, 막힘 ${stuck}명`,
  help: "사용한 도움",
  hints: (count) => `힌트 ${count}개`,
  solutions: (count) => `정답 ${count}개`,
  score: (points, all, passed) => `${all}점 중 ${points}점, ${passed ? "합격" : "불합격"}`,
  time: "시간",
  clock: { withheld: "공개 전", unopened: "아직 열지 않음", running: "", scoring: "채점 중…", over: "종료" },
  minutesLeft: (minutes) => `${minutes}분 남음`,
  added: (minutes) => `${minutes}분 추가됨`,
  addTime: (minutes) => `+${minutes}분`,
  addTimeFor: (name, minutes) => `${name} 님에게 +${minutes}분`,
  retake: "시험 다시 시작",
  retakeOf: (name) => `${name} 님의 시험 다시 시작`,
  sureToRetake: (name) =>
    `${name} 님의 시험을 다시 시작할까요? 클러스터와 파일은 삭제되고, 이번 응시는 채점하여 결과에 남깁니다.`,
  endExams: "모든 시험 종료",
  sureToEnd: (running) =>
    `진행 중인 시험 ${running}개를 지금 종료하고 채점할까요? 결과는 바뀌지 않으며, 클러스터와 파일은 그대로 남습니다.`,
  withholdExam: "시험 공개 보류",
  withholdSolutions: "시험 정답 공개 보류",
  solutionsFollowExam: '"시험 공개 보류"도 해제해야 정답이 공개됩니다.',
  storage: {
    budget: (used, limit) => `파드들이 ${used} MiB를 쓰고 있으며, 한도는 ${limit} MiB입니다.`,
    freeBudget:
      "이 한도에 이르면 `df`에 여유가 보여도 쓰기가 실패하며, 파일 하나는 최소 16 KiB로 계산합니다. 계속 파일을 쓰는 파드가 있으면 먼저 멈추세요. 그런 다음 그 파일을 마운트한 파드에서 `kubectl exec POD -- rm -r PATH` 명령으로 필요 없는 파일을 삭제하세요. 파드를 삭제하면 그 파드만의 파일도 없어집니다. 단계를 되돌리면 단계를 시작할 때 있던 파일이 다시 생깁니다.",
    budgetForTeacher:
      "단계를 되돌리면 이 단계에서 늘어난 만큼만 비워집니다. 나머지를 삭제하는 방법은 학습자의 페이지에 나와 있습니다. --disk-limit 값을 높여 수업을 다시 시작할 수도 있습니다.",
    terminalForTeacher: "단계를 되돌려도 이 공간은 비워지지 않습니다. 학습자가 rm 명령으로 파일을 삭제해야 합니다.",
    terminal: (used, limit) => `터미널의 파일이 ${limit} MiB 중 ${used} MiB를 쓰고 있습니다.`,
    freeTerminal: "필요 없는 파일을 `rm` 명령으로 삭제하세요. 단계를 되돌려도 이 파일은 삭제되지 않습니다.",
    place: (owner, size, files, largest) =>
      `${owner}: 파일 ${files}개, ${size} MiB${largest ? `, 대부분 ${largest}` : ""}`,
    deletedPod: "삭제된 파드",
    deletedVolume: "삭제된 볼륨의 디스크(선생님에게 한도를 높여 달라고 하세요)",
  },
  nextLab: "다음 실습",
  start: "모두에게 시작",
  starting: "시작하는 중…",
  sureToStart: (title, unfinished, isExam) =>
    [
      `모든 학습자에게 "${title}" 실습을 시작할까요? 학습자의 클러스터와 파일은 모두 삭제되고, 결과는 보관됩니다.`,
      unfinished > 0 && `아직 ${unfinished}명이 진행 중입니다.`,
      unfinished > 0 && isExam && "끝나지 않은 시험은 지금 종료하고 채점합니다.",
    ]
      .filter(Boolean)
      .join(" "),
  notStarted: (names) => `다음 학습자의 실습을 시작하지 못했습니다: ${names.join(", ")}`,
  restarted: (count) => `mockube 버그로 ${count}번 다시 시작함`,
  retry: "다시 시도",
  askToRetry: (error) => `실습을 시작하지 못했습니다. 선생님에게 다시 시도해 달라고 하세요: ${error}`,
  selfPaced: "학습자가 자기 속도로 진행할 수 있음",
  mirror: (name) => `${name} 님의 터미널(읽기 전용)`,
  isMirrored: "선생님이 이 터미널을 볼 수 있습니다.",
  download: "결과 내려받기(CSV)",
  downloadDetails: "상세 결과 내려받기(CSV)",
  csv: {
    studentId: "학번",
    unchecked: "채점 못 함",
    times: ["시작 시각", "종료 시각"],
    task: (number) => `문제 ${number}`,
    headings: ["이름", "실습", "상태", "마친 단계", "전체 단계", "힌트", "정답 보기", "점수", "만점", "합격 여부"],
    notStarted: "시작 안 함",
    unfinished: "미완료",
    finished: "완료",
    yes: "합격",
    no: "불합격",
  },
  theme: "밝게 또는 어둡게",
  lost: "수업 서버가 응답하지 않습니다. 다시 연결하는 중입니다.",
  code: "내 코드:",
  enter: "내 페이지 열기",
  wrongCode: "이 코드에 해당하는 페이지가 없습니다. 받은 코드와 비교해 보세요.",
  manyCodes: "잘못된 코드가 너무 많이 입력되었습니다. 잠시 후 자동으로 다시 시도합니다.",
  join: "학습자는 이 주소를 열고 자기 코드를 입력하세요.",
  closedLink: "이 링크는 더 이상 수업에 없습니다. 선생님에게 현재 링크나 코드를 받으세요.",
  refused: "이 페이지는 `mockube class`가 보여 주는 링크로 열어야 합니다.",
  kit: (name, isOptional) => `${name} · ${isOptional ? "선택 사항: " : ""}내 컴퓨터에서 kubectl을 쓰는 방법`,
  save: "새 폴더에 다음 파일을 저장하세요.",
  terminal: "그 폴더에서 터미널을 열고, 클러스터가 어디에 있는지 kubectl에 알려 주세요.",
  windows: "Windows의 PowerShell에서는 다음과 같이 합니다.",
  tryIt: "클러스터의 노드를 확인해 보세요.",
  install: "`kubectl`이 필요합니다. [설치 방법](https://kubernetes.io/docs/tasks/tools/)을 참고하세요.",
  instead:
    "실습에 `mockube why`가 나오면 이 페이지에서 그 오브젝트의 이름을 누르고, 원인이 숨겨져 있으면 표시하세요. `mockube lab`이 하는 일은 버튼으로 합니다.",
};

/** Returns the UI strings for a language, falling back to English. */
export const textsFor = (language: string): BoardTexts => (language.startsWith("ko") ? ko : en);
