/** Korean translations of root causes and fixes, in the format of korean-phrases.ts. A fix is a request ("-세요"). */
export const KOREAN_ADVICE: Readonly<Record<string, string>> = {
  // causes
  "{0} cannot pull the image {1}: {2}": "{0}의 이미지 {1}을(를) 가져올 수 없습니다: {2}",
  "container {0} of {1} cannot start: {2}": "{1}의 컨테이너 {0}을(를) 시작할 수 없습니다: {2}",
  "container {0} of {1} exited with code {2} ({3})": "{1}의 컨테이너 {0}이(가) 코드 {2}(으)로 종료되었습니다 ({3})",
  "{0} has failed: {1}": "{0}이(가) 실패했습니다: {1}",
  "{0} requests {1}, but no node has more than {2}": "{0}의 요청은 {1}인데, 가장 큰 노드도 {2}뿐입니다",
  "{0} is stuck at the old revision {1}, although the template of statefulset {2} has changed":
    "스테이트풀셋 {2}의 템플릿이 바뀌었지만 {0}은(는) 이전 리비전 {1}에 멈춰 있습니다",
  "statefulset {0} adopted {1}, whose volumes do not match its volumeClaimTemplates and cannot be changed":
    "스테이트풀셋 {0}이(가) 넘겨받은 {1}의 볼륨이 volumeClaimTemplates와 다르며, 변경할 수도 없습니다",
  "container {0} of {1} probably waits for the DNS name {2}":
    "{1}의 컨테이너 {0}이(가) DNS 이름 {2}을(를) 기다리는 것으로 보입니다",
  "{0}, but statefulset {1} creates no further pod until this one is Ready":
    "{0}. 하지만 스테이트풀셋 {1}은(는) 이 파드가 준비되어야 다음 파드를 만듭니다",
  "{0}, but service {1} publishes only pods that are Ready": "{0}. 하지만 서비스 {1}은(는) 준비된 파드만 게시합니다",
  "claim {0} ties {1} to {2} through volume {3}": "클레임 {0}의 볼륨 {3} 때문에 {1}은(는) {2}에서만 실행할 수 있습니다",
  "{0}, and node {1} {2}": "{0}. 그런데 노드 {1}이(가) {2}",
  "is cordoned": "스케줄 불가(cordon) 상태입니다",
  "{0}, and there is no such node": "{0}. 그런데 그런 노드가 없습니다",
  "volume {0} of claim {1} is still attached to node {2} (Multi-Attach)":
    "클레임 {1}의 볼륨 {0}이(가) 아직 노드 {2}에 연결되어 있습니다 (Multi-Attach)",
  "{0}, where {1} uses it": "{0}. 그 노드에서 {1}이(가) 사용 중입니다",
  "volume {0} of claim {1} does not exist any more": "클레임 {1}의 볼륨 {0}이(가) 더 이상 없습니다",
  "the claimRef of volume {0} names claim {1}, not {2}":
    "볼륨 {0}의 claimRef가 {2}이(가) 아니라 클레임 {1}을(를) 가리킵니다",
  "the claimRef of volume {0} has the UID of a deleted claim, not that of claim {1}":
    "볼륨 {0}의 claimRef에 클레임 {1}이(가) 아니라 삭제된 클레임의 UID가 있습니다",

  // how fixes are put together
  "{0}. Or {1}": "{0}. 또는 {1}",
  "{0}; then {1}": "{0}. 그런 다음 {1}",
  "{0}; or roll back: {1}": "{0}. 또는 롤백하세요: {1}",
  "{0}; then delete job {1} and create it again": "{0}. 그런 다음 잡 {1}을(를) 삭제하고 다시 만드세요",
  "{0}; then delete pod {1} and create it again": "{0}. 그런 다음 파드 {1}을(를) 삭제하고 다시 만드세요",
  "{0}; then lower the partition to include the pod, and delete it: {1}":
    "{0}. 그런 다음 이 파드가 포함되도록 파티션을 낮추고 파드를 삭제하세요: {1}",
  "{0}; then delete the pod, which may block its own update: {1}":
    "{0}. 그런 다음 업데이트를 막을 수 있는 이 파드를 삭제하세요: {1}",
  "{0}; then resume the rollout: {1}": "{0}. 그런 다음 롤아웃을 재개하세요: {1}",
  "{0}; then wait for the next job": "{0}. 그런 다음 새 잡이 실행되기를 기다리세요",
  "{0}; then delete what has the old template: {1}": "{0}. 그런 다음 이전 템플릿으로 만든 오브젝트를 삭제하세요: {1}",
  "{0}. If it fails to resolve {1}, {2}": "{0}. {1} 조회에 실패한다면 {2}",
  "wait longer, or read the Events: {0}": "더 기다리거나 이벤트를 확인하세요: {0}",

  // workloads
  "resume it: {0}": "재개하세요: {0}",
  "resume the rollout: {0}": "롤아웃을 재개하세요: {0}",
  "correct spec.schedule": "spec.schedule을 고치세요",
  "delete the old pods, one at a time": "이전 파드를 하나씩 삭제하세요",
  "raise activeDeadlineSeconds, or make the pods finish sooner":
    "activeDeadlineSeconds를 늘리거나 파드가 더 빨리 끝나게 하세요",
  "correct what makes its pods fail (restartPolicy Never keeps their logs)":
    "파드가 실패하는 원인을 고치세요 (restartPolicy가 Never이면 로그가 남습니다)",
  "request less, or raise the quota: {0}": "요청을 줄이거나 쿼터를 늘리세요: {0}",
  "correct serviceAccountName, or create the account: {0}":
    "serviceAccountName을 고치거나 서비스어카운트를 만드세요: {0}",
  "start the webhook's server, or delete its configuration": "웹훅 서버를 시작하거나 웹훅 구성을 삭제하세요",
  "create the missing object, or correct its name in the template":
    "없는 오브젝트를 만들거나 템플릿에서 이름을 고치세요",
  "change the template or the policy that the API server's message names":
    "API 서버의 메시지에 따라 템플릿이나 정책을 고치세요",
  "delete the pod, so that it is recreated from the current template: {0}":
    "현재 템플릿으로 다시 생성되도록 파드를 삭제하세요: {0}",
  "lower the partition to update the other pods: {0}": "나머지 파드를 업데이트하려면 파티션을 낮추세요: {0}",
  "delete the other pod of that name, which loses its data outside of claims: {0}":
    "이름이 같은 다른 파드를 삭제하세요 (클레임 밖의 데이터는 사라집니다): {0}",
  "delete the adopted pods, which keeps their claims; do it one at a time to stay available, or all at once: {0}":
    "넘겨받은 파드를 삭제하세요 (클레임은 유지됩니다). 가용성을 지키려면 하나씩, 아니면 한꺼번에 삭제하세요: {0}",
  "publish the names of unready pods: {0}": "준비되지 않은 파드의 이름도 게시하세요: {0}",
  "run {0}, and create the StatefulSet again with podManagementPolicy: Parallel":
    "{0} 명령을 실행하고, podManagementPolicy: Parallel로 스테이트풀셋을 다시 만드세요",

  // pods and containers
  "correct what the signer refused, and create the pod again": "서명자가 거부한 내용을 고치고 파드를 다시 만드세요",
  "run a controller for the signer {0}": "서명자 {0}의 컨트롤러를 실행하세요",
  "request less, or move other pods off its node": "요청을 줄이거나 그 노드의 다른 파드를 옮기세요",
  "delete the pod, and create it again for a node that exists: {0}":
    "파드를 삭제하고, 존재하는 노드에 다시 만드세요: {0}",
  "correct what the message names in the pod's spec, and create the pod again":
    "메시지에 따라 파드의 spec을 고치고 파드를 다시 만드세요",
  "delete other pods on node {0}": "노드 {0}의 다른 파드를 삭제하세요",
  "run the controller that sets the condition, or do it yourself: {0}":
    "그 컨디션을 설정하는 컨트롤러를 실행하거나 직접 설정하세요: {0}",
  "add the key {0} to {1} {2}: {3}": "{1} {2}에 키 {0}을(를) 추가하세요: {3}",
  "correct the name, or create {0} {1}: {2}": "이름을 고치거나 {0} {1}을(를) 만드세요: {2}",
  "start mockube with --placeholder-secrets, or create the Secret yourself: {0}":
    "--placeholder-secrets 옵션으로 mockube를 시작하거나 시크릿을 직접 만드세요: {0}",
  "change the mount at {0}: it cannot be inside a read-only volume, or put a file in place of a directory":
    "{0}의 마운트를 바꾸세요. 읽기 전용 볼륨 안에 마운트하거나 디렉터리 자리에 파일을 마운트할 수 없습니다",
  "make the script executable: set defaultMode: 0755 (493 in JSON) in volume {0}, or the mode of its item":
    "스크립트에 실행 권한을 주세요: {0} 볼륨에 defaultMode: 0755 (JSON에서는 493) 값을 지정하거나 해당 항목의 mode를 지정하세요",
  "set the command to an executable that the image or a volume has":
    "command를 이미지나 볼륨에 있는 실행 파일로 지정하세요",
  "give the container a command that keeps running, or run it as a Job":
    "컨테이너에 계속 실행되는 명령을 지정하거나 잡으로 실행하세요",
  "correct the error behind exit code {0}, which {1} may show":
    "{1} 명령으로 로그를 확인하고 종료 코드 {0}의 원인을 고치세요",
  "correct the {0} if {1} shows that it fails; otherwise {2}":
    "{1} 출력에 {0} 실패가 보이면 프로브를 고치세요. 그렇지 않으면 {2}",
  "raise the memory limit": "메모리 제한을 늘리세요",
  "load the image: {0}": "이미지를 로드하세요: {0}",
  "correct the image's name or tag": "이미지의 이름이나 태그를 고치세요",
  "create the pull secret, if the image is private": "프라이빗 이미지라면 이미지 풀 시크릿을 만드세요",
  "unless the container is still starting, correct the probe, whose error {0} shows":
    "컨테이너가 아직 시작 중인 것이 아니라면 {0} 명령으로 오류를 확인하고 프로브를 고치세요",
  "if it does not finish, provide what it waits for, which {0} may show":
    "끝나지 않는다면 {0} 명령으로 무엇을 기다리는지 확인하고 준비하세요",
  "set securityContext.runAsUser to a number other than 0": "securityContext.runAsUser를 0이 아닌 숫자로 지정하세요",
  "correct what the message names in {0}": "메시지에 따라 {0} 필드를 고치세요",
  "make the postStart hook exit with code 0": "postStart 훅이 코드 0으로 끝나게 하세요",
  "DNS has rejected this Corefile, and does not use it: {0}": "DNS가 이 Corefile을 거부하여 사용하지 않습니다: {0}",
  "correct the Corefile": "Corefile을 수정하세요",

  // scheduling and nodes
  "start node {0}: {1}": "노드 {0}을(를) 시작하세요: {1}",
  "uncordon node {0}: {1}": "노드 {0}의 cordon을 해제하세요: {1}",
  "make node {0} Ready again": "노드 {0}을(를) 준비 상태로 복구하세요",
  "bring back a node with {0}": "{0}인 노드를 복구하세요",
  "add a larger node: {0}": "더 큰 노드를 추가하세요: {0}",
  "add a node: {0}": "노드를 추가하세요: {0}",
  "label a node: {0}": "노드에 레이블을 붙이세요: {0}",
  "run the controller that removes them, or do it yourself: {0}":
    "게이트를 제거하는 컨트롤러를 실행하거나 직접 제거하세요: {0}",
  "remove schedulerName, unless you run that scheduler": "그 스케줄러를 실행하지 않는다면 schedulerName을 제거하세요",
  "add a toleration for the taints of a node": "노드의 테인트에 대한 톨러레이션을 추가하세요",
  "require only labels that a node has": "노드에 있는 레이블만 요구하세요",
  "require only labels that a node has, and tolerate its taints":
    "노드에 있는 레이블만 요구하고, 그 노드의 테인트에 대한 톨러레이션을 추가하세요",
  "remove or change the hostPort": "hostPort를 제거하거나 바꾸세요",
  "lower the resource requests": "리소스 요청을 줄이세요",
  "give each pod its own volume": "파드마다 별도의 볼륨을 사용하세요",
  "use fewer volumes": "볼륨 수를 줄이세요",
  "correct the topologyKey, or set whenUnsatisfiable to ScheduleAnyway":
    "topologyKey를 고치거나 whenUnsatisfiable을 ScheduleAnyway로 지정하세요",
  "make the pod affinity or anti-affinity preferred, not required":
    "파드 어피니티나 안티-어피니티를 required 대신 preferred로 지정하세요",
  "use resource claims that exist, and whose devices are free": "존재하며 장치에 여유가 있는 리소스클레임을 사용하세요",
  "remove the fields that need a feature which no node declares":
    "어느 노드도 선언하지 않은 기능이 필요한 필드를 제거하세요",

  // volumes
  "let the scheduler choose again: {0}": "스케줄러가 노드를 다시 고르게 하세요: {0}",
  "create a PersistentVolume of class {0} with {1} or more, on a node that the pod can use":
    "파드가 사용할 수 있는 노드에 클래스가 {0}이고 용량이 {1} 이상인 퍼시스턴트볼륨을 만드세요",
  "add a node that matches the allowedTopologies of class {0}, or recreate the class without them":
    "클래스 {0}의 allowedTopologies에 맞는 노드를 추가하거나, 그 필드 없이 클래스를 다시 만드세요",
  "recreate the claim with a smaller size, or raise the CSIStorageCapacity of class {0}":
    "더 작은 용량으로 클레임을 다시 만들거나 클래스 {0}의 CSIStorageCapacity를 늘리세요",
  "recreate the pod with a nodeSelector instead of nodeName":
    "nodeName 대신 nodeSelector를 사용해 파드를 다시 만드세요",
  "correct what the message names in the claim or its StorageClass, and create that object again":
    "메시지에 따라 클레임이나 스토리지클래스를 고쳐 다시 만드세요",
  "if the claim stays Pending, run the provisioner {0}, or create a matching PersistentVolume":
    "클레임이 계속 Pending이면 프로비저너 {0}을(를) 실행하거나 맞는 퍼시스턴트볼륨을 만드세요",
  "run the populator for {0}, or recreate the claim without dataSourceRef":
    "{0}의 파퓰레이터를 실행하거나 dataSourceRef 없이 클레임을 다시 만드세요",
  "provide an available PersistentVolume {0} that matches the claim, or recreate the claim without volumeName":
    "클레임에 맞고 사용 가능한 퍼시스턴트볼륨 {0}을(를) 준비하거나 volumeName 없이 클레임을 다시 만드세요",
  "set a default StorageClass: {0}": "기본 스토리지클래스를 지정하세요: {0}",
  "create a PersistentVolume that matches the claim, or recreate the claim with a StorageClass":
    "클레임에 맞는 퍼시스턴트볼륨을 만들거나 스토리지클래스를 지정해 클레임을 다시 만드세요",
  "recreate the claim with the volumeMode of the volume": "볼륨과 같은 volumeMode로 클레임을 다시 만드세요",
  "make it available, with its data, to the next matching claim: {0}":
    "조건에 맞는 다음 클레임이 볼륨과 그 데이터를 사용할 수 있게 하세요: {0}",
  "delete the pods that use it; the claim is then deleted, which can lose its data":
    "사용 중인 파드를 삭제하세요. 그러면 클레임이 삭제되어 데이터가 사라질 수 있습니다",
  "delete claim {0}/{1}, which can lose its data": "클레임 {0}/{1}을(를) 삭제하세요 (데이터가 사라질 수 있습니다)",
  "stop the pods that use the claim if the driver expands only offline, or request a size that it supports":
    "드라이버가 오프라인 확장만 지원한다면 클레임을 사용하는 파드를 중지하고, 아니면 지원되는 용량을 요청하세요",
  "delete claim {0} and create it again without volumeName and annotations, which loses its data":
    "클레임 {0}을(를) 삭제하고 volumeName과 어노테이션 없이 다시 만드세요 (데이터가 사라집니다)",
  "start with an empty volume, which loses the data: {0}": "빈 볼륨으로 시작하세요 (데이터가 사라집니다): {0}",
  "create PersistentVolume {0} again, for the same storage":
    "같은 스토리지를 가리키는 퍼시스턴트볼륨 {0}을(를) 다시 만드세요",
  "point the claimRef at this claim, which keeps the data: {0}":
    "claimRef가 이 클레임을 가리키게 하세요 (데이터는 유지됩니다): {0}",
  "create StorageClass {0}": "스토리지클래스 {0}을(를) 만드세요",
  "delete statefulset {0} and its pending claims, and create it again with one of: {1}":
    "스테이트풀셋 {0}과(와) 대기 중인 클레임을 삭제하고, 다음 중 하나로 다시 만드세요: {1}",
  "delete claim {0}, and create it again with one of: {1}":
    "클레임 {0}을(를) 삭제하고, 다음 중 하나로 다시 만드세요: {1}",
  "start a pod that mounts claim {0}, for example by scaling its workload up":
    "워크로드의 레플리카를 늘리는 등의 방법으로 클레임 {0}을(를) 마운트하는 파드를 시작하세요",
  "give each pod its own claim, run the pods on one node, or use a ReadWriteMany volume":
    "파드마다 별도의 클레임을 쓰거나, 파드를 한 노드에서 실행하거나, ReadWriteMany 볼륨을 사용하세요",
  "stop the old pod before the new one starts: {0}": "새 파드가 시작되기 전에 이전 파드가 중지되게 하세요: {0}",
  "wait, or {0}": "기다리거나 {0}",
  "force the detach, which can corrupt data unless the node is really off: {0}":
    "강제로 분리하세요 (노드가 실제로 꺼져 있지 않으면 데이터가 손상될 수 있습니다): {0}",

  // other kinds
  "delete it, and make a new request": "삭제하고 새로 요청하세요",
  "approve it: {0}": "승인하세요: {0}",
  "change the conflicting name in spec.names": "spec.names에서 충돌하는 이름을 바꾸세요",
  "correct the selector, or create pods with these labels": "셀렉터를 고치거나 이 레이블을 가진 파드를 만드세요",
  "add a selector, or create an EndpointSlice for it": "셀렉터를 추가하거나 엔드포인트슬라이스를 만드세요",
  "set an address yourself: {0}": "주소를 직접 지정하세요: {0}",
  "run mockube up with --publish-ingress PORT": "mockube up을 --publish-ingress PORT와 함께 실행하세요",
  "run the controller of that finalizer, or skip its cleanup: {0}":
    "그 파이널라이저의 컨트롤러를 실행하거나 정리 작업을 건너뛰세요: {0}",
  "allow this traffic with an {0} rule in a policy that selects {1}":
    "{1}을(를) 선택하는 네트워크폴리시에 {0} 규칙을 추가해 이 트래픽을 허용하세요",
  "set targetPort to a port that its pods listen on": "targetPort를 파드가 수신 대기하는 포트로 지정하세요",
};
