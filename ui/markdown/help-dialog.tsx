import { render } from "preact";
import { useContext, useState } from "preact/hooks";
import { createDialog } from "../components/dialog.js";
import { KubeconfigFlag } from "../components/kubeconfig-flag.js";
import { type HelpTopic, topicTextFor } from "../help/topics.js";
import {
  type RecipeMention,
  suggestVariables,
  type VariableChoices,
  variablesOfRecipe,
  withAssignments,
} from "../help/variables.js";
import { type Texts, textsFor } from "../texts/index.js";
import { CodeButton } from "./code-button.js";
import { Mention } from "./inline-code.js";
import { Markdown } from "./markdown.js";

interface RecipeProps {
  readonly topic: HelpTopic;
  readonly choices: VariableChoices;
  readonly texts: Texts;
}

/** Renders a recipe, with a field for each of its variables. */
function Recipe({ topic, choices, texts }: RecipeProps) {
  const text = topicTextFor(topic, useContext(KubeconfigFlag) ?? "");
  const variables = variablesOfRecipe(topic.text);
  const [values, setValues] = useState(() =>
    Object.fromEntries(variables.map((name) => [name, choices[name]?.length === 1 ? choices[name][0] : ""])),
  );
  return (
    <>
      {variables.length > 0 && <p>{texts.recipeVariables}</p>}
      {variables.length > 0 && (
        <div class="recipe-variables">
          {variables.map((name) => (
            <label key={name}>
              <code>{name}=</code>
              <input
                list={`${topic.name}-${name}`}
                autocomplete="off"
                autocapitalize="off"
                spellcheck={false}
                value={values[name]}
                onInput={(event) => setValues({ ...values, [name]: event.currentTarget.value })}
              />
              <datalist id={`${topic.name}-${name}`}>
                {choices[name]?.map((choice) => (
                  <option key={choice} value={choice} />
                ))}
              </datalist>
            </label>
          ))}
        </div>
      )}
      <div lang="en">
        <Markdown
          text={withAssignments(text, values)}
          renderCodeButton={(code) => <CodeButton code={code} use="copy" texts={texts} />}
        />
      </div>
    </>
  );
}

/** Shows what `mockube help TOPIC` prints. A topic that it names opens on top, so the reader keeps their place. */
export function showHelpTopic(topic: HelpTopic, mention: RecipeMention | undefined, flag: string): void {
  const texts = textsFor(document.documentElement.lang);
  const dialog = createDialog("modal help-topic");
  dialog.setAttribute("aria-label", topic.name);
  // A recipe can send the reader to another with a different claim, so only the object carries over.
  render(
    <Mention.Provider value={mention && { ...mention, text: "" }}>
      <button type="button" class="close-help" onClick={() => dialog.close()}>
        {texts.close}
      </button>
      <KubeconfigFlag.Provider value={flag}>
        <Recipe topic={topic} choices={mention ? suggestVariables(mention, topic.name) : {}} texts={texts} />
      </KubeconfigFlag.Provider>
    </Mention.Provider>,
    dialog,
  );
  dialog.showModal();
}
