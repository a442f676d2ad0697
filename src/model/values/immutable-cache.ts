/**
 * Immutable plain data without class instances. Its encoding, its interned ID and its validity are cached in private
 * fields on the object itself.
 *
 * @module
 */

/** A constructor that returns its argument, so a subclass adds its private fields to an existing object. */
export const ReturnOverride = function(value: object) {
  return value
} as unknown as new(value: object) => object

/** Only the class that declares a private field can access it, so the functions of this module are its members. */
class CachedFields extends ReturnOverride {
  #encoding = ""
  #interner = 0
  #id = 0
  #location = 0
  #validFor: object | undefined

  /** Whether an object is marked as immutable. */
  static readonly isImmutable = (value: object): boolean => #encoding in value

  /** Marks an equal copy of an immutable object as immutable too, with the original's encoding, ID and validity. */
  static readonly markImmutableCopy = (copy: object, original: object): void => {
    if (!(#encoding in original)) return
    const marked = new CachedFields(copy)
    marked.#encoding = original.#encoding
    marked.#interner = original.#interner
    marked.#id = original.#id
    marked.#validFor = original.#validFor
  }

  /** The canonical encoding of an object, cached if the object is immutable. */
  static readonly encodingOf = (value: object, encode: (value: object, isImmutable: boolean) => string): string =>
    #encoding in value ? value.#encoding ||= encode(value, true) : encode(value, false)

  /** The ID that an interner has cached on an object, or 0. Only the most recent interner's ID is cached. */
  static readonly cachedIdOf = (value: object, interner: number): number =>
    #encoding in value && value.#interner === interner ? value.#id : 0

  /** Caches an interner's ID on an object, if the object is immutable. */
  static readonly cacheId = (value: object, interner: number, id: number): void => {
    if (!(#encoding in value)) return
    value.#interner = interner
    value.#id = id
  }

  /** The ID of the location at which an immutable object's insertion orders were recorded last, or 0. */
  static readonly locationOf = (value: object): number => #encoding in value ? value.#location : 0

  /** Notes that an object's insertion orders are recorded at a location, if the object is immutable. */
  static readonly cacheLocation = (value: object, location: number): void => {
    if (#encoding in value) value.#location = location
  }

  /** The check that an immutable object has passed most recently, if any. */
  static readonly validFor = (value: object): object | undefined => #encoding in value ? value.#validFor : undefined

  /** Notes that an object has passed a check, if the object is immutable. */
  static readonly cacheValidity = (value: object, check: object): void => {
    if (#encoding in value) value.#validFor = check
  }
}

/** Marks an object as immutable. Call it before freezing the object. */
export const markImmutable = (value: object): void => void new CachedFields(value)

/** The accessors for the encoder and the interner. */
export const { isImmutable, markImmutableCopy, encodingOf, cachedIdOf, cacheId } = CachedFields
/** The accessors for insertion orders and for validation. */
export const { locationOf, cacheLocation, validFor, cacheValidity } = CachedFields
