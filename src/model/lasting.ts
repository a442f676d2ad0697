/**
 * Immutable plain data without class instances. Its encoding, its interned ID and its validity are cached in private
 * fields on the object itself.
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
  #validFor: object | undefined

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

  static validFor(value: Notes): object | undefined {
    return value.#validFor
  }

  static noteValid(value: Notes, check: object): void {
    value.#validFor = check
  }
}

/** Marks an object as immutable. Call it before freezing the object. */
export const lasts = (value: object): void => void new Notes(value)

/** Whether an object is marked as immutable. */
export const isLasting = (value: object): boolean => Notes.isOn(value)

/** The canonical encoding of an object, cached if the object is immutable. */
export const encodingOf = (value: object, encode: (value: object, isLasting: boolean) => string): string => {
  if (!Notes.isOn(value)) return encode(value, false)
  const known = Notes.encoding(value)
  if (known !== "") return known
  const encoded = encode(value, true)
  Notes.noteEncoding(value, encoded)
  return encoded
}

/** The ID that an interner has cached on an object, or 0. Only the most recent interner's ID is cached. */
export const nameOf = (value: object, interner: number): number => Notes.isOn(value) ? Notes.nameIn(value, interner) : 0

/** Caches an interner's ID on an object, if the object is immutable. */
export const noteName = (value: object, interner: number, name: number): void => {
  if (Notes.isOn(value)) Notes.noteName(value, interner, name)
}

/** The check that an immutable object has passed most recently, if any. */
export const validFor = (value: object): object | undefined => Notes.isOn(value) ? Notes.validFor(value) : undefined

/** Notes that an object has passed a check, if the object is immutable. */
export const noteValid = (value: object, check: object): void => {
  if (Notes.isOn(value)) Notes.noteValid(value, check)
}
