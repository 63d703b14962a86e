/** The Korean translations for the findings of `mockube check`. */
export const KOREAN_FINDINGS: Readonly<Record<string, string>> = {
  // findings
  error: "오류",
  warning: "경고",
  note: "참고",
  "field: {0}": "필드: {0}",
  "fix: {0}": "해결: {0}",
  "it is exceeded: {0} is limited to {1}, but {2} is used. The existing objects could not be created again":
    "한도를 초과했습니다: {0}의 한도는 {1}이지만 사용량은 {2}입니다. 기존 오브젝트를 다시 만들 수 없습니다",
  "Secret {0} does not exist, probably because a program with permission to create it was not really run: {1}":
    "시크릿 {0}이(가) 없습니다. 생성 권한이 있는 프로그램이 실제로 실행되지 않았기 때문일 수 있습니다: {1}",
  "the {0} of container {1} uses port {2}, which the container does not declare":
    "컨테이너 {1}의 {0}이(가) 선언되지 않은 포트 {2}을(를) 사용합니다",
  "port {0} has no endpoints, because no selected pod has a port named {1}":
    "선택된 파드에 이름이 {1}인 포트가 없어서 포트 {0}에 엔드포인트가 없습니다",
  "port {0} forwards to port {1}, which no selected pod declares":
    "포트 {0}이(가) 선택된 파드에 선언되지 않은 포트 {1}(으)로 전달됩니다",
  "its pods get no DNS names: {0}": "파드에 DNS 이름이 생기지 않습니다: {0}",
  "Service {0} does not select them": "서비스 {0}이(가) 파드를 선택하지 않습니다",
  "the timeout ended when container {0} had run for less than {1}, the minimum uptime":
    "컨테이너 {0}의 실행 시간이 최소 가동 시간 {1}에 이르기 전에 제한 시간이 끝났습니다",
  "it names no Service": "서비스가 지정되지 않았습니다",
  "it can never allow a drain: {0}": "노드 드레인을 허용할 수 없습니다: {0}",
  "no pod may be unavailable": "어떤 파드도 중단될 수 없습니다",
  "{0} of {1} pods must stay available": "파드 {1}개 중 {0}개가 항상 사용 가능해야 합니다",
  "the budget {0} selects the same pods": "PodDisruptionBudget {0}도 같은 파드를 선택합니다",
  "volume {0} names its NFS server {1}; the node mounts it, and mockube has assumed that the node can resolve the names of Services":
    "볼륨 {0}의 NFS 서버는 {1}입니다. 마운트는 노드가 하며, mockube는 노드가 서비스 이름을 조회할 수 있다고 가정했습니다",
  "volume {0} needs {1} on the node, and mockube has assumed that it exists":
    "볼륨 {0}에는 노드의 {1}이(가) 필요하며, mockube는 이 경로가 있다고 가정했습니다",
  "container {0} has runAsNonRoot but no runAsUser, and mockube has assumed that {1} sets a numeric user other than root":
    "컨테이너 {0}에 runAsNonRoot는 있지만 runAsUser가 없으며, mockube는 {1}이(가) root가 아닌 숫자 사용자를 지정한다고 가정했습니다",
  "nginx in container {0} runs as root without {1}, and mockube has assumed that it can still hand over to its workers' user":
    "컨테이너 {0}의 nginx가 {1} 없이 root로 실행되며, mockube는 그래도 워커의 사용자로 전환할 수 있다고 가정했습니다",
  "container {0} has a memory limit of only {1}; mockube does not know what its program needs":
    "컨테이너 {0}의 메모리 제한이 {1}뿐입니다. mockube는 프로그램에 필요한 양을 알지 못합니다",
  "container {0} succeeded, but a placeholder answered it on port {1}, because the server was not really run":
    "컨테이너 {0}은(는) 성공했지만, 서버가 실제로 실행되지 않아 포트 {1}에서 플레이스홀더가 응답했습니다",
  "container {0} is stopped with {1}; unless a script traps it, the real program may react differently":
    "컨테이너 {0}은(는) {1} 시그널로 중지됩니다. 스크립트가 이 시그널을 trap하지 않으면 실제 프로그램은 다르게 반응할 수 있습니다",
  "the stopSignal of container {0} has no effect: mockube does not simulate {1}, and sends the image's signal":
    "컨테이너 {0}의 stopSignal은 효과가 없습니다. mockube는 {1} 시그널을 시뮬레이션하지 않으며, 이미지의 시그널을 보냅니다",
  "it is a placeholder created by mockube{0}": "mockube가 만든 플레이스홀더입니다{0}",
  " (keys: {0})": " (키: {0})",
  "container {0} of pod {1} uses {2}, which is unset unless the real image defines it":
    "파드 {1}의 컨테이너 {0}에서 사용하는 {2} 변수는 실제 이미지가 정의하지 않으면 설정되지 않습니다",
  "the server in container {0} of pod {1} ignored what mockube does not simulate: {2}":
    "파드 {1}의 컨테이너 {0}에 있는 서버가 mockube에서 시뮬레이션하지 않는 항목을 무시했습니다: {2}",
  "container {0} of pod {1} was not really run: mockube was set to report its status without running any program":
    "파드 {1}의 컨테이너 {0}은(는) 실제로 실행되지 않았습니다: mockube가 프로그램을 실행하지 않고 상태만 보고하도록 설정되어 있습니다",
  "the database in pod {0} has missing or outdated rows, because mockube skipped statements of its init scripts: {1}":
    "mockube가 초기화 스크립트의 일부 구문을 건너뛰어 파드 {0}의 데이터베이스에 누락되었거나 갱신되지 않은 행이 있습니다: {1}",
  "this test of Helm release {0} has failed in revision {1}":
    "Helm 릴리스 {0}의 이 테스트가 리비전 {1}에서 실패했습니다",
  "it has succeeded since, but Helm did not see that": "그 뒤에 성공했지만 Helm은 이를 확인하지 못했습니다",
  "it does not exist any more, and its delete policy is hook-failed":
    "더 이상 존재하지 않으며, 삭제 정책은 hook-failed입니다",
  "it was deleted, or could not be created": "삭제되었거나 만들 수 없었습니다",
  "it is still running": "아직 실행 중입니다",
  "{0} selects the test's labels, so it adopts the pod, and may delete it":
    "{0}이(가) 테스트의 레이블을 선택하므로 파드를 가져가며, 삭제할 수도 있습니다",
  "this Helm test passed without really running": "이 Helm 테스트는 실제로 실행되지 않고 통과했습니다",
  "the data directory {0} of container {1} is not on its claim":
    "컨테이너 {1}의 데이터 디렉터리 {0}이(가) 클레임에 있지 않습니다",
  "the image's VOLUME {0} covers the claim at {1}, so a real node loses the data when container {2} restarts":
    "이미지의 VOLUME {0}이(가) {1}의 클레임을 가리므로, 실제 노드에서는 컨테이너 {2}이(가) 재시작되면 데이터가 사라집니다",

  // volumes, DNS names, Ingresses and Secrets
  "no container mounts the volume {0}, so nothing is stored on its claim":
    "볼륨 {0}을(를) 마운트하는 컨테이너가 없어 클레임에 아무것도 저장되지 않습니다",
  "the claim template {0} replaces the volume of that name, so nothing is stored on claim {1}":
    "클레임 템플릿 {0}이(가) 같은 이름의 볼륨을 대체하므로 클레임 {1}에 아무것도 저장되지 않습니다",
  "no container mounts the volume {0}, so none can read its files":
    "볼륨 {0}을(를) 마운트하는 컨테이너가 없어 파일을 읽을 수 없습니다",
  "ingress-nginx refuses it by default, because {0}": "ingress-nginx는 기본적으로 이 인그레스를 거부합니다: {0}",
  "ingress {0} has the same host and path: {1}": "인그레스 {0}에 같은 호스트와 경로가 있습니다: {1}",
  "path {0} has special characters, which need pathType ImplementationSpecific":
    "경로 {0}의 특수 문자에는 pathType ImplementationSpecific이 필요합니다",
  "path {0} looks like an attack to it": "경로 {0}을(를) 공격으로 간주합니다",
  "{0} needs these settings of the controller: {1}": "{0}에는 다음 컨트롤러 설정이 필요합니다: {1}",
  "mockube ignores these annotations of ingress-nginx: {0}": "mockube가 무시하는 ingress-nginx 어노테이션: {0}",
  "{0} changes in {1} s": "{1}초 동안 {0}회 변경",
  "several clients keep overwriting {0} ({1}): {2}": "여러 클라이언트가 {0} 필드를 계속 덮어씁니다 ({1}): {2}",
  "{0} keeps changing {1} ({2})": "{0} 클라이언트가 {1} 필드를 계속 변경합니다 ({2})",
  "Secret {0} has changed (keys: {1}), but pod {2} still has the old value in its environment":
    "시크릿 {0}이(가) 변경되었지만(키: {1}) 파드 {2}의 환경 변수에는 이전 값이 남아 있습니다",
  "no pod has the host name {0} and the subdomain {1}": "호스트네임이 {0}이고 서브도메인이 {1}인 파드가 없습니다",
  "namespace {0} has no Service {1}": "네임스페이스 {0}에 서비스 {1}이(가) 없습니다",
  "container {0} runs {1}, but the volume of ConfigMap {2} has no such file":
    "컨테이너 {0}에서 {1} 파일을 실행하지만 ConfigMap {2}의 볼륨에 그 파일이 없습니다",
  "mockube ignored an error in container {0} that may also occur on a real cluster: {1}":
    "mockube가 컨테이너 {0}의 오류를 무시했지만 실제 클러스터에서도 발생할 수 있습니다: {1}",
  "revision {0} of Helm release {1} has failed": "Helm 릴리스 {1}의 리비전 {0}이(가) 실패했습니다",
  "{0}. Its record is unreadable, so the cause is unknown": "{0}. 기록을 읽을 수 없어 원인을 알 수 없습니다",
  "this Helm test passed, but a placeholder answered it on port {0}, because mockube did not run the server":
    "이 Helm 테스트는 통과했지만, mockube가 서버를 실행하지 않아 포트 {0}에서 플레이스홀더가 응답했습니다",
  "{0} in container {1} of {2} is not the password of {3}: the database on {4} keeps the password from its first start":
    "{2}의 컨테이너 {1}에 있는 {0}은(는) {3}의 비밀번호가 아닙니다: {4}의 데이터베이스는 처음 시작할 때의 비밀번호를 유지합니다",
  "claim {0}": "클레임 {0}",
  "the cluster domain is {0}": "클러스터 도메인은 {0}입니다",
  " (ConfigMap {0}, key {1})": " (컨피그맵 {0}, 키 {1})",
  "the name {0}{1} cannot resolve: {2}": "이름 {0}{1} 조회가 불가능합니다: {2}",
  "the value is from Secret {0}, key {1}": "이 값은 시크릿 {0}의 키 {1}에서 가져옵니다",
  "that Secret has changed since the container started": "컨테이너가 시작된 뒤에 그 시크릿이 바뀌었습니다",
  "this keeps an earlier run, job {0}, from finishing": "이 때문에 이전 실행인 잡 {0}이(가) 끝나지 못하고 있습니다",
  "it reports {0}": "오브젝트가 보고한 상태: {0}",
  "Warning Event {0}, {1} ago: {2}": "{1} 전의 Warning 이벤트 {0}: {2}",
  "mockube has no rules for the kind {0}, so it cannot tell whether {1} works":
    "mockube에는 {0} 종류에 대한 규칙이 없어 {1}이(가) 정상인지 판단할 수 없습니다",
  "the same in {0} more: {1}": "다른 {0}개도 같습니다: {1}",
  "{0}; or {1}": "{0}. 또는 {1}",
  "or {0}": "또는 {0}",
  "fix: the same as for {0} above": "해결: 위의 {0} 항목과 같습니다",
  "repeat that for each of the others": "나머지에도 각각 반복하세요",
  "field to compare: {0}": "비교할 필드: {0}",
  "no workload uses claim {0}, and the data directory {1} is on an emptyDir, so its data ends with the pod":
    "클레임 {0}을(를) 사용하는 워크로드가 없고 데이터 디렉터리 {1}이(가) emptyDir에 있으므로, 데이터는 파드와 함께 사라집니다",
  "no workload uses claim {0}, and the data directory {1} is on no volume, so its data ends with the container":
    "클레임 {0}을(를) 쓰는 워크로드가 없고 데이터 디렉터리 {1}은(는) 어느 볼륨에도 없어서, 데이터가 컨테이너와 함께 사라집니다",
  "the Redis servers of {0} save to one file on claim {1}": "{0}의 Redis 서버가 클레임 {1}의 한 파일에 저장합니다",
  "each save replaces the keys that another server has saved": "저장할 때마다 다른 서버가 저장한 키를 덮어씁니다",
};
