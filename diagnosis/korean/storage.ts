/** The phrases of `diagnosis/storage`. */
export const KOREAN_STORAGE: Readonly<Record<string, string>> = {
  // the gate
  "no replica is left for claim {0}, so whenScaled: Delete deletes it":
    "클레임 {0}을(를) 사용할 레플리카가 없으므로 whenScaled: Delete에 따라 삭제됩니다",

  // deletions
  "volume {0} is being deleted, and {1}": "볼륨 {0}이(가) 삭제 중이며, {1}",
  "claim {0} is being deleted, and {1}": "클레임 {0}이(가) 삭제 중이며, {1}",
  "that does not erase its files (reclaim policy Retain)": "파일은 지워지지 않습니다 (반환 정책 Retain)",
  "its files": "파일",
  "their files": "파일",
  "{0} will be erased {1} (reclaim policy {2})": "{1} {0}이 지워집니다 (반환 정책 {2})",
  "{0} may be erased {1} (reclaim policy {2})": "{1} {0}이 지워질 수 있습니다 (반환 정책 {2})",
  "{0} is being deleted with {1}, and {2}": "{0}이(가) {1}과(와) 함께 삭제 중이며, {2}",
  "when claim {0} is deleted": "클레임 {0}이(가) 삭제되면",
  "when that deletion ends": "삭제가 끝나면",
  "volume {0} of claim {1} is Released, and its files will be erased (reclaim policy {2})":
    "클레임 {1}의 볼륨 {0}은(는) Released 상태이고 파일이 지워질 예정입니다 (반환 정책 {2})",
  "the files of {0} are about to be erased too": "{0}의 파일도 지워질 예정입니다",
  "{0} deletes {1}, and {2}": "{0}에서 {1}이(가) 삭제되며, {2}",
  "revision {0} of Helm release {1}": "Helm 릴리스 {1}의 리비전 {0}",
  "the uninstallation of Helm release {0}": "Helm 릴리스 {0}의 제거 과정",
  "if that upgrade is repeated and succeeds": "그 업그레이드를 다시 실행해 성공하면",
  "a rollback to {0}": "{0}(으)로 롤백",
  "if you roll back": "롤백하면",
  "the files of {0} may be erased if Helm rolls back to {1}":
    "Helm으로 {1}까지 롤백하면 {0}의 파일이 지워질 수 있습니다",
  "that revision removes replicas of statefulset {0} (whenScaled: Delete)":
    "그 리비전은 스테이트풀셋 {0}의 레플리카를 제거합니다 (whenScaled: Delete)",
  "when Helm goes on": "Helm이 다시 진행되면",
  "that revision does not contain {0}": "그 리비전에는 {0}이(가) 없습니다",
  "the release contains {0}": "릴리스에 {0}이(가) 들어 있습니다",
  "{0} is a hook, which Helm deletes in order to create it again": "{0}은(는) 훅이므로 Helm이 삭제한 뒤 다시 만듭니다",
  "Helm can delete the claim, because it is a hook ({0}); no resource policy prevents that":
    "이 클레임은 훅({0})이므로 Helm이 삭제할 수 있음. 리소스 정책으로도 막을 수 없음",

  // former volumes
  "claim {0} is not bound, and {1}": "클레임 {0}이(가) 바인딩되지 않았으며, {1}",
  "claim {0} does not exist, and {1}": "클레임 {0}이(가) 없으며, {1}",
  "its former volume {0} was deleted, but the storage still has the files":
    "이전 볼륨 {0}은(는) 삭제되었지만 스토리지에 파일이 남아 있습니다",
  "its former volume {0} is {1}, with the files": "이전 볼륨 {0}은(는) {1} 상태이고 파일이 남아 있습니다",
  "its former volume {0} is {1}, without any file": "이전 볼륨 {0}은(는) {1} 상태이고 파일이 없습니다",
  "its former volume {0} was erased (reclaim policy {1})": "이전 볼륨 {0}은(는) 지워졌습니다 (반환 정책 {1})",
  "the claimRef of that volume has the UID of a deleted claim, so no new claim gets it":
    "그 볼륨의 claimRef에 삭제된 클레임의 UID가 있어 새 클레임에 바인딩되지 않습니다",
  "those files are from {0}, which may be another app": "그 파일은 {0}이(가) 기록했으며, 다른 앱일 수 있습니다",
  "only a backup or a snapshot can bring its files back": "파일은 백업이나 스냅샷으로만 복구할 수 있습니다",
  "volume {0} is {1}, and still has the files of claim {2}":
    "볼륨 {0}은(는) {1} 상태이며, 클레임 {2}의 파일이 남아 있습니다",
  "volume {0} is {1}, and has no files of claim {2}": "볼륨 {0}은(는) {1} 상태이며, 클레임 {2}의 파일이 없습니다",
  "create {0} from the same manifest": "같은 매니페스트로 {0}을(를) 만드세요",
  "VolumeSnapshot {0} has an earlier state of its files": "볼륨스냅샷 {0}에 파일의 이전 상태가 남아 있습니다",
  "claim {0} has a new volume, and its former volume {1} is {2}, with the files":
    "클레임 {0}은(는) 새 볼륨을 사용하며, 이전 볼륨 {1}은(는) {2} 상태이고 파일이 남아 있습니다",

  // new volumes
  "create claim {0}, and expect it to be empty": "클레임 {0}을(를) 만드세요. 새 클레임은 비어 있습니다",
  "volume {0} of claim {1} does not exist": "클레임 {1}의 볼륨 {0}이(가) 없습니다",
  "create PersistentVolume {0}; mockube knows no files of that volume, so expect it to be empty":
    "퍼시스턴트볼륨 {0}을(를) 만드세요. mockube가 아는 파일이 없으므로 비어 있을 것입니다",
  "claim {0} is a copy of claim {1}, and names that claim's volume {2}":
    "클레임 {0}은(는) 클레임 {1}의 복사본이어서 그 클레임의 볼륨 {2}을(를) 가리킵니다",
  "claim {0} has no volume, but has the annotation {1} of a bound claim, as after an export":
    "클레임 {0}에는 볼륨이 없는데, 내보낸 매니페스트처럼 바인딩된 클레임의 어노테이션 {1}이(가) 있습니다",
  "let it bind to a new, empty volume: {0}": "비어 있는 새 볼륨에 바인딩되게 하세요: {0}",
  "no volume is left for claim {0}: class {1} provisions none, and all of its volumes are taken":
    "클레임 {0}에 줄 볼륨이 남지 않았습니다: 클래스 {1}은(는) 프로비저닝하지 않으며, 그 볼륨은 모두 사용 중입니다",
  "unless your manifests create the class or its volumes, add the class, which gives the claim an empty volume: {0}":
    "매니페스트가 이 클래스나 그 볼륨을 만들지 않는다면 클래스를 추가하세요. 클레임은 빈 볼륨을 받습니다: {0}",
  "create the empty folder {0} on node {1}: {2}": "노드 {1}에 빈 폴더 {0}을(를) 만드세요: {2}",
  "create an empty volume for claim {0}: {1}": "클레임 {0}에 쓸 빈 볼륨을 만드세요: {1}",
  "create an empty PersistentVolume of class {0} with {1} or more, on a node that the pod can use":
    "파드가 사용할 수 있는 노드에 클래스가 {0}이고 용량이 {1} 이상인 빈 퍼시스턴트볼륨을 만드세요",

  // places
  "on node {0}": "노드 {0}에 있음",
  "in zone {0}": "영역 {0}에 있음",
  "on node {0}, which does not exist": "존재하지 않는 노드 {0}에",
  "in zone {0}, where the cluster has no node": "노드가 없는 영역 {0}에",
  "claim {0} cannot be mounted: its volume {1} is {2}":
    "클레임 {0}을(를) 마운트할 수 없습니다: 볼륨 {1}이(가) {2} 있습니다",
  "class {0} provisions volumes only {1}": "클래스 {0}은(는) {1}만 볼륨을 프로비저닝합니다",
  "the nodes are: {0}": "존재하는 노드: {0}",
  "the volume is a folder on that node's own disk, so a new node has none of its files":
    "이 볼륨은 그 노드의 디스크에 있는 폴더이므로 새 노드에는 파일이 없습니다",
  "add a node in zone {0}: {1}": "영역 {0}에 노드를 추가하세요: {1}",
  "add node {0}: {1}": "노드 {0}을(를) 추가하세요: {1}",
  "no node can mount all claims of {0}: {1}": "{0}의 클레임을 모두 마운트할 수 있는 노드가 없습니다: {1}",
  "claim {0} is {1}": "클레임 {0}은(는) {1}",
  "class {0} has volumeBindingMode: Immediate, so it places a volume before the pod has a node":
    "클래스 {0}은(는) volumeBindingMode: Immediate이므로 파드의 노드가 정해지기 전에 볼륨을 배치합니다",
  "several of those volumes have files, and a volume cannot move":
    "그중 여러 볼륨에 파일이 있으며, 볼륨은 옮길 수 없습니다",

  // full and shared volumes
  "is not healthy": "정상이 아닙니다",
  "claim {0} is full": "클레임 {0}이(가) 가득 찼습니다",
  "claim {0} is full: {1}": "클레임 {0}이(가) 가득 찼습니다: {1}",
  "{0} of {1} used ({2} %)": "{1} 중 {0} 사용 ({2} %)",
  "it already requests {0}, but its volume has not grown yet":
    "이미 {0}을(를) 요청했지만 볼륨이 아직 커지지 않았습니다",
  "no driver can expand its volume": "이 볼륨을 확장할 수 있는 드라이버가 없습니다",
  "allow the class to expand volumes: {0}": "클래스의 볼륨 확장을 허용하세요: {0}",
  "free some space on claim {0}": "클레임 {0}의 공간을 확보하세요",
  "volumes {0} are one folder, because they have the same {1}": "볼륨 {0}은(는) {1}이(가) 같아서 하나의 폴더입니다",
  "claims {0} therefore see each other's files": "따라서 클레임 {0}은(는) 서로의 파일을 봅니다",

  // the summary
  "used by {0} at {1}": "{0}이(가) {1}에서 사용 중",
  "named by {0}, but not mounted": "{0}이(가) 참조하지만 마운트하지 않음",
  "its pod is gone, but the volume is still attached to node {0}":
    "파드는 없어졌지만 볼륨은 아직 노드 {0}에 연결되어 있음",
  "no pod names it, but node {0} cannot report whether it is still mounted":
    "참조하는 파드는 없지만, 노드 {0}이(가) 응답하지 않아 아직 마운트되어 있는지 알 수 없음",
  "no running pod uses it": "사용 중인 파드 없음",
  "no running pod uses it; {0} did": "사용 중인 파드 없음. 이전에는 {0}이(가) 사용함",
  "no running pod uses it; {0} did, and was deleted: to use the claim, create that workload again":
    "사용 중인 파드 없음. 사용하던 {0}이(가) 삭제되었으므로, 클레임을 사용하려면 그 워크로드를 다시 만드세요",
  "volume {0} of claim {1}": "클레임 {1}의 볼륨 {0}",
  "volume {0}": "볼륨 {0}",
  "class {0}": "클래스 {0}",
  "folder {0}": "폴더 {0}",
  "on whichever node runs the pod{0}": "파드를 실행하는 노드에 있음{0}",
  "{0}; the size is not enforced": "{0}. 크기 제한은 적용되지 않음",
  "erased by {0} (reclaim policy {1})": "파일이 지워지는 경우: {0} (반환 정책 {1})",
  "may be erased by {0} (reclaim policy {1})": "파일이 지워질 수 있는 경우: {0} (반환 정책 {1})",
  "deleting the claim or its namespace": "클레임이나 네임스페이스 삭제",
  "deleting {0}": "{0} 삭제",
  "scaling down statefulset/{0}": "statefulset/{0} 스케일 다운",
  "uninstalling Helm release {0}": "Helm 릴리스 {0} 제거",
  "deleting the claim does not erase the files (reclaim policy Retain)":
    "클레임을 삭제해도 파일은 지워지지 않음 (반환 정책 Retain)",
  "the files are on the node's own disk, so removing the node erases them":
    "파일이 노드의 디스크에 있으므로 노드를 제거하면 지워짐",
  "claims {0}": "클레임 {0}",
  "it has left {0} behind": "{0}은(는) 남아 있습니다",
  "the files of its deleted {0} were erased": "삭제된 {0}의 파일은 지워졌습니다",
  "it shares its folder with {0}": "{0}과(와) 같은 폴더를 사용함",
  "further former volumes with files: {0}": "파일이 남아 있는 그 밖의 이전 볼륨: {0}",
  "fsGroup has made it writable for the group, which the server refuses":
    "fsGroup이 그룹 쓰기 권한을 주었는데, 서버는 이를 거부합니다",
  "claim {0} waits for a pod, and then gets a new volume instead of volume {1}, because only the claim has class {2}":
    "클레임 {0}은(는) 파드를 기다린 뒤 볼륨 {1} 대신 새 볼륨을 받습니다. 클래스 {2}이(가) 클레임에만 있기 때문입니다",
  "snapshot {0} is being deleted, and its files will be erased when that deletion ends (deletionPolicy Delete)":
    "스냅샷 {0}이(가) 삭제 중이며, 삭제가 끝나면 파일이 지워집니다 (deletionPolicy Delete)",
  "before you remove what holds it up, set the deletionPolicy of its content to Retain: {0}":
    "삭제를 막는 원인을 없애기 전에 콘텐츠의 deletionPolicy를 Retain으로 설정하세요: {0}",
  "{0} is waiting to delete {1}, and {2}": "{0}에 따라 {1}의 삭제가 대기 중이며, {2}",
  "once {0} resumes": "{0}이(가) 다시 진행되면",
  "whenScaled: Delete lets this autoscaler delete {0}, and {1}":
    "whenScaled: Delete 때문에 이 오토스케일러가 {0}을(를) 삭제할 수 있으며, {1}",
  "if it scales down": "스케일 다운하면",
  "{0}, follow the recipe: {1}": "{0} 레시피를 따르세요: {1}",
  "to set the reclaim policy Retain first": "먼저 반환 정책을 Retain으로 설정하려면",
  "to start again with an empty volume": "빈 볼륨으로 다시 시작하려면",
  "to set the reclaim policy Retain in time, and bind the volume again":
    "늦기 전에 반환 정책을 Retain으로 설정하고 볼륨을 다시 바인딩하려면",
  "to bind the volume again": "볼륨을 다시 바인딩하려면",
  "if you need the files, or want to finish the deletion": "파일이 필요하거나 삭제를 끝내려면",
  "to replace the workload": "워크로드를 교체하려면",
  "to replace the pod": "파드를 교체하려면",
  "claim {0} is used by pod {1}": "파드 {1}이(가) 클레임 {0}을(를) 사용합니다",
  "claim {0} has volume {1}, and is used by pod {2}": "클레임 {0}의 볼륨은 {1}이며, 파드 {2}이(가) 사용합니다",
  "claim {0} has volume {1}": "클레임 {0}의 볼륨은 {1}입니다",
  "this also concerns {0}": "{0}도 해당됩니다",
  "if you still need the volume": "볼륨이 아직 필요하다면",
  "when pod {0} is deleted": "파드 {0}이(가) 삭제되면",
  "its volume is being deleted too": "볼륨도 삭제 중입니다",
  "pod {0} has finished, but holds the claim for as long as it exists":
    "파드 {0}은(는) 실행을 마쳤지만, 파드가 남아 있는 동안에는 클레임을 붙잡고 있습니다",
  "to give a claim an empty volume with a source of its own": "클레임에 별도의 소스를 가진 빈 볼륨을 주려면",
  "give the claims a class with volumeBindingMode: WaitForFirstConsumer":
    "클레임에 volumeBindingMode: WaitForFirstConsumer인 클래스를 지정하세요",
  "the erasure waits until the volume is detached from node {0}": "볼륨이 노드 {0}에서 분리되면 지워집니다",
  "its deleted {0} left volume {1} behind": "삭제된 {0}의 볼륨 {1}이(가) 남아 있습니다",
  "PersistentVolume {0} was deleted, and had {1}": "퍼시스턴트볼륨 {0}은(는) 삭제되었습니다. 스토리지: {1}",
  "when the last of the pods {0} is deleted": "파드 {0} 중 마지막 파드가 삭제되면",
  "if {0} is the wrong name, create a volume with a new name and an existing node in its nodeAffinity":
    "노드 이름({0})이 잘못되었다면 nodeAffinity에 실제로 있는 노드를 적은 볼륨을 새 이름으로 만드세요",
  "{0}, and to move the claim to that volume": "{0}. 그런 다음 클레임을 그 볼륨으로 옮기려면",
};
