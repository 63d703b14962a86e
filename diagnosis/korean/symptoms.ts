/** The phrases about Warning Events, errors in a status, and deletions that are held up. */
export const KOREAN_SYMPTOMS: Readonly<Record<string, string>> = {
  "Warning Event {0} ({1}): {2}": "Warning 이벤트 {0} ({1}): {2}",
  "its deletion is held up": "삭제가 지연되고 있습니다",
  "its deletion is held up: {0}": "삭제가 지연되고 있습니다: {0}",
  "{0} (hits: {1})": "{0} (적용 횟수: {1})",
  "mockube cannot tell whether these conditions report trouble":
    "mockube는 다음 컨디션이 문제를 뜻하는지 알 수 없습니다",
};
