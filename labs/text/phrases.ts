/** The messages of `mockube lab`, by language. Text in backticks is a command. */

const en = {
  notDone: "this step is not done yet",
  notMet: "The check for this step did not pass.",
  couldNotCheck:
    "mockube could not check this step, because a command of the check is not available here. Tell your teacher.",
  uncheckedTasks: (numbers: string) => `Tasks that could not be checked, because a command is missing: ${numbers}`,
  checkKilled: "The check was stopped, because it ran too long or printed too much.",
  noSolution: "this step has no solution",
  notPrepared: (step: number) => `step ${step} could not be prepared`,
  retrySetup:
    "Something from this step may be in the way. Delete what you no longer need, such as an extra pod, and run `mockube lab next` again. Otherwise, run `mockube lab reset` and use this step's solution. If that fails too, show this error to your teacher or the lab's author:",
  retryTask: "Try again. If that fails too, show this error to your teacher or the lab's author:",
  causesWithheld: "causes are hidden until your teacher releases the exam's solutions",
  outsideCluster:
    "this terminal is outside the cluster's network. To reach a pod or Service, use `kubectl port-forward`",
  noClusterDns: "like a node, this terminal knows no Service names. Use a cluster IP, or add the name to /etc/hosts",
  noInternet: "this terminal has no internet access",
  done: "done",
  goOn: "done: continue with `mockube lab next`",
  allDone: "all steps are done",
  expected: (output: string) => `Expected: ${output}`,
  found: (output: string) => `Found: ${output}`,
  noOutput: "(no output)",
  repeatAction:
    "The record of how this step began was missing, so mockube has recorded the current state. Repeat the step's action, then check again.",
  lastHint: "(that was the last hint; `mockube lab solution` shows the commands)",
  noKubectl: "kubectl is not on your PATH, and this lab needs it. Install it: https://kubernetes.io/docs/tasks/tools/",
  needsSandbox: (name: string, reason: string) =>
    `the lab ${name} runs only in a sandbox, which is not available: ${reason}`,
  onlyInBrowser: "this lab runs only in a sandbox: use the terminal and the buttons in the web UI",
  onlyInBrowserOnWindows: "on Windows, labs run only in the browser: use the terminal and the buttons in the web UI",
  openLabOnWindows:
    "On Windows, labs run in the browser. Open the link to take this one. Press Ctrl-C here to stop; your progress is saved.",
  openSandboxedLab:
    "This lab runs in a sandbox. Open the link to take it. Press Ctrl-C here to stop; your progress is saved.",
  noHint: "this step has no hints: see `mockube lab solution`",
  keepsYourFiles: 'The first commands keep your version of each changed file, in a copy with ".mine" in its name.',
  solvedBy: "mockube solved this step with these commands:",
  cannotSolve: (error: string) => `this step's solution does not work in the cluster's current state: ${error}`,
  nextLab: (name: string, title: string) =>
    `The next lab is "${title}". Press Ctrl-D to exit this one, then run \`mockube lab start ${name}\`.`,
  again: (command: string) => `To restart this lab: \`${command}\``,
  goOnInCourse: 'To start another lab or repeat this one, choose "All labs" at the top of the web UI.',
  insideCourse: 'this terminal belongs to a running lab: to start another, choose "All labs" at the top of the web UI',
  insideLab:
    "this terminal belongs to a running lab: first exit it with Ctrl-D in the terminal where you ran `mockube lab start`",
  courseIsAt: (url: string) => `The course is at ${url}`,
  stopCourse: "Keep the link private: it opens a shell on this machine. Press Ctrl-C to stop; your progress is saved.",
  notReset: "Another step has begun in the meantime, so nothing was reset.",
  otherNamespace: (namespace: string) =>
    `kubectl now uses the namespace \`${namespace}\`, but this lab's commands are written for \`default\`. To go back, run \`kubectl config set-context --current --namespace=default\`.`,
  stepRestarted: "The step was reset.",
  isReset:
    "The step was reset. All containers have restarted, and the changes that you made to their files in this step are gone.",
  noTasks: "the steps of a lab build on each other: continue with `mockube lab next`",
  tasksAre: (count: number) => `the tasks are numbered 1 to ${count}`,
  noExam: "this lab is not an exam: `mockube lab check` shows your progress",
  inExam: "this is an exam: run `mockube lab finish` to end it and see your score and what you missed",
  lastTask:
    "This was the last task. Run `mockube lab step NUMBER` to revisit a task, or `mockube lab finish` to end the exam and see your score.",
  neverBegun: (numbers: string) => `Tasks you have not started: ${numbers}`,
  notBegun: "You did not start this task.",
  isOver: "the exam is over",
  isScoring: "the exam has ended and is being scored: try again in a moment",
  timeIsUp: "Time is up, and the exam was scored as it stood then.",
  seeResult: "Run `mockube lab finish` to see your result.",
  solutionsWithheld: "your teacher has not released the solutions yet",
  over: "The exam is over, and this result is final. `mockube lab solution` shows a solution for each task.",
  examAgain: (command: string) =>
    `To retake the exam, press Ctrl-D and run \`${command}\`. This deletes the result and your files.`,
  practise: "To practise what you missed:",
  passed: "passed",
  notPassed: "not passed",
  points: (points: number, maxPoints: number, minutesTaken: number, minutesAllowed: number, passPercent: number) =>
    `${points} of ${maxPoints} points in ${minutesTaken} of ${minutesAllowed} minutes; ${passPercent}% needed to pass`,
};

