/**
 * Immutable plain data without class instances. Its encoding, its interned ID and its validity are cached in private
 * fields on the object itself.
 *
 * @module
 */

/** A constructor that returns its argument, so a subclass adds its private fields to an existing object. */
const Given = function(value: object) {
  return value
} as unknown as new(value: object) => object

class Notes extends Given {
  #encoding = ""
  #interner = 0
  #name = 0
  #location = 0
  #validFor: object | undefined

  static isOn(value: object): value is Notes {
    return #encoding in value
  }

  static copy(from: Notes, to: Notes): void {
    to.#encoding = from.#encoding
    to.#interner = from.#interner
    to.#name = from.#name
    to.#validFor = from.#validFor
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

  static location(value: Notes): number {
    return value.#location
  }

  static noteLocation(value: Notes, location: number): void {
    value.#location = location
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

/** Marks an equal copy of an immutable object as immutable too, with the original's encoding, ID and validity. */
export const lastsLike = (copy: object, original: object): void => {
  if (Notes.isOn(original)) Notes.copy(original, new Notes(copy))
}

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

/** The ID of the location at which an immutable object's insertion orders were recorded last, or 0. */
export const locationOf = (value: object): number => Notes.isOn(value) ? Notes.location(value) : 0

/** Notes that an object's insertion orders are recorded at a location, if the object is immutable. */
export const noteLocation = (value: object, location: number): void => {
  if (Notes.isOn(value)) Notes.noteLocation(value, location)
}

/** The check that an immutable object has passed most recently, if any. */
export const validFor = (value: object): object | undefined => Notes.isOn(value) ? Notes.validFor(value) : undefined

/** Notes that an object has passed a check, if the object is immutable. */
export const noteValid = (value: object, check: object): void => {
  if (Notes.isOn(value)) Notes.noteValid(value, check)
}
