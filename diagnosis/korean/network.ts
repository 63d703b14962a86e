/** The Korean translations for Services, DNS and the network. */
export const KOREAN_NETWORK: Readonly<Record<string, string>> = {
  "the pod has ndots {0}, and its resolver does not apply the search path to a name with that many dots":
    "파드의 ndots가 {0}이고, 파드의 리졸버는 점이 그만큼 있는 이름에 검색 경로를 적용하지 않습니다",
  "the Service selects {0}, which the client's own pod has":
    "서비스는 {0}을(를) 선택하는데, 클라이언트 자신의 파드에 그 레이블이 있습니다",
  "it selects {0}, so Kubernetes has replaced the addresses that were written into its Endpoints":
    "{0}을(를) 선택하므로, Endpoints에 직접 적은 주소를 쿠버네티스가 덮어썼습니다",
  "that selects {0}": "선택된 파드: {0}",
  // reasons
  "has no endpoints": "엔드포인트가 없습니다",
  "it is an alias for {0}": "{0}의 다른 이름일 뿐입니다",
  "the {0} usage of this autoscaler's pods is assumed to be half of their request, and no load changes it; to set it, with 0 for an idle app, run {1}":
    "이 오토스케일러가 보는 파드의 {0} 사용량은 요청량의 절반으로 가정한 값이라 부하를 주어도 바뀌지 않습니다. 사용량을 지정하는 명령(유휴 상태는 0): {1}",
  "this machine reaches it at {0}": "이 컴퓨터에서 접속할 주소: {0}",
  "mockube cannot open its node ports on this machine, where another program may have them: {0}":
    "이 컴퓨터에서 노드 포트를 열 수 없습니다. 다른 프로그램이 사용 중일 수 있습니다: {0}",
  "it has no node port, so this machine cannot reach it": "노드 포트가 없어서 이 컴퓨터에서 접속할 수 없습니다",
  "this machine reaches its node ports only with {0}, and never in a fork":
    "이 컴퓨터에서 노드 포트에 접속하려면 {0} 옵션이 필요하며, 포크에서는 접속할 수 없습니다",
  "this machine reaches Ingresses only with {0}": "이 컴퓨터에서 인그레스에 접속하려면 {0} 옵션이 필요합니다",
  "{0}; to forward a port, run {1}": "{0}. 포트를 포워딩하려면 실행하세요: {1}",
  "mockube's Ingress proxy serves it only if you create it with the class nginx or without a class; its class is {0}":
    "mockube의 인그레스 프록시는 nginx 클래스로 또는 클래스 없이 만든 인그레스만 처리합니다. 현재 클래스: {0}",
  "{0} is an alias for {1}": "{0}은(는) {1}의 별칭입니다",
  "it is an alias for {0}, which DNS treats as a name and not as an address, so it does not resolve":
    "{0}의 별칭이지만, DNS는 이를 주소가 아닌 이름으로 취급하므로 조회되지 않습니다",
  "has no external address": "외부 주소가 없습니다",
  "no controller for its class runs in this cluster": "이 클래스의 컨트롤러가 이 클러스터에서 실행되지 않습니다",
  "a cloud provider creates load balancers, and none runs in this cluster":
    "로드 밸런서는 클라우드 제공자가 만드는데, 이 클러스터에는 없습니다",
  "the Service is changed": "서비스를 바꾸면",
  "its class is {0}, and this cluster has only {1}": "클래스가 {0}인데, 이 클러스터에는 {1}만 있습니다",
  "if you meant the class {0}, name it: {1}": "{0} 클래스를 뜻했다면 그 이름을 지정하세요: {1}",
  "no ingress controller runs in this cluster": "이 클러스터에서 인그레스 컨트롤러가 실행되지 않습니다",
  "{0} in namespace {1}": "{1} 네임스페이스의 {0}",
  "cannot reach {0}": "{0}에 연결하지 못합니다",
  "cannot be reached by {0}": "{0}의 연결을 받지 못합니다",

  // failed lookups and connections
  "container {0} of {1} is still running": "{1}의 컨테이너 {0}이(가) 아직 실행 중입니다",
  "a DNS query": "DNS 질의",
  "the lookup of {0}": "{0} 조회",
  "the connection to {0} on port {1}": "{0}의 포트 {1} 연결",
  "service {0}": "서비스 {0}",
  "the name server did not answer": "네임 서버가 응답하지 않았습니다",
  "the name server answered {0}": "네임 서버의 응답이 {0}입니다",
  "apart from that, {0}": "그와 별개로, {0}",
  "there was no route to it at that time": "그때는 경로가 없었습니다",
  "the Service has no such port": "서비스에 그런 포트가 없습니다",
  "has dropped a connection from {0} to {1}": "{0}에서 {1}(으)로 가는 연결을 차단했습니다",
  "it had no ready endpoint for that port at that time": "그때는 그 포트에 준비된 엔드포인트가 없었습니다",
  "DNS did not have this Service at that time": "그때는 DNS에 이 서비스가 없었습니다",

  // names
  "there is no such Service": "그런 서비스가 없습니다",
  "it is not a name in the cluster, and pods cannot reach the internet":
    "클러스터의 이름이 아니고, 파드는 인터넷에 연결할 수 없습니다",
  "with dnsPolicy {0}, the pod does not search the cluster's domain":
    "dnsPolicy가 {0}이면 클러스터 도메인을 검색하지 않습니다",
  "with dnsPolicy {0}, the pod asks its node's resolver, which does not know the cluster's names":
    "dnsPolicy가 {0}이면 파드는 노드의 리졸버에 묻는데, 이 리졸버는 클러스터의 이름을 모릅니다",
  "the pod asks the name server {0} of its dnsConfig, which does not know the cluster's names":
    "파드는 dnsConfig의 네임서버 {0}에 묻는데, 이 서버는 클러스터의 이름을 모릅니다",
  "its dnsConfig has the name server {0}, and nothing in the pod answered there":
    "dnsConfig의 네임서버는 {0}인데, 파드 안에 그 주소에서 응답하는 것이 없습니다",
  "the name server {0} of its dnsConfig did not answer": "dnsConfig의 네임서버({0})가 응답하지 않았습니다",
  "mockube does not simulate the name server {0}, and assumed that it answers like the cluster's DNS":
    "mockube는 네임서버({0})를 시뮬레이션하지 않으며, 클러스터의 DNS처럼 응답한다고 가정했습니다",
  "the program did not apply the search path": "프로그램이 검색 경로를 적용하지 않았습니다",
  "statefulset {0} has serviceName {1}, not {2}": "스테이트풀셋 {0}의 serviceName은 {2}이(가) 아니라 {1}입니다",
  "statefulset {0} has no such pod (replicas: {1})": "스테이트풀셋 {0}에는 그런 파드가 없습니다 (replicas: {1})",
  "statefulset {0} has not created this pod": "스테이트풀셋 {0}이(가) 이 파드를 만들지 않았습니다",
  "no pod has this hostname and the subdomain {0}": "이 hostname과 subdomain {0}을(를) 가진 파드가 없습니다",

  // endpoints and ports
  "service {0} publishes only pods that are Ready, and {1} is not":
    "서비스 {0}은(는) 준비된 파드만 게시하는데, {1}은(는) 준비되지 않았습니다",
  "{0} has no pod for service {1}": "{0}에는 서비스 {1}에 쓸 파드가 없습니다",
  "service {0} has no selector, and had no ready endpoint":
    "서비스 {0}에는 셀렉터가 없고, 준비된 엔드포인트도 없었습니다",
  "scale it up: {0}": "레플리카를 늘리세요: {0}",
  "the Service has no port {0}/TCP, only {1}": "서비스에 포트 {0}/TCP는 없고 {1}만 있습니다",
  "its targetPort is {0}, but its pods' named TCP ports are: {1}":
    "targetPort는 {0}인데, 파드의 이름 있는 TCP 포트는 {1}입니다",
  "port {0} forwards to port {1}, which is closed: {2}": "포트 {0}이(가) 닫힌 포트 {1}(으)로 이어집니다: {2}",
  "{0} does not listen on port {1}, only on {2}": "{0}은(는) 포트 {1}이(가) 아니라 {2}에서만 수신합니다",
  "{0} refused the connection to port {1}": "{0}이(가) 포트 {1}에 대한 연결을 거부했습니다",
  "{0} does not listen on any port": "{0}은(는) 어느 포트에서도 수신하지 않습니다",

  // NetworkPolicies
  "egress to {0} on {1}": "{0}의 {1}(으)로 나가는 트래픽",
  "ingress from {0} on {1}": "{0}에서 {1}(으)로 들어오는 트래픽",
  "{0} on {1}": "{0}, 포트 {1}",
  "{0} except {1}": "{0} ({1} 제외)",
  "{0} in namespaces with {1}": "{1}인 네임스페이스의 {0}",
  "all pods in its own namespace": "같은 네임스페이스의 모든 파드",
  "{0} in any namespace": "모든 네임스페이스의 {0}",
  "all pods": "모든 파드",
  "any address": "모든 주소",
  "at that time, NetworkPolicy {0} dropped it ({1})": "그때는 네트워크폴리시 {0}이(가) 차단했습니다 ({1})",
  "allow the pods of networkpolicy {0} to reach DNS: {1}":
    "네트워크폴리시 {0}의 파드가 DNS에 접근하도록 허용하세요: {1}",
  "the wait is circular, because service {0} does not set publishNotReadyAddresses":
    "서비스 {0}에 publishNotReadyAddresses가 설정되어 있지 않아 순환 대기입니다",
  "the wait is circular, because the StatefulSet's podManagementPolicy is OrderedReady":
    "스테이트풀셋의 podManagementPolicy가 OrderedReady이므로 순환 대기입니다",
  "statefulset {0} creates no further pod until this one is Ready (OrderedReady)":
    "스테이트풀셋 {0}은(는) 이 파드가 Ready가 될 때까지 다음 파드를 생성하지 않습니다 (OrderedReady)",
  "{0} replaces the whole path of each request that matches {1} with {2}":
    "{0} 설정은 {1}에 일치하는 모든 요청의 경로 전체를 다음으로 바꿉니다: {2}",
  "rewrite-target {0} refers to a capture group that path {1} does not have":
    "rewrite-target {0}이(가) 참조하는 캡처 그룹이 경로 {1}에 없습니다",
  "URLRewrite replaces the prefix {0} with {1}": "URLRewrite는 접두사 {0} 부분을 다음으로 바꿉니다: {1}",
  "at the moment, {0} listens on {1}": "현재 {0}은(는) {1}에서 수신 대기합니다",
  "at the moment, {0} listens on no TCP port": "현재 {0}은(는) 어떤 TCP 포트에서도 수신 대기하지 않습니다",
  "the pod itself": "파드 자신",
  "it is a URL, but the program has used all of it as a host name":
    "URL인데 프로그램이 전체를 호스트네임으로 사용했습니다",
  "it has a port or path, but the program has used all of it as a host name":
    "포트나 경로가 들어 있는데 프로그램이 전체를 호스트네임으로 사용했습니다",
  "a host name cannot have white space, quotes or commas": "호스트네임에는 공백, 따옴표, 쉼표를 쓸 수 없습니다",
  "{0}, in pod {1}: {2}": "{0}, 파드 {1}에서: {2}",
  "also seen in its pod: {0}": "그 밖에 이 파드에서 관찰된 것: {0}",
  "every recent attempt from {0} has failed, whether by a container, a probe or kubectl exec":
    "{0}의 최근 시도가 모두 실패했습니다 (컨테이너, 프로브, kubectl exec 중 어느 것의 시도인지는 알 수 없습니다)",
  "no pod has this address now, and it belonged to a deleted pod, {0}":
    "지금은 이 주소를 가진 파드가 없으며, 삭제된 파드 {0}의 주소였습니다",
  "the new {0} has the address {1}": "새 {0}의 주소: {1}",
  "its named ports are: {0}": "이름이 있는 포트: {0}",
  "Service {0} has no {1} port named {2}": "서비스 {0}에 이름이 {2}인 {1} 포트가 없습니다",
  "service {0} has no port with this name and protocol": "서비스 {0}에 이 이름과 프로토콜의 포트가 없습니다",
  "no pod or Service has this address": "이 주소를 가진 파드나 서비스가 없습니다",
};
