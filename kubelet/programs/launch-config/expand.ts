/**
 * Replaces `$(NAME)`; `$$` stands for a dollar sign. Unknown names stay as they are. Source:
 * third_party/forked/golang/expansion.
 */
export const expand = (text: string, find: (name: string) => string | undefined): string =>
  text.replace(/\$(?:\$|\(([^)]*)\))/g, (written, name?: string) =>
    name === undefined ? "$" : (find(name) ?? written),
  );
