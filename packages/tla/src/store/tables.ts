// Large tables of numbers.

/** Freeing a table makes all typed arrays a little slower, so smaller tables are left to the garbage collector. */
const freedBytesMin = 2 ** 26

/**
 * Frees the memory of a large table that is no longer used, before its successor needs twice as much. Node.js 20 cannot do that, and memory that
 * threads have shared cannot be freed.
 */
export const free = ({ buffer }: Int32Array): void => {
  if (buffer.byteLength >= freedBytesMin) (buffer as { readonly transfer?: (length: number) => unknown }).transfer?.(0)
}

/** The least power of two above this number. The system provides the memory for the end of a table only when it is used. */
export const lengthAbove = (length: number): number => 2 ** (32 - Math.clz32(length))
