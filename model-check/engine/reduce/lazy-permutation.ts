/**
 * Enumerates permutations of names lazily. A name is mapped only when the function under test reads it, so permutations
 * that the function cannot tell apart are tried only once.
 *
 * @module
 */
import { assertInvariant } from "../assert-invariant.ts"
import { type Permutation, type SymmetricNames, UNASSIGNED } from "../state/symmetric-names.ts"
import { FEW_NAMES } from "../thresholds.ts"
import { Backtracking } from "./backtracking.ts"

/** A permutation that is built name by name while a function runs. Between runs, it backtracks to the next one. */
export class LazyPermutation {
  /** The partial permutation: the image of each name, or `UNASSIGNED`. */
  readonly images: Permutation
  /** The inverse permutation: for each name, the name that is mapped to it, or `UNASSIGNED`. */
  readonly preimages: Permutation
  /**
   * Divides the names into *classes* of interchangeable names, by mapping each name to the first of its class.
   * Permutations that differ only within classes are equivalent, so only one of them is tried. Set by {@link start}.
   */
  classes: Int32Array | undefined
  /** Set once a choice has many options. It is then worth finding the interchangeable names (see {@link classes}). */
  isWide = false

  readonly #group: SymmetricNames["group"]
  readonly #backtracking = new Backtracking()
  readonly #options: Int32Array
  /** Records each choice as a pair (name, image), indexed by backtracking depth. The next run replays these pairs. */
  readonly #chosen: Int32Array

  constructor({ group }: SymmetricNames) {
    this.#group = group
    this.images = new Int32Array(group.length)
    this.preimages = new Int32Array(group.length)
    this.#options = new Int32Array(group.length)
    this.#chosen = new Int32Array(2 * group.length)
  }

  /**
   * Starts a new enumeration, with no name mapped yet. The caller must not change `classes` until the next start,
   * because the options of each choice depend on it.
   */
  start(classes?: Int32Array): void {
    assertInvariant(
      classes === undefined || classes.every((first, name) => this.#group[first] === this.#group[name]),
      "a class lies within one group of names",
    )
    this.classes = classes
    this.isWide = false
    this.#backtracking.start()
    this.#clear()
  }

  /** Backtracks, and empties the permutation for the next run. Returns false if all runs have been enumerated. */
  next(): boolean {
    this.#clear()
    return this.#backtracking.next()
  }

  /** Counts the choices so far in this run. Each choice maps one name. */
  get depth(): number {
    return this.#backtracking.depth
  }

  /** This run starts with the same choices as the previous run, up to this depth. It is −1 in the first run. */
  get shared(): number {
    return this.#backtracking.shared
  }

  /** Replays the choices that this run shares with the previous one, up to a depth. */
  replayTo(depth: number): void {
    for (let at = this.depth; at < depth; at++) this.#assign(this.#chosen[2 * at], this.#chosen[2 * at + 1])
    this.#backtracking.skipTo(depth)
  }

  /**
   * Chooses a preimage for each name that has none yet. If several candidates are interchangeable, only one is tried.
   */
  choosePreimages(names: ReadonlyArray<number>): void {
    const { classes, images, preimages } = this
    const options = this.#options
    for (let index = 0; index < names.length; index++) {
      const name = names[index]
      if (preimages[name] !== UNASSIGNED) continue
      let count = 0
      const group = this.#group[name]
      for (let other = group[0], end = other + group.length; other < end; other++) {
        if (images[other] !== UNASSIGNED) continue
        // Add `other` as an option only if it is not interchangeable with an earlier option.
        let at = classes === undefined ? count : 0
        while (at < count && classes?.[options[at]] !== classes?.[other]) at++
        if (at === count) options[count++] = other
      }
      if (count > FEW_NAMES) this.isWide = true
      this.#choose(options[this.#backtracking.index(count)], name)
    }
  }

  /** Chooses an image for each name that has none yet. Successive runs try every image that is still unused. */
  chooseImages(names: ReadonlyArray<number>): void {
    for (let at = 0; at < names.length; at++) {
      const name = names[at]
      if (this.images[name] === UNASSIGNED) this.#chooseImage(name, UNASSIGNED, 0)
    }
  }

  /**
   * Chooses images for the names in a value that was read. Interchangeable names get their images only in ascending
   * order, because all other orders are equivalent.
   */
  chooseImagesOfRead(names: ReadonlyArray<number>): void {
    const { classes, images } = this
    let count = 0
    for (let at = 0; at < names.length; at++) if (images[names[at]] === UNASSIGNED) count++
    if (count > FEW_NAMES) this.isWide = true
    if (count === 0) return
    if (classes === undefined || count === 1) return this.chooseImages(names)
    for (let at = 0; at < names.length; at++) {
      const first = classes[names[at]]
      let left = 0
      for (let later = at; later < names.length; later++) if (this.#isOpen(names[later], first)) left++
      // Map the names of one class consecutively. Each choice leaves enough higher images for the rest of the
      // class, and a name of another class could take one of those if it were mapped in between.
      for (let later = at, last = UNASSIGNED; left > 0; later++) {
        if (this.#isOpen(names[later], first)) last = this.#chooseImage(names[later], last, --left)
      }
    }
  }

  /**
   * Maps all remaining names to the unused images, in ascending order. Within each symmetry group, it calls `onPair`
   * for neighbours among these names: for a, b and c, with (a, b) and (b, c).
   */
  complete(onPair: (one: number, other: number) => void): void {
    const { images, preimages } = this
    let before = UNASSIGNED
    let image = 0
    // A single pass keeps each name within its symmetry group. Each group is a contiguous range of names, and has as
    // many unused images as unassigned names.
    for (let name = 0; name < images.length; name++) {
      if (images[name] !== UNASSIGNED) continue
      while (preimages[image] !== UNASSIGNED) image++
      this.#assign(name, image)
      if (before !== UNASSIGNED && this.#group[before] === this.#group[name]) onPair(before, name)
      before = name
    }
  }

  /** Whether `name` is still unmapped, and is interchangeable with `first`. */
  #isOpen(name: number, first: number | undefined): boolean {
    return this.images[name] === UNASSIGNED && this.classes?.[name] === first
  }

  /**
   * Maps `name` to an unused image, and returns that image. Interchangeable names take ascending images. So the image
   * must exceed `last`, the previous name's image, and leave enough higher ones for the `left` names still to come.
   */
  #chooseImage(name: number, last: number, left: number): number {
    const options = this.#options
    let count = 0
    const group = this.#group[name]
    const end = group[0] + group.length
    for (let other = Math.max(last + 1, group[0]); other < end; other++) {
      if (this.preimages[other] === UNASSIGNED) options[count++] = other
    }
    const image = options[this.#backtracking.index(count - left)]
    this.#choose(name, image)
    return image
  }

  /** Maps `name` to `image`, and records the choice so that the next run can replay it. */
  #choose(name: number, image: number): void {
    const at = this.depth - 1
    this.#chosen[2 * at] = name
    this.#chosen[2 * at + 1] = image
    this.#assign(name, image)
  }

  #assign(name: number, image: number): void {
    this.images[name] = image
    this.preimages[image] = name
  }

  #clear(): void {
    for (let name = 0; name < this.images.length; name++) this.images[name] = this.preimages[name] = UNASSIGNED
  }
}
