/** The parts of Jest's types that mockube needs, because Jest is not installed here. */
declare module "@jest/globals" {
  type Hook = (run: () => Promise<void>, timeoutMs?: number) => void;
  export const beforeAll: Hook;
  export const afterAll: Hook;
  export const beforeEach: Hook;
  export const afterEach: Hook;
}
