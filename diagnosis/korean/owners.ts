/** The Korean translations for the fixes of objects that Helm, kustomize, Flux or Argo CD manages. */
export const KOREAN_OWNERS: Readonly<Record<string, string>> = {
  "Helm release {0}": "Helm 릴리스 {0}",
  "Argo CD's Application {0}": "Argo CD의 Application {0}",
  "Flux's {0} {1}": "Flux의 {0} {1}",
  "a kustomization's generator": "kustomization의 생성기",
  "the chart or the values of {0}": "{0}의 차트 또는 값",
  "the source of {0}": "{0}의 소스",
  "a kustomization": "kustomization",
  "its kustomization": "해당 kustomization",
  "the kustomization that generates it": "이를 생성하는 kustomization",
  "upgrade the release": "릴리스를 업그레이드하세요",
  "let Argo CD sync it": "Argo CD가 동기화하게 하세요",
  "let Flux reconcile it": "Flux가 조정하게 하세요",
  "apply that again": "다시 적용하세요",
  "install {0} again, whose revision {1} had {2}": "{0}을(를) 다시 설치하세요. 그 리비전 {1}에 {2}이(가) 있었습니다",
  "bring {0} back in {1}, which last had it in revision {2}, and {3}":
    "리비전 {2}에 마지막으로 있었던 {0}을(를) {1}에서 되살리고 {3}",
  "{0}, because {1} contains {2}": "{1}에 {2}이(가) 들어 있으므로 {0}",
  "let kustomize add the hash: refer to {0} {1} by its generator's name, give the generator and {2} the same namespace in one kustomization, and apply that again":
    "kustomize가 해시를 붙이게 하세요: {0} {1}을(를) 생성기의 이름으로 참조하고, 한 kustomization 안에서 생성기와 {2}에 같은 네임스페이스를 지정한 뒤 다시 적용하세요",
  "unless it should come from {0}": "{0}에서 만들어야 하는 것이 아니라면",
  "give {0} the pod template of its revision {1} in {2}, and {3}":
    "{2}에서 {0}의 파드 템플릿을 그 리비전 {1}의 것으로 되돌리고 {3}",
  "change {0} in {1}, and {2}": "{1}에서 {0}을(를) 바꾸고 {2}",
  "set {0} for {1} in {2}, and {3}": "{2}에서 {1}에 {0}을(를) 설정하고 {3}",
  "undo what {0} has changed in {1}, which belongs to {2}": "{2}에 속한 {1}에서 {0}이(가) 바꾼 것을 되돌리세요",
  "make the same change in {0}, before that is applied again": "다시 적용하기 전에 {0}에도 같은 변경을 하세요",
  "{0} if it is still Pending": "아직 Pending인 경우에만 {0}",
  "delete {0}, and {1}, so that {2} creates it again": "{2}이(가) 다시 만들도록 {0}을(를) 삭제하고 {1}",
  "a change to {0} belongs in {1}": "{0}은(는) {1}에서 변경해야 합니다",
  "{0} {1} has the name that a kustomization's generator gives, with a hash":
    "{0} {1}은(는) kustomization의 생성기가 해시를 붙여 만든 이름입니다",
  "Helm releases {0} each contain this claim": "Helm 릴리스 {0}에 모두 이 클레임이 들어 있습니다",
  "Helm may delete it as soon as one of them drops it or is uninstalled":
    "그중 하나에서 빠지거나 그 릴리스가 삭제되면 Helm이 이 클레임을 삭제할 수 있습니다",
};
