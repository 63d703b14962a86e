/** The Korean translations for workloads and other kinds. */
export const KOREAN_WORKLOADS: Readonly<Record<string, string>> = {
  // StatefulSets
  "is not created": "생성되지 않았습니다",
  "is not deleted": "삭제되지 않았습니다",
  "does not get its claims": "클레임을 받지 못했습니다",
  "is not corrected": "바로잡히지 않았습니다",
  "is not given its claims": "클레임의 소유자로 설정되지 않았습니다",
  "is not updated": "업데이트되지 않았습니다",
  "is only partly updated": "일부만 업데이트되었습니다",
  "is not deleted despite the scale-down": "스케일 다운했지만 삭제되지 않았습니다",
  "is not down to {0} pods": "파드가 아직 {0}개로 줄지 않았습니다",
  "{0} does not exist": "{0}이(가) 없습니다",
  "{0} is created, and Ready": "{0}이(가) 생성되고 준비되면",
  "{0} is being deleted": "{0}이(가) 삭제되는 중입니다",
  "{0} is gone": "{0}이(가) 없어지면",
  "{0} has ended ({1})": "{0}이(가) 끝났습니다 ({1})",
  "{0} is created again, and Ready": "{0}이(가) 다시 생성되고 준비되면",
  "{0} is not Ready": "{0}이(가) 준비되지 않았습니다",
  "{0} is Ready": "{0}이(가) 준비되면",
  "{0} has not been Ready for minReadySeconds ({1}) yet":
    "{0}이(가) 준비된 지 아직 minReadySeconds({1}초)가 지나지 않았습니다",
  "{0} has been Ready for {1} s": "{0}이(가) {1}초 동안 준비 상태이면",
  "RollingUpdate goes from the highest ordinal down, one pod at a time":
    "RollingUpdate는 번호가 큰 파드부터 하나씩 진행함",
  "it is not Ready, and no pod is updated before all are Ready":
    "이 파드가 준비되지 않았고, 모든 파드가 준비되기 전에는 업데이트하지 않습니다",
  "{0} {1} at an old revision": "{0}이(가) 이전 리비전입니다",
  "it is at an old revision": "이전 리비전입니다",
  "the budget of {0} is used up with {1} of {2} pods unavailable: {3}":
    "파드 {2}개 중 {1}개를 사용할 수 없어 한도 {0}개에 도달했습니다: {3}",
  "{0} of {1} pods are available, or you raise maxUnavailable":
    "파드 {1}개 중 {0}개가 사용 가능해지거나 maxUnavailable 값을 높이면",
  "a claim of the earlier {0} still exists, and is deleted first":
    "이전 {0}의 클레임이 아직 있고, 그것이 먼저 삭제됩니다",
  "the claim is gone": "클레임이 없어지면",
  "{0}, and {1} comes first": "{0}. {1}이(가) 먼저입니다",

  // other workloads
  "has {0} of {1} pods": "파드 {1}개 중 {0}개가 있습니다",
  "has {0} of {1} pods available": "파드 {1}개 중 {0}개가 사용 가능합니다",
  "has {0} of {1} pods available{2}": "파드 {1}개 중 {0}개가 사용 가능합니다{2}",
  "has {0} of {1} pods updated{2}": "파드 {1}개 중 {0}개가 업데이트되었습니다{2}",
  "has no pods": "파드가 없습니다",
  "is not rolled out": "롤아웃되지 않았습니다",
  "is not rolled out{0}": "롤아웃되지 않았습니다{0}",
  ", and has made no progress for progressDeadlineSeconds ({0})":
    " (progressDeadlineSeconds {0}초 동안 진전이 없었습니다)",
  "the API accepts it; it is retried with backoff": "점점 긴 간격으로 다시 시도하며, API가 받아들이면",
  "{0} {1} not Ready": "{0}이(가) 준비되지 않았습니다",
  "it is Ready": "준비되면",
  "they are Ready": "모두 준비되면",
  "{0} {1} not been Ready for minReadySeconds ({2}) yet":
    "{0}이(가) 준비된 지 아직 minReadySeconds({2}초)가 지나지 않았습니다",
  "that time has passed": "그 시간이 지나면",
  "{0} {1} not finished": "{0}이(가) 끝나지 않았습니다",
  "it is paused with {0} of {1} pods updated": "파드 {1}개 중 {0}개를 업데이트하고 일시 중지되었습니다",
  "pods of {0} still exist": "{0}의 파드가 아직 있습니다",
  "{0} pods are available, at least {1} must be, and there may be at most {2}":
    "파드 {0}개가 사용 가능하고, 적어도 {1}개는 사용 가능해야 하며, 모두 {2}개까지만 있을 수 있습니다",
  "more of its pods are available": "사용 가능한 파드가 늘어나면",
  "not all pods of {0} are available": "{0}의 파드가 모두 사용 가능하지는 않습니다",
  "its pods are available": "파드가 사용 가능하면",
  "its pods cannot run on any node": "파드를 실행할 수 있는 노드가 없습니다",
  "{0} of its {1} pods {2} at an old revision": "파드 {1}개 중 {0}개가 이전 리비전입니다",
  "starts no jobs": "잡을 시작하지 않습니다",
  "it is suspended": "일시 중단되었습니다",
  "has a running job": "실행 중인 잡이 있습니다",
  "the job finishes": "잡이 끝나면",
  "its schedule matches no future time": "스케줄에 앞으로 올 시각이 없습니다",
  "it is not time for its next job yet": "아직 다음 잡의 시각이 아닙니다",
  "has no running job": "실행 중인 잡이 없습니다",
  "the next job is due, or you start one: {0}": "시각이 되거나, 잡을 직접 시작하면 ({0})",
  "has failed": "실패했습니다",
  "is not complete": "완료되지 않았습니다",
  "has {0} of {1} completions": "완료 {1}회 중 {0}회를 마쳤습니다",
  "{0} of its pods {1} failed": "파드 {0}개가 실패했습니다",
  "the next pod succeeds": "다음 파드가 성공하면",
  "it succeeds": "성공하면",
  "they succeed": "모두 성공하면",
  "does not scale": "스케일하지 않습니다",
  "its controller has not looked at it yet": "컨트롤러가 아직 확인하지 않았습니다",
  "it does so every 15 s": "15초마다 확인함",
  "it has": "확인하면",
  "{0} exists and can be scaled": "{0}이(가) 있고 스케일할 수 있으면",
  "{0} has 0 replicas": "{0}의 레플리카가 0개입니다",
  "{0} is scaled to 1 or more": "{0}을(를) 1개 이상으로 스케일하면",
  "metrics are available for the pods of {0}": "{0}의 파드에 대한 메트릭이 있으면",
  "nothing in this cluster serves metrics, so it only keeps {0} between {1} and {2} replicas":
    "이 클러스터에는 메트릭을 제공하는 것이 없어서, {0}의 레플리카를 {1}개에서 {2}개 사이로 유지하기만 합니다",
  "its metrics are served; until then scale by hand: {0}": "직접 스케일하거나 ({0}) 메트릭이 제공되면",
  "allows no evictions": "축출을 허용하지 않습니다",
  "no pod matches its selector": "셀렉터와 일치하는 파드가 없습니다",
  "{0} of its {1} pods {2} healthy, and {3} must be": "파드 {1}개 중 {0}개가 정상이고, {3}개는 정상이어야 합니다",
  "more of its pods are Ready": "준비된 파드가 늘어나면",
  "there are more pods, or the budget requires fewer": "파드가 늘어나거나, 요구하는 개수를 줄이면",

  // what is deleted, or not served
  "{0}{1} {2}": "{0}{1}이(가) {2}",
  "it is gone": "없어지면",
  "they are gone": "모두 없어지면",
  "is still in it": "아직 안에 있습니다",
  "are still in it": "아직 안에 있습니다",
  "a namespace's contents are deleted first": "네임스페이스 안의 것을 먼저 삭제함",
  "they can be deleted; it is retried with backoff": "점점 긴 간격으로 다시 시도하며, 안의 것을 삭제할 수 있으면",
  "still exists": "아직 있습니다",
  "still exist": "아직 있습니다",
  "the objects of a definition are deleted first": "데피니션의 오브젝트를 먼저 삭제함",
  "{0} {1} on it and still {2}": "종속된 {0}이(가) 아직 있습니다",
  "its dependents are being orphaned": "종속된 오브젝트를 고아로 만드는 중입니다",
  "they have no owner any more": "모두 소유자가 없어지면",
  "it has the finalizer {0}": "파이널라이저 {0}이(가) 있습니다",
  "is not served": "제공되지 않습니다",
  "is not served under its new names": "새 이름으로는 제공되지 않습니다",

  // certificates
  "has no certificate": "인증서가 없습니다",
  "it is {0}": "{0} 상태입니다",
  "nobody has approved it yet": "아직 승인되지 않았습니다",
  "signer {0} has not signed it": "서명자 {0}이(가) 서명하지 않았습니다",
  "a client writes the certificate into its status": "클라이언트가 인증서를 status에 쓰면",

  // fixes for workloads
  "resume it: {0}": "재개하세요: {0}",
  "resume the rollout: {0}": "롤아웃을 재개하세요: {0}",
  "delete the old pods, one at a time": "이전 파드를 하나씩 삭제하세요",
  "delete the pod, so that it is recreated from the current template: {0}":
    "현재 템플릿으로 다시 생성되도록 파드를 삭제하세요: {0}",
  "publish the names of unready pods: {0}": "준비되지 않은 파드의 이름도 게시하세요: {0}",

  // fixes for other kinds
  "set an address yourself: {0}": "주소를 직접 지정하세요: {0}",
  "mockube runs one only with {0}": "mockube는 {0} 옵션이 있어야 인그레스 컨트롤러를 실행합니다",
  "the name of statefulset {0} is too long for the label controller-revision-hash of its pods":
    "스테이트풀셋 {0}의 이름이 파드의 controller-revision-hash 레이블에 쓰기에는 너무 깁니다",
  "let the rollout stop an old pod before it starts a new one: {0}":
    "롤아웃이 새 파드를 시작하기 전에 이전 파드를 멈추게 하세요: {0}",
  "job {0} is stuck with an old template, although that of cronjob {1} has changed":
    "크론잡 {1}의 템플릿이 바뀌었지만 잡 {0}은(는) 이전 템플릿에 멈춰 있습니다",
  "delete the job, so that the next one has the current template: {0}":
    "다음 잡이 현재 템플릿을 쓰도록 잡을 삭제하세요: {0}",
  "the last successful revision is {0}": "마지막으로 성공한 리비전은 {0}입니다",
  "its schedule counts from its {0}, {1}, which is in the future": "스케줄의 기준인 {0}({1})이 미래입니다",
  "was in the way of its StatefulSet's own pod": "스테이트풀셋이 자신의 파드를 만드는 것을 막았습니다",
  "a sync stops at its first error": "동기화는 첫 오류에서 멈춤",
  "the controller does not get past {0}": "컨트롤러가 {0}에서 더 나아가지 못합니다",
  "pod {0} already exists, and statefulset {1} can neither adopt nor replace it":
    "스테이트풀셋 {1}은(는) 이미 있는 파드 {0}을(를) 가져오지도 교체하지도 못합니다",
  "{0}: it belongs to {1}": "{0}. 그 파드의 소유자: {1}",
  "{0}: its labels do not match the selector": "{0}. 그 파드의 레이블이 셀렉터와 맞지 않습니다",
  "the selector is {0}, and of these labels the pod has {1}": "셀렉터: {0}, 파드의 해당 레이블: {1}",
  "lower the partition to include the pod": "이 파드가 포함되도록 partition을 낮추세요",
  "delete the pod: {0}": "파드를 삭제하세요: {0}",
  "delete the pod, which may block its own update: {0}": "파드가 자신의 업데이트를 막을 수 있으므로 삭제하세요: {0}",
  "delete {0} {1} and create it again": "{0} {1}을(를) 삭제하고 다시 생성하세요",
  "delete what has the old template: {0}": "이전 템플릿을 가진 오브젝트를 삭제하세요: {0}",
  "replace it with a StatefulSet whose name has at most 52 characters; that will not use any claims with the old name":
    "이름이 52자 이하인 스테이트풀셋으로 교체하세요. 새 스테이트풀셋은 이전 이름의 클레임을 사용하지 않습니다",
  "webhook {0} blocks its own pods: {1} serves it, and cannot create a pod until it answers":
    "웹훅 {0}이(가) 자신의 파드를 막고 있습니다: 이 웹훅을 제공하는 {1}은(는) 웹훅이 응답해야 파드를 만들 수 있습니다",
  "service {0} has no ready pod, and the webhook has failurePolicy: Fail":
    "서비스 {0}에 준비된 파드가 없고, 웹훅은 failurePolicy: Fail입니다",
  "exempt everything in namespace {0} from the webhook: {1}":
    "네임스페이스 {0}의 모든 것을 웹훅 대상에서 제외하세요: {1}",
  "{0} serves that webhook, and has no ready pod": "그 웹훅을 제공하는 {0}에 준비된 파드가 없습니다",
};
