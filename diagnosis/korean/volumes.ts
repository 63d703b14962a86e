/** The Korean translations for claims and volumes. */
export const KOREAN_VOLUMES: Readonly<Record<string, string>> = {
  // reasons
  "is not bound": "바인딩되지 않았습니다",
  "is Lost": "볼륨을 잃었습니다",
  "is not done": "끝나지 않았습니다",
  "is not reclaimed": "반환되지 않았습니다",
  "is not available again": "다시 사용할 수 없습니다",
  "the cause is fixed; it is retried with backoff": "점점 긴 간격으로 다시 시도하며, 원인을 해결하면",
  "{0} has not created its volume": "{0}이(가) 볼륨을 만들지 않았습니다",
  "the provisioner of its class creates volumes": "볼륨은 클래스의 프로비저너가 만듦",
  "no populator has created a volume from {0} {1}": "{0} {1}(으)로 볼륨을 만든 파퓰레이터가 없습니다",
  "the class is created, or a volume of that class": "그 클래스나 그 클래스의 볼륨을 만들면",
  "it names volume {0}, which does not exist": "지정한 볼륨 {0}이(가) 없습니다",
  "the pod has a node": "파드의 노드가 정해지면",
  "a pod that uses it is created": "사용하는 파드를 만들면",
  "no matching claim has requested it": "이 볼륨을 요청한 맞는 클레임이 없습니다",
  "a matching claim is created": "맞는 클레임을 만들면",
  "it is reserved for claim {0}, which is not bound to it":
    "클레임 {0}에 예약되었는데, 그 클레임이 바인딩되지 않았습니다",
  "that claim exists and matches": "그 클레임이 있고 맞으면",
  "claim {0}, which it was bound to, is deleted": "바인딩되었던 클레임 {0}이(가) 삭제되었습니다",
  "its driver has deleted its storage": "드라이버가 스토리지를 삭제하면",
  "it is used by {0}": "{0}이(가) 사용 중입니다",
  "claim {0}/{1} is bound to it": "클레임 {0}/{1}이(가) 바인딩되어 있습니다",
  "is not attached to {0}": "{0}에 연결되지 않았습니다",
  "is still attached to node {0}, which was deleted": "삭제된 노드 {0}에 아직 연결되어 있습니다",
  "a pod on that node still needs it": "그 노드의 파드에 아직 이 볼륨이 필요합니다",
  "the node has not confirmed the unmount": "노드가 마운트 해제를 확인해 주지 않았습니다",
  "forced detach": "강제 분리",
  "its volume exists, and has no claimRef to another claim": "볼륨이 있고 그 claimRef가 다른 클레임을 가리키지 않으면",
  "volume {0} is expanded, but its file system grows only while a pod mounts it":
    "볼륨 {0}은(는) 확장되었지만, 파일 시스템은 파드가 마운트해야 커집니다",
  "a kubelet has resized the file system": "kubelet이 파일 시스템을 확장하면",
  "has {0} and not {1}": "용량이 {1}이(가) 아니라 {0}입니다",
  "the driver of its class has expanded the volume": "클래스의 드라이버가 볼륨을 확장하면",

  // causes
  "no volume matches claim {0}: {1}": "클레임 {0}에 맞는 볼륨이 없습니다: {1}",
  "volume {0} {1}": "볼륨 {0}은(는) {1}",
  "{0}, and {1}": "{0}. 그리고 {1}",
  "has {0} {1}, not {2}": "{0}이(가) {2}이(가) 아니라 {1}입니다",
  "has a claimRef to {0}": "claimRef가 {0}을(를) 가리킵니다",
  "needs {0}, which no node has ({1})": "{0}이(가) 필요한데 그런 노드가 없습니다 ({1})",
  "a claim without storageClassName gets the default class, {0}":
    "storageClassName이 없는 클레임은 기본 클래스 {0}을(를) 받습니다",
  "volume {0} of claim {1} is still attached to node {2} (Multi-Attach)":
    "클레임 {1}의 볼륨 {0}이(가) 아직 노드 {2}에 연결되어 있습니다 (Multi-Attach)",
  "{0}, where {1} uses it": "{0}. 그 노드에서 {1}이(가) 사용 중입니다",
  "claim {0} is bound to volume {1}, whose nodeAffinity cannot be changed":
    "클레임 {0}은(는) 볼륨 {1}에 바인딩되어 있으며, 그 nodeAffinity는 변경할 수 없습니다",
  "these volumes of its class are taken: {0}": "같은 클래스의 다음 볼륨은 이미 사용 중입니다: {0}",

  // fixes
  "recreate the pod with a nodeSelector instead of nodeName":
    "nodeName 대신 nodeSelector를 사용해 파드를 다시 만드세요",
  "set a default StorageClass: {0}": "기본 스토리지클래스를 지정하세요: {0}",
  "the StorageClasses are: {0}": "존재하는 스토리지클래스: {0}",
  "statefulset {0} creates this claim when it creates pod {1}":
    "이 클레임은 스테이트풀셋 {0}이(가) 파드 {1}을(를) 생성할 때 함께 생성합니다",
  "its accessModes are: {0}": "클레임의 accessModes: {0}",
  "the claim is older than statefulset {0}, whose template applies only to new claims":
    "이 클레임은 스테이트풀셋 {0}보다 먼저 생성되었으며, 템플릿은 새 클레임에만 적용됩니다",
  "{0} cannot use claim {1}, which is ReadWriteOncePod, while {2} uses it":
    "클레임 {1}은(는) ReadWriteOncePod이므로 {2}이(가) 사용하는 동안 {0}이(가) 사용할 수 없습니다",
  "claim {0} would fit, but its storageClassName is {1}, and the volume's is {2}":
    "클레임 {0}은(는) 다른 조건은 맞지만 storageClassName이 {1}이고 볼륨은 {2}입니다",
  "volume {0} is the hostPath {1} on {2}; a pod on another node gets a different folder":
    "볼륨 {0}은(는) {2}의 hostPath {1}입니다. 다른 노드의 파드는 다른 폴더를 사용합니다",
  "this cluster has {0} nodes; for one, as kind has by default, start mockube with --nodes 1":
    "이 클러스터에는 노드가 {0}개 있습니다. kind의 기본값처럼 하나만 쓰려면 mockube를 --nodes 1 옵션으로 시작하세요",
  "several claim templates are named {0}, so each pod gets only one claim, from the last of them":
    "이름이 {0}인 클레임 템플릿이 여러 개여서, 각 파드는 마지막 템플릿의 클레임 하나만 받습니다",
  "template {0} of statefulset {1}": "스테이트풀셋 {1}의 템플릿 {0}",
  "{0}-{1} and {2}-{3} get the same claim, {4}-{5}": "파드 {0}-{1}, {2}-{3}이(가) 같은 클레임을 받습니다: {4}-{5}",
  "{0} and {1} both give that name": "{0}, {1} 모두 그 이름을 만듭니다",
  'its storageClassName is "", which turns provisioning off; a claim without that field gets the default class, {0}':
    'storageClassName이 ""여서 프로비저닝하지 않습니다. 이 필드가 없는 클레임이 받는 기본 클래스: {0}',
  "a data source is looked up only in the claim's own namespace, {0}":
    "데이터 소스는 클레임의 네임스페이스({0})에서만 찾습니다",
  "/dev/shm of container {0} has held more than 64 MiB, which a node refuses unless a volume is mounted there, such as an emptyDir with medium: Memory":
    "컨테이너 {0}의 /dev/shm 사용량이 64 MiB를 넘었습니다. 실제 노드는 medium: Memory인 emptyDir 같은 볼륨을 그곳에 마운트해야 이를 허용합니다",
};
