import { type ComponentChildren, toChildArray } from "preact";

interface ListProps {
  readonly as?: "ul" | "ol";
  readonly class: string;
  /** The list's accessible name. */
  readonly label?: string;
  readonly children: ComponentChildren;
}

/**
 * Renders a list without bullets, or nothing if it is empty. The explicit `role` is needed because Safari does not
 * announce a list without bullets to screen readers.
 */
export const List = ({ as: Tag = "ul", label, children, ...more }: ListProps) =>
  toChildArray(children).length > 0 && (
    <Tag {...more} role="list" aria-label={label}>
      {children}
    </Tag>
  );
