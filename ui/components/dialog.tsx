/** Modal dialogs, which trap the focus, close on Esc and return the focus afterwards. */
import { render } from "preact";
import { textsFor } from "../texts/index.js";

/** Adds an empty dialog to the page, and removes it again when it has closed. */
export function createDialog(className: string): HTMLDialogElement {
  const dialog = document.body.appendChild(document.createElement("dialog"));
  dialog.className = className;
  // The page's shortcuts, such as Esc, must not act behind the dialog.
  dialog.addEventListener("keydown", (event) => event.stopPropagation());
  dialog.addEventListener("close", () => dialog.remove());
  return dialog;
}

/** Resolves to the text of the field, or to undefined if the user cancels. Only one dialog is open at a time. */
function ask(question: string, hasField: boolean): Promise<string | undefined> {
  if (document.querySelector("dialog.modal")) return Promise.resolve(undefined);
  const texts = textsFor(document.documentElement.lang);
  const dialog = createDialog("modal");
  dialog.setAttribute("aria-labelledby", "question");
  return new Promise((resolve) => {
    function close(answer?: string): void {
      resolve(answer);
      dialog.close();
      dialog.remove();
    }
    function submit(event: Event): void {
      event.preventDefault();
      close(dialog.querySelector("input")?.value ?? "");
    }
    // The first control gets the focus. In a confirmation that is Cancel, so a second press of Enter confirms nothing.
    render(
      <form onSubmit={submit}>
        <p id="question">{question}</p>
        {hasField && <input aria-labelledby="question" autocapitalize="off" spellcheck={false} />}
        <div class="buttons">
          <button type="button" onClick={() => close()}>
            {texts.cancel}
          </button>
          <button type="submit" class="main">
            {texts.ok}
          </button>
        </div>
      </form>,
      dialog,
    );
    dialog.addEventListener("close", () => close());
    dialog.showModal();
  });
}

export const confirmInDialog = async (question: string): Promise<boolean> => (await ask(question, false)) !== undefined;

export const promptInDialog = (question: string): Promise<string | undefined> => ask(question, true);

/** Shows an image as large as the window allows. A click anywhere closes it. */
export function showImageInDialog(url: string, description: string): void {
  const dialog = createDialog("modal enlarged");
  dialog.setAttribute("aria-label", description);
  render(
    <>
      <button type="button">{textsFor(document.documentElement.lang).close}</button>
      <img src={url} alt={description} />
    </>,
    dialog,
  );
  dialog.addEventListener("click", () => dialog.close());
  dialog.showModal();
}