export type LabPhrases = typeof en;

const ko: LabPhrases = {
  notDone: "이 단계는 아직 끝나지 않았습니다",
  notMet: "이 단계의 검사를 통과하지 못했습니다.",
  couldNotCheck: "검사에 필요한 명령을 여기서 쓸 수 없어 이 단계를 확인하지 못했습니다. 선생님에게 알리세요.",
  uncheckedTasks: (numbers) => `명령이 없어 채점하지 못한 문제: ${numbers}`,
  checkKilled: "검사가 너무 오래 걸리거나 출력이 너무 많아 중단했습니다.",
  noSolution: "이 단계에는 정답이 없습니다",
  notPrepared: (step) => `${step}단계를 준비하지 못했습니다`,
  retrySetup:
    "이 단계에서 만든 것이 방해가 될 수 있습니다. 추가로 만든 파드처럼 필요 없는 것을 삭제한 다음 다시 `mockube lab next`를 실행하세요. 그래도 안 되면 `mockube lab reset`으로 이 단계를 다시 시작하고 정답대로 풀어 보세요. 계속 실패하면 선생님이나 실습 작성자에게 다음 오류를 보여 주세요:",
  retryTask: "다시 시도해 보세요. 계속 실패하면 선생님이나 실습 작성자에게 다음 오류를 보여 주세요:",
  causesWithheld: "선생님이 시험 정답을 공개할 때까지 원인을 보여 주지 않습니다",
  outsideCluster:
    "이 터미널은 클러스터 네트워크 밖에 있습니다. 파드나 서비스에 접속하려면 `kubectl port-forward`를 사용하세요",
  noClusterDns:
    "노드와 마찬가지로 이 터미널은 서비스 이름을 찾지 못합니다. 클러스터 IP를 쓰거나 /etc/hosts에 이름을 추가하세요",
  noInternet: "이 터미널은 인터넷에 연결되어 있지 않습니다",
  done: "완료",
  goOn: "해냈습니다: `mockube lab next`로 계속하세요",
  allDone: "모든 단계를 마쳤습니다",
  expected: (output) => `기대한 출력: ${output}`,
  found: (output) => `실제 출력: ${output}`,
  noOutput: "(출력 없음)",
  repeatAction:
    "이 단계를 시작할 때의 기록이 없어서 지금 상태를 새로 기록했습니다. 이 단계의 작업을 한 번 더 하고 다시 확인하세요.",
  lastHint: "(마지막 힌트입니다. `mockube lab solution`이 명령을 보여 줍니다)",
  noKubectl: "PATH에 kubectl이 없습니다. 이 실습에 필요하니 설치하세요: https://kubernetes.io/ko/docs/tasks/tools/",
  needsSandbox: (name, reason) => `${name} 실습은 샌드박스에서만 실행되는데, 샌드박스를 쓸 수 없습니다: ${reason}`,
  onlyInBrowser: "이 실습은 샌드박스에서만 실행됩니다. 실습 페이지의 터미널과 버튼을 사용하세요",
  onlyInBrowserOnWindows: "Windows에서는 실습이 브라우저에서만 실행됩니다. 실습 페이지의 터미널과 버튼을 사용하세요",
  openLabOnWindows:
    "Windows에서는 실습이 브라우저에서 실행됩니다. 링크를 열어 진행하세요. 여기서 Ctrl-C로 끝내도 진행 상황은 저장됩니다.",
  openSandboxedLab:
    "이 실습은 샌드박스에서 실행됩니다. 링크를 열어 진행하세요. 여기서 Ctrl-C로 끝내도 진행 상황은 저장됩니다.",
  noHint: "이 단계에는 힌트가 없습니다. `mockube lab solution`을 보세요",
  keepsYourFiles: '처음 몇 줄의 명령은 직접 고친 파일을 이름에 ".mine"이 붙은 사본으로 보관합니다.',
  solvedBy: "mockube가 다음 명령으로 이 단계를 풀었습니다.",
  cannotSolve: (error) => `지금 상태에서는 이 단계의 정답이 동작하지 않습니다: ${error}`,
  nextLab: (name, title) =>
    `다음 실습은 "${title}"입니다. Ctrl-D로 이 실습을 끝내고 \`mockube lab start ${name}\` 명령을 실행하세요.`,
  again: (command) => `이 실습을 처음부터 다시 하려면: \`${command}\``,
  goOnInCourse: '다른 실습을 시작하거나 이 실습을 다시 하려면 페이지 위쪽의 "모든 실습"을 누르세요.',
  insideCourse: '이 터미널은 실행 중인 실습의 것입니다. 다른 실습을 시작하려면 페이지 위쪽의 "모든 실습"을 누르세요',
  insideLab:
    "이 터미널은 실행 중인 실습의 것입니다. 먼저 `mockube lab start`를 실행한 터미널에서 Ctrl-D로 그 실습을 끝내세요",
  courseIsAt: (url) => `과정 페이지: ${url}`,
  stopCourse: "이 링크는 이 컴퓨터의 셸을 열므로 공유하지 마세요. Ctrl-C로 끝내도 진행 상황은 저장됩니다.",
  notReset: "그사이 다른 단계가 시작되어 아무것도 되돌리지 않았습니다.",
  otherNamespace: (namespace) =>
    `지금 kubectl은 \`${namespace}\` 네임스페이스를 쓰지만, 이 실습의 명령은 \`default\` 네임스페이스를 기준으로 합니다. 되돌리려면 \`kubectl config set-context --current --namespace=default\` 명령을 실행하세요.`,
  stepRestarted: "단계를 처음부터 다시 시작합니다.",
  isReset:
    "단계를 처음부터 다시 시작합니다. 모든 컨테이너도 새로 시작했으며, 이 단계에서 컨테이너의 파일을 바꾼 내용은 없어졌습니다.",
  noTasks: "실습의 단계는 차례로 이어집니다. `mockube lab next`로 계속하세요",
  tasksAre: (count) => `문제 번호는 1부터 ${count}까지입니다`,
  noExam: "이 실습은 시험이 아닙니다. `mockube lab check`가 어디까지 했는지 알려 줍니다",
  inExam: "지금은 시험 중입니다. `mockube lab finish`가 시험을 끝내고 점수를 계산한 다음, 부족한 점을 보여 줍니다",
  lastTask:
    "마지막 문제였습니다. 다른 문제로 돌아가려면 `mockube lab step 번호`를, 시험을 끝내고 점수를 보려면 `mockube lab finish`를 실행하세요.",
  neverBegun: (numbers) => `아직 시작하지 않은 문제: ${numbers}`,
  notBegun: "시작하지 않은 문제입니다.",
  isOver: "시험 끝남",
  isScoring: "시험이 끝나 채점하는 중입니다. 잠시 후 다시 시도하세요",
  timeIsUp: "제한 시간이 끝나 그 시점의 상태로 채점했습니다.",
  seeResult: "결과를 보려면 `mockube lab finish`를 실행하세요.",
  solutionsWithheld: "선생님이 아직 정답을 공개하지 않았습니다",
  over: "시험이 끝났습니다. 이 결과는 바뀌지 않습니다. `mockube lab solution`이 문제의 정답을 보여 줍니다.",
  examAgain: (command) =>
    `시험을 다시 보려면 Ctrl-D를 누른 다음 \`${command}\` 명령을 실행하세요. 이때 결과와 파일은 삭제됩니다.`,
  practise: "부족한 점을 연습하려면:",
  passed: "합격",
  notPassed: "불합격",
  points: (points, maxPoints, minutesTaken, minutesAllowed, passPercent) =>
    `${maxPoints}점 중 ${points}점, ${minutesAllowed}분 중 ${minutesTaken}분; ${passPercent}% 이상이면 합격입니다`,
};

/** Returns the messages for a language, falling back to English. */
export const phrasesFor = ({ language }: { readonly language: string }): LabPhrases => (language === "ko" ? ko : en);
