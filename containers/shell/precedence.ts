interface OperatorReader<T> {
  /** Reads the next token if it is one of these operators. */
  take(operators: readonly string[]): string | undefined;
  operand(): T;
  join(operator: string, left: T, right: T): T;
}

/** Parses left-associative binary operators. `levels` lists them from the lowest precedence to the highest. */
export function parseBinaryOperators<T>(
  levels: readonly (readonly string[])[],
  reader: OperatorReader<T>,
  level = 0,
): T {
  if (level === levels.length) return reader.operand();
  let left = parseBinaryOperators(levels, reader, level + 1);
  for (let operator = reader.take(levels[level]); operator !== undefined; operator = reader.take(levels[level]))
    left = reader.join(operator, left, parseBinaryOperators(levels, reader, level + 1));
  return left;
}
