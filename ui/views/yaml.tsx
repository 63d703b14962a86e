import { Fragment } from "preact";
import { useMemo, useState } from "preact/hooks";
import { decodeSecretValues, maskSecretYaml } from "../model/secrets.js";
import type { Texts } from "../texts/index.js";

interface YamlProps {
  readonly yaml: string;
  readonly isSecret: boolean;
  readonly texts: Texts;
}

/** Renders a Secret's values as a container gets them, because the YAML has them in base64. */
function SecretValues({ yaml, texts }: Omit<YamlProps, "isSecret">) {
  const values = useMemo(() => decodeSecretValues(yaml), [yaml]);
  return (
    <dl class="pod-facts secret-values">
      {values.map(({ key, text, byteCount }) => (
        <Fragment key={key}>
          <dt>{key}</dt>
          <dd>{text ? <code>{text}</code> : <span class="empty">{texts.unprintable(byteCount)}</span>}</dd>
        </Fragment>
      ))}
    </dl>
  );
}

/** Renders an object's YAML. */
export function Yaml({ yaml, isSecret, texts }: YamlProps) {
  const [isRevealed, setRevealed] = useState(false);
  return (
    <>
      <div class="choice">
        <h3>{texts.yaml}</h3>
        {isSecret && (
          <button type="button" onClick={() => setRevealed(!isRevealed)}>
            {isRevealed ? texts.hideValues : texts.showValues}
          </button>
        )}
      </div>
      {isSecret && isRevealed && <SecretValues yaml={yaml} texts={texts} />}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be reachable by keyboard */}
      <pre class="yaml" tabIndex={0}>
        {isSecret && !isRevealed ? maskSecretYaml(yaml) : yaml}
      </pre>
    </>
  );
}
