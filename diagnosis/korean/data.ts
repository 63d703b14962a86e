/** The phrases about the data on persistent volumes. */
export const KOREAN_DATA: Readonly<Record<string, string>> = {
  "claim {0} at {1}": "{1}에 마운트된 클레임 {0}",
  "claim {0} at {1}, with subPath {2}": "subPath {2}(으)로 {1}에 마운트된 클레임 {0}",
  "{0} (data directory {1})": "{0} (데이터 디렉터리 {1})",
  "revision {0} of Helm release {1} does not contain the claim, so Helm deleted it":
    "Helm 릴리스 {1}의 리비전 {0}에 이 클레임이 없어서 Helm이 삭제했습니다",
  "a client deleted the claim when the workload no longer named it":
    "워크로드가 더 이상 참조하지 않는 클레임을 클라이언트가 삭제했습니다",
  "the claim was deleted with pod {0}, which was not among the replicas of its changed StatefulSet (whenScaled: Delete)":
    "변경된 스테이트풀셋의 레플리카에 속하지 않는 파드 {0}의 삭제와 함께 클레임도 삭제되었습니다 (whenScaled: Delete)",
  "the claim was deleted with its owner, {0}": "소유자 {0}의 삭제와 함께 클레임도 삭제되었습니다",
  "revision {0} of Helm release {1} removed {2}": "Helm 릴리스 {1}의 리비전 {0}에서 {2}이(가) 제거되었습니다",
  "{0} was deleted, and this newer workload resembles it, but may be another app":
    "{0}이(가) 삭제되었습니다. 나중에 만든 이 워크로드는 그와 비슷하지만 다른 앱일 수도 있습니다",
  "{0} was deleted, and this workload has taken its place": "{0}이(가) 삭제되고 이 워크로드가 그 자리를 대신했습니다",
  "{0} was deleted and created again": "{0}이(가) 삭제된 뒤 다시 생성되었습니다",
  "before: container {0} of {1} had {2}": "이전 ({1}의 컨테이너 {0}): {2}",
  "now: pod {0} has no claim at {1}": "현재 (파드 {0}): {1}에 마운트된 클레임이 없습니다",
  "now: pod {0} has {1}": "현재 (파드 {0}): {1}",
  "{0}, but that claim has another volume": "{0}. 하지만 이 클레임의 볼륨은 이전과 다릅니다",
  "if this is deliberate, the annotation {0} on {1} silences it":
    "의도한 것이라면 {1}에 어노테이션 {0}을(를) 달아 이 경고를 끌 수 있습니다",
  "volume: {0}": "볼륨: {0}",
  "a scale-down deleted the claim (whenScaled: Delete)": "스케일 다운으로 클레임이 삭제되었습니다 (whenScaled: Delete)",
  "the claim is a hook, so Helm deleted it in order to create it again for revision {0} of release {1}":
    "이 클레임은 훅이므로, Helm이 릴리스 {1}의 리비전 {0}에서 다시 만들기 위해 삭제했습니다",
  "the volume is a folder of each node, and the pod has moved from {0} to {1}":
    "이 볼륨은 노드마다 따로 있는 폴더이며, 파드가 {0}에서 {1}(으)로 옮겨졌습니다",
  "add {0} to the chart again, with {1}": "차트에 {0}을(를) 다시 추가하세요. 마운트: {1}",
  "give container {0} of {1} its former mount again: {2}": "{1}의 컨테이너 {0}에 이전 마운트를 다시 지정하세요: {2}",
  "restore the files from a backup, if you have any": "백업이 있다면 파일을 복원하세요",
  "restore the files from VolumeSnapshot {0}, as the dataSource of a new claim":
    "볼륨스냅샷 {0}을(를) 새 클레임의 dataSource로 지정해 파일을 복원하세요",
  "to give the workload that volume instead of its new one": "워크로드에 새 볼륨 대신 그 볼륨을 주려면",
  "that data is older than the workload and the Secret, so an earlier installation has left it":
    "이 데이터는 워크로드와 시크릿보다 오래되었으므로 이전 설치가 남긴 것입니다",
  "copy over the files that the pod still needs": "파드에 아직 필요한 파일을 복사해 오세요",
  "the workload names the Service of the server that has this claim, and cannot read what it has encrypted there with the old key, if anything":
    "워크로드 설정에 이 클레임을 가진 서버의 서비스가 있으며, 이전 키로 암호화하여 그곳에 저장한 내용이 있다면 읽을 수 없습니다",
  "Secret {0} (keys: {1}) no longer has the value with which the data on claim {2} was initialized":
    "시크릿 {0}의 값(키: {1})이 클레임 {2}의 데이터를 초기화할 때의 값과 다릅니다",
  "the installation hook {0} read the old value, and upgrades do not run that hook":
    "설치 훅 {0}이(가) 이전 값을 읽었으며, 업그레이드는 이 훅을 실행하지 않습니다",
  "a program that stores its password at its first start still expects the old value; mockube cannot see whether this program does":
    "처음 시작할 때 비밀번호를 저장하는 프로그램은 여전히 이전 값을 요구합니다. 이 프로그램이 그런지 mockube는 알 수 없습니다",
  "a new pod would not find the data of {0}, because it would have {1}":
    "새 파드는 {0}의 데이터를 찾지 못합니다. 새 파드의 마운트: {1}",
  "a new pod would not find the data of {0}, because it would not mount that claim":
    "새 파드는 해당 클레임을 마운트하지 않으므로 {0}의 데이터를 찾지 못합니다",
  "a new mount at {0} would cover that folder of claim {1}": "{0}의 새 마운트가 클레임 {1}의 해당 폴더를 가립니다",
  "a pod's temporary volumes are erased with it: {0}": "파드의 임시 볼륨은 파드와 함께 지워집니다: {0}",
  "no replica is left for claim {0}": "클레임 {0}을(를) 사용할 레플리카가 남아 있지 않습니다",
  "claim {0} has {1}, but its template has {2}": "클레임 {0}은(는) {1}이지만 템플릿은 {2}입니다",
  "expand the claims: {0}": "클레임을 확장하세요: {0}",
  "an earlier installation of Helm release {0} has left that data":
    "이 데이터는 Helm 릴리스 {0}의 이전 설치가 남긴 것입니다",
  "the data in folder {0} of claim {1}": "클레임 {1}의 폴더 {0}에 있는 데이터",
  "the data on claim {0}": "클레임 {0}의 데이터",
  "{0} was erased": "{0}이(가) 지워졌습니다",
  "{0} is stranded on node {1}": "{0}이(가) 노드 {1}에 방치되었습니다",
  "{0}, but on another node": "{0}. 하지만 다른 노드에 있습니다",
  "{0} is stranded: it is no longer mounted at {1}": "{0}이(가) 방치되었습니다. 더 이상 {1}에 마운트되지 않습니다",
  "{0} has moved from {1} to {2}, and mockube cannot know whether the program looks there":
    "{0}이(가) {1}에서 {2}(으)로 옮겨졌으며, 프로그램이 그곳을 읽는지 mockube는 알 수 없습니다",
  "{0} is hidden: the pod mounts only other folders of the volume":
    "{0}이(가) 가려졌습니다. 파드는 이 볼륨의 다른 폴더만 마운트합니다",
  "{0} is hidden: it is no longer in the database's data directory":
    "{0}이(가) 가려졌습니다. 더 이상 데이터베이스의 데이터 디렉터리에 있지 않습니다",
  "{0} is hidden by another subPath": "{0}이(가) 다른 subPath 때문에 가려졌습니다",
  "a client deleted the claim": "클라이언트가 클레임을 삭제했습니다",
  "revision {0} of Helm release {1} does not contain the claim's namespace, so Helm deleted it":
    "Helm 릴리스 {1}의 리비전 {0}에 이 클레임의 네임스페이스가 없어서 Helm이 삭제했습니다",
  "Helm release {0} has gone from revision {1} to {2}": "Helm 릴리스 {0}의 리비전이 {1}에서 {2}(으)로 바뀌었습니다",
  "the PersistentVolume was deleted": "퍼시스턴트볼륨이 삭제되었습니다",
  "if that value is gone": "그 값이 남아 있지 않다면",
  "give {0} its first value again": "{0}에 처음 값을 다시 지정하세요",
  "log in with that value, and change the password of {0} with ALTER USER":
    "그 값으로 로그인하여 ALTER USER로 {0}의 비밀번호를 바꾸세요",
  "copy any files that you need, because {0}": "필요한 파일을 복사해 두세요 ({0})",
  "beware: {0}": "주의: {0}",
  "silence this finding with the annotation {0} on {1}": "{1}에 어노테이션 {0}을(를) 달아 이 보고를 끄세요",
  "make sure that the program uses {0} instead of {1}": "프로그램이 {1} 대신 {0}을(를) 사용하는지 확인하세요",
  "put the value of the earlier installation into Secret {0}, and let new pods read it":
    "시크릿 {0}에 이전 설치의 값을 넣고 새 파드가 읽게 하세요",
  "put the old value back into Secret {0}, and keep upgrades from generating it again":
    "시크릿 {0}에 이전 값을 되돌리고, 업그레이드가 값을 다시 생성하지 않게 하세요",
  "change the value in the stored data too, if the change is meant": "의도한 변경이라면 저장된 데이터의 값도 바꾸세요",
  "let new pods read the Secret": "새 파드가 시크릿을 읽게 하세요",
  "the pod has its earlier data again, and anything that it wrote to claim {0} in between was erased":
    "파드가 이전 데이터를 다시 사용하며, 그 사이에 클레임 {0}에 기록한 내용이 있다면 지워졌습니다",
  "the pod has its earlier data again, but no longer sees anything that it wrote to claim {0} in between":
    "파드가 이전 데이터를 다시 사용하지만, 그 사이에 클레임 {0}에 기록한 내용이 있다면 더 이상 보이지 않습니다",
  "if a program has stored the old value, which ended with a newline, change the value there too":
    "줄바꿈으로 끝나던 이전 값을 프로그램이 저장해 두었다면 그곳의 값도 바꾸세요",
  "log in with the first value, which ended with a newline, and change the password of {0} with ALTER USER":
    "줄바꿈으로 끝나던 처음 값으로 로그인한 뒤 ALTER USER로 {0}의 비밀번호를 바꾸세요",
};
