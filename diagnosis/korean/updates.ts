/** The phrases about updates that were refused, or did not take effect. */
export const KOREAN_UPDATES: Readonly<Record<string, string>> = {
  "its reason: {0}": "거부 사유: {0}",
  "further changed fields: {0}": "그 밖에 변경된 필드: {0}개",
  "the error is about {0}": "오류가 가리키는 필드: {0}",
  "the API server dropped {0} from an update by {1} ({2})":
    "API 서버가 {1}의 업데이트에서 {0}을(를) 제거했습니다 ({2})",
  "version {0} of CustomResourceDefinition {1} had no such field in its schema":
    "커스텀리소스데피니션 {1}의 버전 {0} 스키마에 해당 필드가 없었습니다",
  "{0}; then {1}": "{0}. 그런 다음 {1}",
  "restart the pods: {0}": "파드를 재시작하세요: {0}",
  "pod {0} has the subdomain {1}, and so has no DNS name below its serviceName {2}":
    "파드 {0}의 subdomain이 {1}이므로 serviceName {2} 아래에 DNS 이름이 없습니다",
  "it has taken over the claim {0}, which statefulset {1} has retained":
    "스테이트풀셋 {1}이(가) 보존해 둔 클레임 {0}을(를) 가져다 쓰고 있습니다",
  "no pod runs its current template, because its update strategy ({0}) has replaced none":
    "업데이트 전략({0})이 파드를 하나도 교체하지 않아, 현재 템플릿으로 실행되는 파드가 없습니다",
  "revision {0} of Helm release {1} has been {2} for {3}": "Helm 릴리스 {1}의 리비전 {0}이(가) {3}째 {2} 상태입니다",
  "if its helm command was killed, the release stays in this state, and Helm refuses further upgrades":
    "helm 명령이 강제 종료되었다면 릴리스는 이 상태로 남고, Helm은 이후의 업그레이드를 거부합니다",
  "claims {0} have {1}, but their template has {2}": "클레임 {0}은(는) {1}이지만 템플릿은 {2}입니다",
  "no driver can expand the volumes of StorageClass {0}":
    "스토리지클래스 {0}의 볼륨을 확장할 수 있는 드라이버가 없습니다",
  "to set podManagementPolicy: Parallel": "podManagementPolicy: Parallel을 설정하려면",
  "the StorageClass in your cluster must let volumes grow": "클러스터의 StorageClass가 볼륨 확장을 허용해야 합니다",
  "restore the old size in the claim template, because these volumes cannot grow":
    "이 볼륨은 확장할 수 없으므로 클레임 템플릿의 크기를 이전 값으로 되돌리세요",
  "StorageClass {0} does not have allowVolumeExpansion: true yet":
    "스토리지클래스 {0}에 아직 allowVolumeExpansion: true가 없습니다",
  "to move the files to a volume of that class": "파일을 그 클래스의 볼륨으로 옮기려면",
  "to make this change": "이렇게 변경하려면",
  "to set the size in the claim template back to {0}": "클레임 템플릿의 크기를 {0}(으)로 되돌리려면",
  "the API server refused an update of {0} from {1} ({2})": "API 서버가 {1}의 {0} 업데이트를 거부했습니다 ({2})",
  "replace the next pod, and wait until it is ready: {0}": "다음 파드를 교체하고 준비될 때까지 기다리세요: {0}",
  "restore the old values that decide where the pods find their data":
    "파드가 데이터를 찾는 위치를 정하는 값을 이전 값으로 되돌리세요",
  "deleting {0} also deletes {1}": "{0}을(를) 삭제하면 {1}도 삭제됩니다",
  "set persistentVolumeReclaimPolicy: Retain in the chart's PersistentVolume, and do not force the conflict, which could erase the volume":
    "차트의 퍼시스턴트볼륨에 persistentVolumeReclaimPolicy: Retain을 설정하세요. 충돌을 강제로 덮어쓰면 볼륨이 지워질 수 있습니다",
  "the label {0} holds a version, so the next version will be refused too while that field has the label":
    "레이블 {0}에 버전이 들어 있어서, 그 필드에 이 레이블이 있는 한 다음 버전도 거부됩니다",
};
