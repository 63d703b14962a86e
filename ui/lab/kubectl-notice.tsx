import { Markdown } from "../markdown/markdown.js";
import type { Texts } from "../texts/index.js";

/** Says how to install kubectl. The server looks for it again at each poll, so the notice goes away by itself. */
export const KubectlNotice = ({ texts }: { readonly texts: Texts }) => (
  <div class="caution" role="alert">
    <Markdown text={texts.noKubectl} />
  </div>
);
