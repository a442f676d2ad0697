/**
 * Immutable plain data without class instances. Its encoding, its interned ID and its validity are cached in private
 * fields on the object itself.
 *
 * @module
 */

/** A constructor that returns its argument, so a subclass adds its private fields to an existing object. */
const ReturnOverride = function(value: object) {
  return value
} as unknown as new(value: object) => object

class CachedFields extends ReturnOverride {
  #encoding = ""
  #interner = 0
  #id = 0
  #location = 0
  #validFor: object | undefined

  static isOn(value: object): value is CachedFields {
    return #encoding in value
  }

  static copy(from: CachedFields, to: CachedFields): void {
    to.#encoding = from.#encoding
    to.#interner = from.#interner
    to.#id = from.#id
    to.#validFor = from.#validFor
  }

  static encoding(value: CachedFields): string {
    return value.#encoding
  }

  static setEncoding(value: CachedFields, encoding: string): void {
    value.#encoding = encoding
  }

  static idIn(value: CachedFields, interner: number): number {
    return value.#interner === interner ? value.#id : 0
  }

  static setId(value: CachedFields, interner: number, id: number): void {
    value.#interner = interner
    value.#id = id
  }

  static location(value: CachedFields): number {
    return value.#location
  }

  static setLocation(value: CachedFields, location: number): void {
    value.#location = location
  }

  static validFor(value: CachedFields): object | undefined {
    return value.#validFor
  }

  static setValidFor(value: CachedFields, check: object): void {
    value.#validFor = check
  }
}

/** Marks an object as immutable. Call it before freezing the object. */
export const markImmutable = (value: object): void => void new CachedFields(value)

/** Marks an equal copy of an immutable object as immutable too, with the original's encoding, ID and validity. */
export const markImmutableCopy = (copy: object, original: object): void => {
  if (CachedFields.isOn(original)) CachedFields.copy(original, new CachedFields(copy))
}

/** Whether an object is marked as immutable. */
export const isImmutable = (value: object): boolean => CachedFields.isOn(value)

/** The canonical encoding of an object, cached if the object is immutable. */
export const encodingOf = (value: object, encode: (value: object, isImmutable: boolean) => string): string => {
  if (!CachedFields.isOn(value)) return encode(value, false)
  const known = CachedFields.encoding(value)
  if (known !== "") return known
  const encoded = encode(value, true)
  CachedFields.setEncoding(value, encoded)
  return encoded
}

/** The ID that an interner has cached on an object, or 0. Only the most recent interner's ID is cached. */
export const cachedIdOf = (value: object, interner: number): number =>
  CachedFields.isOn(value) ? CachedFields.idIn(value, interner) : 0

/** Caches an interner's ID on an object, if the object is immutable. */
export const cacheId = (value: object, interner: number, id: number): void => {
  if (CachedFields.isOn(value)) CachedFields.setId(value, interner, id)
}

/** The ID of the location at which an immutable object's insertion orders were recorded last, or 0. */
export const locationOf = (value: object): number => CachedFields.isOn(value) ? CachedFields.location(value) : 0

/** Notes that an object's insertion orders are recorded at a location, if the object is immutable. */
export const cacheLocation = (value: object, location: number): void => {
  if (CachedFields.isOn(value)) CachedFields.setLocation(value, location)
}

/** The check that an immutable object has passed most recently, if any. */
export const validFor = (value: object): object | undefined =>
  CachedFields.isOn(value) ? CachedFields.validFor(value) : undefined

/** Notes that an object has passed a check, if the object is immutable. */
export const cacheValidity = (value: object, check: object): void => {
  if (CachedFields.isOn(value)) CachedFields.setValidFor(value, check)
}
