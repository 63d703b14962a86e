export const KOREAN_FAULTS: Readonly<Record<string, string>> = {
  "the kubelet of {0} is stopped": "{0}의 kubelet이 멈춰 있습니다",
  "{0} is powered off": "{0}의 전원이 꺼져 있습니다",
  "{0} was killed": "{0}이(가) 강제 종료되었습니다",
  "{0} is frozen": "{0}이(가) 일시 정지되어 있습니다",
  "the API server": "API 서버",
  "a partition isolates {0}": "네트워크 파티션으로 {0}이(가) 고립되어 있습니다",
  "a partition separates {0} from {1}": "네트워크 파티션으로 {0}이(가) {1}에 닿지 못합니다",
  "{0}; deleted but still running: {1}": "{0}. 삭제되었지만 아직 실행 중: {1}",
  "injected fault ({0}): {1}": "주입된 장애({0}): {1}",
  "a partition or a powered-off node dropped its packets":
    "네트워크 파티션이나 전원이 꺼진 노드 때문에 패킷이 버려졌습니다",
  "a partition separates its kubelet from the API server": "네트워크 파티션으로 kubelet이 API 서버에 닿지 못합니다",
  "the fault is removed": "장애를 제거하면",
};
