/** The Korean translations for Services, DNS and the network. */
export const KOREAN_NETWORK: Readonly<Record<string, string>> = {
  // reasons
  "has no endpoints": "엔드포인트가 없습니다",
  "it is an alias for {0}": "{0}의 다른 이름일 뿐입니다",
  "its type is changed": "타입을 바꾸면",
  "it has no selector, and no endpoints were created for it": "셀렉터가 없고, 직접 만든 엔드포인트도 없습니다",
  "you add a selector or endpoints": "셀렉터나 엔드포인트를 추가하면",
  "no pod matches its selector: {0}": "셀렉터와 일치하는 파드가 없습니다: {0}",
  "a pod with these labels is created": "이 레이블을 가진 파드를 만들면",
  "its only pod is not Ready": "하나뿐인 파드가 준비되지 않았습니다",
  "none of its {0} pods is Ready": "파드 {0}개 중 준비된 것이 없습니다",
  "all its pods have terminated": "파드가 모두 끝났습니다",
  "only pods that are Ready are endpoints": "준비된 파드만 엔드포인트가 됨",
  "one of them is Ready": "그중 하나가 준비되면",
  "targets port {0}, which is closed": "닫힌 포트 {0}(으)로 이어집니다",
  "nothing is listening on it in {0}": "{0}에서 그 포트로 수신하는 프로그램이 없습니다",
  "its targetPort is a port that its pods listen on": "targetPort를 파드가 수신하는 포트로 바꾸면",
  "has no external address": "외부 주소가 없습니다",
  'you set one: kubectl patch {0} {1} -n {2} --subresource=status --type=merge -p \'{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}\'':
    '주소를 직접 설정하면 (kubectl patch {0} {1} -n {2} --subresource=status --type=merge -p \'{"status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.1"}]}}}\')',
  "no controller for its class runs in this cluster": "이 클래스의 컨트롤러가 이 클러스터에서 실행되지 않습니다",
  "a cloud provider creates load balancers, and none runs in this cluster":
    "로드 밸런서는 클라우드 제공자가 만드는데, 이 클러스터에는 없습니다",
  "the Service is changed": "서비스를 바꾸면",
  "has a backend that does not exist": "백엔드가 없습니다",
  "there is no service {0}": "서비스 {0}이(가) 없습니다",
  "service {0} is created": "서비스 {0}을(를) 만들면",
  "no ingress controller runs in this cluster": "이 클러스터에서 인그레스 컨트롤러가 실행되지 않습니다",
  "mockube up runs with --publish-ingress PORT, or {0}": "mockube up을 --publish-ingress PORT와 함께 실행하거나, {0}",
  "{0} in namespace {1}": "{1} 네임스페이스의 {0}",
  "port {0}{1}": "포트 {0}{1}",
  "traffic from {0}": "{0}에서 나가는 트래픽",
  "traffic to {0}": "{0}에 들어오는 트래픽",
  "cannot reach {0} on {1}": "{0}의 {1}에 연결하지 못합니다",
  "cannot be reached by {0} on {1}": "{0}이(가) {1}에 연결하지 못합니다",
  "none of the policies {0} allows this {1}": "네트워크폴리시 {0} 중 어느 것도 {1}을(를) 허용하지 않습니다",
  "the policy {0} does not allow this {1}": "네트워크폴리시 {0}이(가) {1}을(를) 허용하지 않습니다",
  "a policy that selects {0} has an {1} rule that allows it":
    "{0}을(를) 선택하는 네트워크폴리시에 이것을 허용하는 {1} 규칙이 있으면",

  // causes
  "container {0} of {1} probably waits for the DNS name {2}":
    "{1}의 컨테이너 {0}이(가) DNS 이름 {2}을(를) 기다리는 것으로 보입니다",
  "{0}, but statefulset {1} creates no further pod until this one is Ready":
    "{0}. 하지만 스테이트풀셋 {1}은(는) 이 파드가 준비되어야 다음 파드를 만듭니다",
  "{0}, but service {1} publishes only pods that are Ready": "{0}. 하지만 서비스 {1}은(는) 준비된 파드만 게시합니다",
};
