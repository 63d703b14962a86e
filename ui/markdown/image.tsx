/** An image from the lab's folder. It is fetched with the page's token, which an `img` element cannot send. */
import { createContext } from "preact";
import { useContext, useEffect, useState } from "preact/hooks";
import { showImageInDialog } from "../components/dialog.js";
import { textsFor } from "../texts/index.js";

/** Returns an image's data URL. */
export const ImageLoader = createContext((name: string): Promise<string> => Promise.reject(new Error(name)));

export function LessonImage({ name, description }: { readonly name: string; readonly description: string }) {
  const load = useContext(ImageLoader);
  const [{ url, error }, setResult] = useState<{ url?: string; error?: string }>({});
  useEffect(() => {
    load(name).then(
      (url) => setResult({ url }),
      ({ message }: Error) => setResult({ error: message }),
    );
  }, []);
  if (url) {
    const { enlarge } = textsFor(document.documentElement.lang);
    return (
      <button
        type="button"
        class="enlarge"
        title={enlarge}
        aria-haspopup="dialog"
        onClick={({ currentTarget }) => currentTarget.closest("a") || showImageInDialog(url, description || name)}
      >
        <img src={url} alt={description} />
      </button>
    );
  }
  return <em>{error ? `${description} (${error})` : description}</em>;
}
