/**
 * Gives each memoised call a key, made of its kind, name and arguments. To find the permuted version of a call, permute
 * the names in its key and look up the result.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import type { Memory } from "../memory.ts"
import type { Permutation, SymmetricNames } from "../state/symmetric-names.ts"
import { Images } from "./images.ts"

/** The size of a {@link Part} beyond its text, in bytes. */
const PART = 200

/**
 * One component of a call's key: the call's name, or one of its arguments. It caches its own encoding, and its
 * encodings under permutations. Many calls share one part.
 */
interface Part {
  readonly value: unknown
  readonly listKey: string
  readonly encoded: string
  readonly images: Images<string>
}

/** The keys of the memoised calls of one model. */
export class CallKeys {
  readonly #names: SymmetricNames
  readonly #memory: Memory
  /**
   * Caches the parts by `listKey`, and then by value. The `listKey` decides whether a list of names in the value counts
   * as a set (see `symmetric-names.ts`).
   */
  readonly #parts = new Map<string, Map<unknown, Part>>()

  constructor(names: SymmetricNames, memory: Memory) {
    this.#names = names
    this.#memory = memory
  }

  /** The symmetric names that occur in a call's name or arguments, once for each of these that has them. */
  namesIn(call: MemoizedCall): ReadonlyArray<number> {
    const { name, parameters } = call.callee
    const parts = Object.keys(parameters).map((parameter) => this.#argument(name, parameter, parameters[parameter]))
    return [this.#name(call), ...parts].flatMap(({ images }) => images.names)
  }

  /**
   * The key of a call, or of its image under a permutation.
   *
   * @throws OrderMatters
   */
  of(call: MemoizedCall, permutation?: Permutation): string {
    const { callee: { kind, name, parameters }, part = "" } = call
    // Encodings are prefix-free, so they can be concatenated.
    let key = `${kind} ${encode(kind === "action" ? "" : name.slice(0, name.length - part.length))}`
    key += this.#encoded(this.#name(call), permutation)
    for (const parameter of Object.keys(parameters).toSorted()) {
      key += encode(parameter) + this.#encoded(this.#argument(name, parameter, parameters[parameter]), permutation)
    }
    return key
  }

  /**
   * Returns the portion of a call's name to which permutations apply. For an action, that is the whole name. For a
   * property, it excludes the property's own name, because each property must be symmetric by itself.
   */
  #name({ callee: { kind, name }, part = "" }: MemoizedCall): Part {
    return this.#part(kind === "action" ? name : part, "")
  }

  #argument(owner: string, parameter: string, value: unknown): Part {
    return this.#part(value, this.#names.keyOfParameter(owner, parameter))
  }

  #part(value: unknown, listKey: string): Part {
    const parts = this.#parts.get(listKey) ?? new Map<unknown, Part>()
    const known = parts.get(value)
    if (known !== undefined) return known
    this.#names.noteOrder(value, listKey)
    const part = { value, listKey, encoded: encode(value), images: new Images<string>(this.#names.occurringIn(value)) }
    this.#memory.entry(parts, PART + 2 * part.encoded.length)
    this.#parts.set(listKey, parts.set(value, part))
    return part
  }

  #encoded({ encoded, images, listKey, value }: Part, permutation: Permutation | undefined): string {
    if (permutation === undefined || images.names.length === 0) return encoded
    const known = images.get(permutation)
    if (known !== undefined) return known
    this.#memory.take(2 * encoded.length)
    return images.set(permutation, encode(this.#names.permuted(value, permutation, listKey)), this.#memory)
  }
}
