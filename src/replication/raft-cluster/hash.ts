/**
 * A string hash that is the same on every server and in the model checker.
 *
 * @module
 */

/** FNV-1a with MurmurHash3's finalizer, so that texts that differ in one digit give unrelated unsigned integers. */
export const hash = (text: string): number => {
  let bits = 0x811c9dc5
  for (let at = 0; at < text.length; at++) bits = Math.imul(bits ^ text.charCodeAt(at), 0x01000193)
  bits = Math.imul(bits ^ bits >>> 16, 0x85ebca6b)
  bits = Math.imul(bits ^ bits >>> 13, 0xc2b2ae35)
  return (bits ^ bits >>> 16) >>> 0
}
