interface OperatorReader<T> {
  /** Reads the next token if it is one of these operators. */
  acceptOperator(operators: readonly string[]): string | undefined;
  parseOperand(): T;
  createNode(operator: string, left: T, right: T): T;
}

/** Parses left-associative binary operators. `levels` lists them from the lowest precedence to the highest. */
export function parseBinaryOperators<T>(
  levels: readonly (readonly string[])[],
  reader: OperatorReader<T>,
  level = 0,
): T {
  if (level === levels.length) return reader.parseOperand();
  let left = parseBinaryOperators(levels, reader, level + 1);
  for (;;) {
    const operator = reader.acceptOperator(levels[level]);
    if (operator === undefined) return left;
    left = reader.createNode(operator, left, parseBinaryOperators(levels, reader, level + 1));
  }
}
