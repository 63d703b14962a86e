/** An API object in a test. It is untyped, because tests use partial and invalid objects on purpose. */
// biome-ignore lint/suspicious/noExplicitAny: see above
export type Fixture = any;
