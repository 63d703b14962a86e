/** The Korean translations for what blocks a workload or a release, and for the fixes of everyday causes. */
export const KOREAN_EVERYDAY: Readonly<Record<string, string>> = {
  replacement: "교체",
  "the pods of {0} violate the Pod Security level {1} of namespace {2}: {3}":
    "{0}의 파드가 {2} 네임스페이스의 파드 시큐리티 수준 {1}을(를) 위반합니다: {3}",
  "that level is the default of the cluster's admission configuration":
    "이 수준은 클러스터 어드미션 설정의 기본값입니다",
  "that level comes from the label {0} of the namespace": "이 수준은 네임스페이스의 {0} 레이블이 정합니다",
  "that bound is set by LimitRange {0}": "이 한도는 LimitRange {0}이(가) 정합니다",
  "that webhook belongs to {0}": "이 웹훅은 {0}에 속합니다",
  "it is running again (restarts: {0})": "지금은 다시 실행 중입니다(재시작 {0}회)",
  "if the program needs that name": "프로그램에 그 이름이 필요하다면",
  "revision {0} was ready with the same pod spec, so a rollback would not change what the pod runs":
    "리비전 {0}은(는) 같은 파드 스펙으로 준비되었으므로, 롤백해도 파드가 실행하는 내용은 바뀌지 않습니다",
  "revision {0} was ready, but {1} {2} has changed since its pods started, and a rollback of the template would not undo that":
    "리비전 {0}은(는) 준비된 적이 있지만, 그 파드가 시작된 뒤에 {1} {2}이(가) 바뀌었으며 템플릿을 롤백해도 그 변경은 되돌아가지 않습니다",
  "revision {0} of {1} was ready": "{1}의 리비전 {0}은(는) 준비된 적이 있습니다",
  "{0}: its deletion waits for the finalizer {1}": "{0}: 그 파드의 삭제가 파이널라이저 {1}을(를) 기다립니다",
  "claim {0} already exists, so {1} cannot get the claim of that name for its ephemeral volume {2}":
    "클레임 {0}이(가) 이미 있어서, {1}이(가) 임시 볼륨 {2}에 쓸 같은 이름의 클레임을 받을 수 없습니다",
  "that claim belongs to {0}": "그 클레임은 {0}에 속합니다",
  "unless the pods should serve port {0}": "파드가 포트 {0}을(를) 열어야 하는 것이 아니라면",
  "Helm has not seen the end of its hook {0}": "Helm이 훅 {0}의 종료를 확인하지 못했습니다",
  "the post-{0} hook {1} has not run: with --wait, Helm runs it only after the release's workloads are ready":
    "post-{0} 훅 {1}이(가) 실행되지 않았습니다: --wait를 쓰면 Helm은 릴리스의 워크로드가 준비된 뒤에야 이 훅을 실행합니다",
  "change {0} of {1} so that it meets the level {2}": "{2} 수준에 맞도록 {1}의 {0}을(를) 고치세요",
  "if they need these privileges, allow them for every pod in the namespace: {0}":
    "이 권한이 꼭 필요하다면, 네임스페이스의 모든 파드에 허용하세요: {0}",
  "set {0} in the resources of each container of {1}, as ResourceQuota {2} demands":
    "ResourceQuota {2}이(가) 요구하는 대로 {1}의 각 컨테이너 resources에 {0}을(를) 지정하세요",
  "use less of what ResourceQuota {0} counts, or raise its {1}":
    "ResourceQuota {0}이(가) 세는 리소스의 사용량을 줄이거나, 그 {1}을(를) 늘리세요",
  "bring the {0} requests and limits in the containers of {1} within that bound":
    "{1}에 있는 컨테이너의 {0} 요청과 제한을 그 한도에 맞추세요",
  "{0} is being deleted, and waits for its finalizer {1}": "{0}은(는) 삭제 중이며 파이널라이저 {1}을(를) 기다립니다",
  "also seen in {0}: {1}": "그 밖에 {0}에서 관찰된 것: {1}",
  "replace one of the old pods, whose anti-affinity keeps the others off its node: {0}":
    "안티어피니티로 다른 파드를 자기 노드에서 막고 있는 이전 파드 하나를 교체하세요: {0}",
  "if the program needs DNS": "프로그램에 DNS가 필요하다면",
  "{0}, after {1}": "{0}. 그 전에 {1}",
  "unless the server should use port {0}": "서버가 포트 {0}을(를) 써야 하는 것이 아니라면",
  "set {0} of container {1} in {2} to {3}": "{2}에서 컨테이너 {1}의 {0}을(를) {3}(으)로 바꾸세요",
  "one of {0}": "{0} 중 하나",
  "make {0}.exec.command of container {1} in {2} use port {3}":
    "{2}에서 컨테이너 {1}의 {0}.exec.command가 포트 {3}을(를) 쓰게 하세요",
  "create the headless Service {0}: {1}": "헤드리스 서비스 {0}을(를) 만드세요: {1}",
  "for names below Service {0}, set spec.serviceName to {1} in the manifest of {2}":
    "서비스 {0} 아래의 이름을 쓰려면, {2}의 매니페스트에서 spec.serviceName을 {1}(으)로 지정하세요",
  "set {0} of {1} to {2}": "{1}의 {0}을(를) {2}(으)로 바꾸세요",
  "set {0} to {1} in the manifest of {2}": "{2}의 매니페스트에서 {0}을(를) {1}(으)로 바꾸세요",
  "if {0} is enough for its pods": "파드에 {0}(으)로 충분하다면",
  "replace the claim, which never had a volume: {0}": "볼륨을 가진 적이 없는 이 클레임을 교체하세요: {0}",
  "delete {0}, which never had a volume, so that the StatefulSet uses its template again: {1}":
    "스테이트풀셋이 템플릿으로 다시 만들도록, 볼륨을 가진 적이 없는 {0}을(를) 삭제하세요: {1}",
  "the key {0}": "키 {0}",
  "if you meant {0}, name it in {1} of {2}": "{0}을(를) 뜻했다면, {2}의 {1}에 그것을 지정하세요",
};
