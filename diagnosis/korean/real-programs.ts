/** The phrases about local programs and real images. */
export const REAL_PROGRAMS: Readonly<Record<string, string>> = {
  "container {0} is a local process, because image {1} is mapped to {2} (network: {3})":
    "이미지 {1}이(가) {2}에 매핑되어 있어 컨테이너 {0}은(는) 로컬 프로세스입니다 (네트워크: {3})",
  "container {0} runs its real image": "컨테이너 {0}은(는) 실제 이미지를 실행합니다",
  "the same for {0}": "{0}도 마찬가지입니다",
  "mockube ignores its {0}": "mockube는 {0}을(를) 무시합니다",
  "{0} was set to {1}, which only containers see: this machine has {2}":
    "{0}이(가) {1}(으)로 설정되었지만 컨테이너에만 보입니다. 이 머신의 값은 {2}입니다",
  "it is privileged, but gains nothing over this machine: no further capability, no device, and no write access to the machine's /proc/sys or /sys":
    "특권 컨테이너이지만 이 머신에 대한 권한은 얻지 않습니다. 추가 capability와 장치가 없고, 머신의 /proc/sys와 /sys에 쓸 수 없습니다",
  "{0} was set to {1}, which a real node refuses, because it is not a whole number":
    "{0}이(가) {1}(으)로 설정되었지만 정수가 아니어서 실제 노드에서는 거부됩니다",
  "Podman is trying again after this error: {0}": "Podman이 다음 오류 후 다시 시도하는 중입니다: {0}",
  "{0} waits for init container {1}, which runs again to set up the pod's new network":
    "{0}이(가) 파드의 새 네트워크를 설정하려고 다시 실행되는 초기화 컨테이너 {1}을(를) 기다립니다",
  "{0} cannot resume without its image": "{0}은(는) 이미지가 없어 재개할 수 없습니다",
  "{0} waits for Podman to pull the image {1}": "{0}이(가) Podman이 이미지 {1}을(를) 가져오기를 기다립니다",
  "{0} will be resumed again, after it {1}": "{0}이(가) 실패하여({1}) 다시 재개됩니다",
  "{0} resumes after the sidecars before it": "{0}은(는) 앞선 사이드카가 재개된 뒤에 재개됩니다",
  "it waits for {0} to be ready again": "{0}이(가) 다시 준비되기를 기다립니다",
  "a resumed pod starts after the pods that were ready when its init containers ended":
    "재개되는 파드는 초기화 컨테이너가 끝났을 때 준비되어 있던 파드보다 나중에 시작됩니다",
  "each is ready, or has had a minute to become so": "각 파드가 준비되거나 1분이 지나면",
  "container {0} of {1} is not started, because {2}": "{1}의 컨테이너 {0}은(는) 시작되지 않습니다. {2}",
  "it ran a local program when the cluster was kept, and this start has no mapping for its image":
    "클러스터를 보관할 때 로컬 프로그램을 실행하고 있었는데, 이번 시작에는 그 이미지의 매핑이 없습니다",
  "image {0} is mapped on the host's network, where a fork cannot run its program. Set network to pod, which needs Linux with user namespaces, or use a cluster that is not a fork, such as that of mockube exec":
    "이미지 {0}은(는) 호스트 네트워크에 매핑되어 있어서 포크에서는 그 프로그램을 실행할 수 없습니다. network를 pod로 설정하거나(사용자 네임스페이스를 쓸 수 있는 Linux 필요), mockube exec의 클러스터처럼 포크가 아닌 클러스터를 사용하세요",
  "image {0} is mapped by mockube run, which does not serve forks. Map it with the run option instead":
    "이미지 {0}은(는) mockube run으로 매핑되어 있으며, 이 명령은 포크에 적용되지 않습니다. 대신 run 옵션으로 매핑하세요",
  "this machine cannot give image {0} the pod's network: {1}":
    "이 머신은 이미지 {0}에 파드 네트워크를 제공할 수 없습니다: {1}",
  "{0} is a simulated database, and has refused the driver of container {1}":
    "{0}은(는) 시뮬레이션되는 데이터베이스여서 컨테이너 {1}의 드라이버를 거부했습니다",
  "a driver needs a real server. To run this machine's (Linux only), add {0} to the run option, without a command. Or use the real image (--real-images)":
    "드라이버에는 실제 서버가 필요합니다. 이 머신의 서버를 실행하려면(Linux 전용) run 옵션에 {0}을(를) 명령 없이 추가하세요. 실제 이미지를 사용할 수도 있습니다 (--real-images)",
  "its image is {0}, but this machine has {1}": "이미지는 {0}이지만 이 머신에 설치된 것은 {1}입니다",
  "the first start of the server in container {0} of pod {1} did not finish, so a database, a user or the work of an init script may be missing":
    "파드 {1}의 컨테이너 {0}에서 서버의 첫 시작이 끝나지 않아 데이터베이스나 사용자, 초기화 스크립트의 결과가 없을 수 있습니다",
  "that start was killed or has failed, and as in the image, the entry point sets up only a new volume":
    "그 시작은 강제 종료되었거나 실패했으며, 이미지에서와 마찬가지로 엔트리포인트는 새 볼륨만 초기화합니다",
  "the evidence is {0}, which you can remove once the data is complete":
    "근거는 {0}이며, 데이터가 완전해지면 이 파일을 지워도 됩니다",
  "that is a manifest's command, which cannot change your files unless cwdAccess is write":
    "이는 매니페스트의 명령이므로 cwdAccess가 write가 아니면 사용자의 파일을 변경할 수 없습니다",
  "its command line is: {0}": "실행되는 명령줄: {0}",
  "the image's entry point did not run": "이미지의 엔트리포인트는 실행되지 않았습니다",
  "it is mapped to a local program, but no container has started with it since then":
    "로컬 프로그램에 매핑되어 있지만 그 뒤로 이 이미지로 시작된 컨테이너가 없습니다",
  "it is listed as a real image, but has matched no container":
    "실제 이미지로 지정되어 있지만 일치한 컨테이너가 없습니다",
  "the containers had these images: {0}": "컨테이너가 사용한 이미지: {0}",
  "real container {0} has failed or is not ready, and other images in its namespace are not real":
    "실제 컨테이너 {0}이(가) 실패했거나 준비되지 않았으며, 같은 네임스페이스에 실제로 실행되지 않는 이미지가 있습니다",
  "placeholders, whose programs did not run: {0}": "프로그램이 실행되지 않은 플레이스홀더: {0}",
  "simulated programs: {0}": "시뮬레이션되는 프로그램: {0}",
  "to run the app for real, start a cluster with {0} (needs Linux and Podman)":
    "앱을 실제로 실행하려면 {0}(으)로 클러스터를 시작하세요 (Linux와 Podman 필요)",
  "the list includes {0}, because a simulated database refuses real drivers":
    "시뮬레이션되는 데이터베이스는 실제 드라이버를 거부하므로 목록에 {0}이(가) 포함됩니다",
  "a real program needs this Secret, and a placeholder has no data: map the image of its creator too, or create it yourself":
    "실제 프로그램에 이 Secret이 필요하지만 플레이스홀더에는 데이터가 없습니다. Secret을 만드는 이미지도 매핑하거나 직접 만드세요",
};
