/** The Korean translations for pods and containers. */
export const KOREAN_PODS: Readonly<Record<string, string>> = {
  // reasons
  "is not Ready": "준비되지 않았습니다",
  "is still being deleted": "아직 삭제되지 않았습니다",
  "is not resized": "크기가 조정되지 않았습니다",
  "has terminated": "끝났습니다",
  it: "컨테이너",
  container: "컨테이너",
  "container {0}": "컨테이너 {0}",
  "its container {0}": "컨테이너 {0}",
  "init container {0}": "초기화 컨테이너 {0}",
  "sidecar {0}": "사이드카 {0}",
  "{0} is in {1}": "{0}이(가) {1} 상태입니다",
  "{0} exited with code {1}{2}": "{0}이(가) 끝났습니다 (종료 코드 {1}{2})",
  "{0} is starting": "{0}이(가) 시작되는 중입니다",
  "{0} is still running": "{0}이(가) 아직 실행 중입니다",
  "{0} is running its postStart hook": "{0}이(가) postStart 훅을 실행 중입니다",
  "{0} listened before the fork or restore, but has not opened a port since":
    "{0}은(는) 포크나 복원 전에는 수신 대기했지만, 그 뒤로는 포트를 열지 않았습니다",
  "it opens a port": "포트를 열면",
  "the hook returns": "훅이 끝나면",
  "{0} has not passed its {1} probe": "{0}이(가) {1} 프로브를 통과하지 못했습니다",
  readiness: "준비성",
  startup: "스타트업",
  "the probe passes": "프로브를 통과하면",
  "the container stays up{0}": "컨테이너가 계속 실행되면{0}",
  "init containers finish before other containers start": "초기화 컨테이너가 끝난 뒤 다른 컨테이너가 시작됨",
  "the node has the image {0}": "노드에 이미지 {0}이(가) 있으면",
  "secret {0}": "시크릿 {0}",
  "secrets {0}": "시크릿 {0}",
  "{0}, and {1} for pulling it {2} not exist": "{0}. 이미지를 가져올 때 쓰는 {1}이(가) 없습니다",
  "its containers have been told to stop": "컨테이너가 종료 신호를 받고 멈추는 중입니다",
  "they have stopped": "모두 멈추면",
  "its node {0} is not responding": "노드 {0}이(가) 응답하지 않습니다",
  "the node is powered off": "노드의 전원이 꺼져 있습니다",
  "an injected fault killed it": "주입된 장애가 강제 종료했습니다",
  "its node was powered off": "노드의 전원이 꺼졌습니다",
  "its disk was detached": "디스크가 분리되었습니다",
  "the API shows that only after the node monitor's grace period (nodeMonitorGracePeriodMs or --node-monitor-grace-period, 50 s by default)":
    "API에는 노드 모니터의 유예 기간이 지난 뒤에 나타납니다(nodeMonitorGracePeriodMs 또는 --node-monitor-grace-period, 기본값 50초)",
  "its kubelet is stopped": "kubelet이 멈춰 있습니다",
  "the eviction of {0} is due in {1}": "{0}은(는) {1} 뒤에 축출됩니다",
  "the eviction of {0} is due {1} after the node is tainted as unreachable":
    "{0}은(는) 노드에 unreachable 테인트가 붙고 {1} 뒤에 축출됩니다",
  "a toleration without a time limit prevents the eviction of {0}":
    "{0}은(는) 시간 제한이 없는 톨러레이션이 있어 축출되지 않습니다",
  "no pod is evicted while no node is Ready": "준비된 노드가 하나도 없는 동안에는 파드가 축출되지 않습니다",
  "a StatefulSet does not replace {0} until the kubelet confirms the deletion":
    "스테이트풀셋은 kubelet이 삭제를 확인할 때까지 {0}을(를) 교체하지 않습니다",
  "the deletion of {0} ends only when the kubelet confirms it": "{0}의 삭제는 kubelet이 확인해야 끝납니다",
  "the storage of {0} is tied to node {1}, so a new pod can run only there":
    "{0}의 스토리지는 노드 {1}에 묶여 있어 새 파드도 그곳에서만 실행될 수 있습니다",
  "the storage of {0} is tied to zone {1}, so a new pod can run only there":
    "{0}의 스토리지는 영역 {1}에 묶여 있어 새 파드도 그곳에서만 실행될 수 있습니다",
  "the storage of {0} is tied to zone {1}, where no other node is Ready":
    "{0}의 스토리지는 영역 {1}에 묶여 있는데, 그곳에는 준비된 다른 노드가 없습니다",
  "a node annotation": "노드의 어노테이션",
  "it has Failed": "실패했습니다",
  "its controller creates another": "컨트롤러가 새 파드를 만들면",
  "it is deleted and created again": "삭제하고 다시 만들면",
  "its node {0} does not exist": "노드 {0}이(가) 없습니다",
  "a pod stays on its node": "파드는 노드를 옮기지 않음",
  "its claims are not bound: {0}": "클레임이 바인딩되지 않았습니다: {0}",
  "volumes are mounted first": "볼륨을 먼저 마운트함",
  "its volumes are not attached to {0}: {1}": "볼륨이 {0}에 연결되지 않았습니다: {1}",
  "volumes are attached first": "볼륨을 먼저 연결함",
  "they are attached": "연결되면",
  "mount the disk or put the files back. To continue without the data, run {0}":
    "디스크를 마운트하거나 파일을 되돌려 놓으세요. 데이터 없이 계속하려면 {0}을(를) 실행하세요",
  "its volume {0} cannot be mounted: {1}": "볼륨 {0}을(를) 마운트할 수 없습니다: {1}",
  "its readiness gate {0} is not True": "준비성 게이트 {0}이(가) True가 아닙니다",
  "its sandbox cannot be created: {0}": "샌드박스를 만들 수 없습니다: {0}",
  "its node has no free pod IP": "노드에 남은 파드 IP가 없습니다",
  "a client has set this in its status": "클라이언트가 status를 이렇게 설정했습니다",
  "its kubelet updates the status, or a client does": "kubelet이나 클라이언트가 status를 갱신하면",

  // causes
  "container {0} of {1} exited with code {2} ({3})": "{1}의 컨테이너 {0}이(가) 코드 {2}(으)로 종료되었습니다 ({3})",
  "{0} is stuck at the old revision {1}, although the template of statefulset {2} has changed":
    "스테이트풀셋 {2}의 템플릿이 바뀌었지만 {0}은(는) 이전 리비전 {1}에 멈춰 있습니다",
  "statefulset {0} adopted {1}, whose volumes do not match its volumeClaimTemplates and cannot be changed":
    "스테이트풀셋 {0}이(가) 넘겨받은 {1}의 볼륨이 volumeClaimTemplates와 다르며, 변경할 수도 없습니다",
  "the pod": "파드",
  "other pods from the same template are ready": "같은 템플릿의 다른 파드는 준비되어 있습니다",
  "container {0} of {1} was killed, because its postStart hook failed":
    "postStart 훅이 실패하여 {1}의 컨테이너 {0}이(가) 강제 종료되었습니다",
  "mockube failed container {0} of {1} instead of assuming its result: {2}":
    "mockube가 결과를 가정하는 대신 {1}의 컨테이너 {0}을(를) 실패로 처리했습니다: {2}",
  "the cause of this exit is unknown": "이 종료의 원인은 알 수 없습니다",
  "its command has finished, and restartPolicy Always starts it again":
    "명령이 끝났지만 restartPolicy가 Always이므로 다시 시작됩니다",
  "container {0} of {1} cannot start": "{1}의 컨테이너 {0}을(를) 시작할 수 없습니다",
  "a pod waits for all of its containers, except for sidecars, which are initContainers with restartPolicy: Always":
    "파드는 사이드카(restartPolicy: Always인 initContainers)를 제외한 모든 컨테이너가 끝나기를 기다립니다",
  "{0} has failed": "{0}이(가) 실패했습니다",
  "it has restarted {0} times, and has not yet run long enough to count as recovered":
    "{0}회 재시작했으며, 복구되었다고 볼 만큼 오래 실행되지는 않았습니다",
  "it keeps restarting ({0} restarts)": "계속 재시작됩니다 (재시작 {0}회)",
  "a controller for the signer {0} has to issue its certificate": "서명자 {0}의 컨트롤러가 인증서를 발급해야 합니다",
  "{0} cannot pull the image {1}": "{0}의 이미지 {1}을(를) 가져올 수 없습니다",
  "ConfigMap {0} is mounted so that the script is at {1}": "컨피그맵 {0}의 스크립트는 {1}에 마운트되어 있습니다",
  "these programs may create it on a real cluster: {0}": "실제 클러스터에서는 다음 프로그램이 만들 수 있습니다: {0}",
  "the database in pod {0} may lack data, because its first start ended before its init scripts had finished":
    "초기화 스크립트가 끝나기 전에 첫 시작이 종료되어, 파드 {0}의 데이터베이스에 데이터가 빠져 있을 수 있습니다",
  "container {0} of pod {1} was running when the cluster was stopped or copied, so its command ran again from its beginning":
    "파드 {1}의 컨테이너 {0} 실행 중에 클러스터가 중지되거나 복사되어, 명령이 처음부터 다시 실행되었습니다",
  "the database in pod {0} does not replicate: it has no source":
    "파드 {0}의 데이터베이스는 소스가 없어 복제하지 않습니다",
  "mockube skipped commands that could have cloned a source or named one, in {0}":
    "소스를 복제하거나 지정했을 수 있는 명령을 mockube가 {0}에서 건너뛰었습니다",
  "init scripts run only in an empty data directory, and {0} already has a database":
    "초기화 스크립트는 빈 데이터 디렉터리에서만 실행되는데, {0}에는 이미 데이터베이스가 있습니다",
  "the log of its first start lists these statements": "건너뛴 구문은 첫 시작의 로그에 나와 있습니다",
  "the pod gets the new value at its next start, but stored data, such as a database's account, may keep the old one":
    "파드는 다음에 시작할 때 새 값을 받지만, 데이터베이스 계정처럼 저장된 데이터에는 이전 값이 남을 수 있습니다",
  "{0} cannot start: {1}": "{0}을(를) 시작할 수 없습니다: {1}",

  // fixes
  "add the key {0} to the manifest of {1} {2}, which is immutable":
    "변경할 수 없는 {1} {2}의 매니페스트에 키 {0}을(를) 추가하세요",
  "add the key {0} to {1} {2}: {3}": "{1} {2}에 키 {0}을(를) 추가하세요: {3}",
  "make the script executable: set defaultMode: 0755 (493 in JSON) in volume {0}, or the mode of its item":
    "스크립트에 실행 권한을 주세요: {0} 볼륨에 defaultMode: 0755 (JSON에서는 493) 값을 지정하거나 해당 항목의 mode를 지정하세요",
  "{0} has lost its files, because its image {1} was removed from Podman's store":
    "{0}의 파일이 사라졌습니다. Podman 저장소에서 이미지가 삭제되었습니다: {1}",
  "the container is replaced": "컨테이너가 교체되면",
  "the probe has not run yet: a real container waits for initialDelaySeconds ({0})":
    "프로브가 아직 실행되지 않았습니다. 실제 컨테이너는 initialDelaySeconds({0})만큼 기다립니다",
  "Podman's store does not have the image {0}": "Podman 저장소에 없는 이미지입니다: {0}",
  "load the image: {0}": "이미지를 로드하세요: {0}",
  "correct the image's name or tag": "이미지의 이름이나 태그를 고치세요",
  "DNS has rejected this Corefile, and does not use it: {0}": "DNS가 이 Corefile을 거부하여 사용하지 않습니다: {0}",
  "container {0} of {1}": "{1}의 컨테이너 {0}",
  "{0} was killed, because it failed its {1}": "{0}이(가) {1} 실패로 종료되었습니다",
  "{0} fails its {1}": "{0}의 {1} 검사가 실패합니다",
  "{0}, which prints nothing": "{0}. 프로브의 출력은 없습니다",
  "{0}, at its memory limit of {1}": "{0}. 메모리 제한은 {1}입니다",
  "remove the annotation that simulates this: {0}": "이 상황을 시뮬레이션하는 어노테이션을 제거하세요: {0}",
  "it refers to the variable {0}, but its spec defines {1}": "변수 {0}을(를) 참조하지만 spec에는 {1}이(가) 있습니다",
  "it refers to {0}, but its volume is mounted at {1}": "{0}을(를) 참조하지만 볼륨은 {1}에 마운트되어 있습니다",
  "its subPath {0} is an empty directory, because volume {1} has only {2}":
    "볼륨 {1}에는 {2}만 있어 subPath {0}은(는) 빈 디렉터리입니다",
  "container {0} of {1} has completed, but {2} is still running":
    "{1}의 컨테이너 {0}은(는) 완료되었지만 {2}이(가) 아직 실행 중입니다",
  "{0}, at one of mockube's own limits": "{0} (mockube 자체의 한도에 도달)",
  "there is no record of whether it reached its own memory limit or one of mockube's":
    "컨테이너의 메모리 한도와 mockube의 한도 중 어느 쪽에 도달했는지 기록이 없습니다",
  "all simulated programs share one memory limit: raise the library option programMemory, whose default follows --max-old-space-size in NODE_OPTIONS":
    "시뮬레이션되는 모든 프로그램은 메모리 한도 하나를 공유합니다. 라이브러리 옵션 programMemory로 높일 수 있고, 기본값은 NODE_OPTIONS의 --max-old-space-size를 따릅니다",
  "a simulated program cannot hold a line or value of more than 64 MiB, or a huge list of words; no option raises that":
    "시뮬레이션되는 프로그램은 64 MiB를 넘는 줄이나 값, 또는 아주 긴 단어 목록을 담을 수 없습니다. 이 한도를 높이는 옵션은 없습니다",
  "it reached mockube's own limit for files outside volumes, which does not apply to an emptyDir or a claim":
    "볼륨 밖의 파일에 대한 mockube 자체의 한도에 도달했습니다. 이 한도는 emptyDir이나 클레임에는 적용되지 않습니다",
  "its simulated server ignored {0}": "시뮬레이션된 서버가 무시한 설정: {0}",
  "it ran for {0}": "실행 시간은 {0}입니다",
  "it ran for {0}, and exited with code {1}": "실행 시간은 {0}, 종료 코드는 {1}입니다",
  "the probe waits {0}, and then allows up to {1} without a success ({2})":
    "프로브는 {0} 기다린 뒤 성공 없이 최대 {1}까지 허용합니다 ({2})",
  "the probe allows up to {0} without a success ({1})": "프로브는 성공 없이 최대 {0}까지 허용합니다 ({1})",
  "an earlier run of container {0} of {1} ended {2} ago (restarts: {3})":
    "{1}의 컨테이너 {0}의 이전 실행이 {2} 전에 끝났습니다 (재시작: {3}번)",
  "its command: {0}, in place of the image's entry point": "명령: {0} (이미지의 엔트리포인트 대신 실행)",
  "in container {0}, {1}": "컨테이너 {0}의 {1}",
  "its variables include {0}": "환경 변수: {0} 등",
  "its mounts: {0}": "마운트: {0}",
  "its securityContext: {0}": "securityContext 설정: {0}",
  "the log of container {0} of {1}:": "{1}의 컨테이너 {0}의 로그:",
  "{0} is ready now, but had this Event {1}: {2}": "{0}은(는) 지금은 준비되었지만 {1} 다음 이벤트가 있었습니다: {2}",
  "the timeout ended when it had been ready for less than {0}, the minimum uptime":
    "준비된 뒤 최소 가동 시간인 {0}이(가) 지나기 전에 제한 시간이 끝났습니다",
  "the node is started again ({0})": "노드를 다시 시작하면 ({0})",
  "it exited with code {0}": "종료 코드는 {0}입니다",
  "that volume hides whatever the image has in that folder": "그 볼륨은 이미지의 해당 폴더에 있는 내용을 모두 가립니다",
};
