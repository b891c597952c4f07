// The operators of the language itself, which no module defines or redefines.

/** The number of arguments of each built-in operator that becomes an `apply` node in the syntax tree. */
export const builtinArity: ReadonlyMap<string, number> = new Map([
  ...["=", "/=", "<=>", "=>", "\\in", "\\notin", "\\cup", "\\cap", "\\", "\\subseteq", "~>", "-+->", "\\cdot"].map(
    (name) => [name, 2] as const,
  ),
  ...["~", "SUBSET", "UNION", "DOMAIN", "UNCHANGED", "ENABLED", "'", "[]", "<>"].map((name) => [name, 1] as const),
])
