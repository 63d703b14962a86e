import { type ComponentChildren, toChildArray } from "preact";

interface ListProps {
  readonly as?: "ul" | "ol";
  readonly class: string;
  /** The list's accessible name. */
  readonly label?: string;
  readonly children: ComponentChildren;
}

/**
 * A list without bullets, rendered only if it has items. It sets its role, because Safari otherwise does not announce
 * such a list.
 */
export const List = ({ as: Tag = "ul", label, children, ...more }: ListProps) =>
  toChildArray(children).length > 0 && (
    <Tag {...more} role="list" aria-label={label}>
      {children}
    </Tag>
  );
