/**
 * Immutable plain data without class instances. Its encoding and its interned ID are cached in private fields on the
 * object itself.
 *
 * @module
 */

/** Who extends this gives private fields to whatever object its constructor is given. */
const Given = function(value: object) {
  return value
} as unknown as new(value: object) => object

class Notes extends Given {
  #encoding = ""
  #interner = 0
  #name = 0

  static isOn(value: object): value is Notes {
    return #encoding in value
  }

  static encoding(value: Notes): string {
    return value.#encoding
  }

  static noteEncoding(value: Notes, encoding: string): void {
    value.#encoding = encoding
  }

  static nameIn(value: Notes, interner: number): number {
    return value.#interner === interner ? value.#name : 0
  }

  static noteName(value: Notes, interner: number, name: number): void {
    value.#interner = interner
    value.#name = name
  }
}

/** Marks an object as immutable. Call it before freezing the object. */
export const lasts = (value: object): void => void new Notes(value)

/** Whether an object is marked as immutable. */
export const isLasting = (value: object): boolean => Notes.isOn(value)

/** The canonical encoding of an object, cached if the object is immutable. */
export const encodingOf = (value: object, encode: (value: object) => string): string => {
  if (!Notes.isOn(value)) return encode(value)
  const known = Notes.encoding(value)
  if (known !== "") return known
  const encoded = encode(value)
  Notes.noteEncoding(value, encoded)
  return encoded
}

/** The ID that an interner has cached on an object, or 0. Only the most recent interner's ID is cached. */
export const nameOf = (value: object, interner: number): number => Notes.isOn(value) ? Notes.nameIn(value, interner) : 0

/** Caches an interner's ID on an object, if the object is immutable. */
export const noteName = (value: object, interner: number, name: number): void => {
  if (Notes.isOn(value)) Notes.noteName(value, interner, name)
}
