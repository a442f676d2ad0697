/**
 * Colours and weights of terminal text. They never carry information on their own.
 *
 * @module
 */

/**
 * Applies a colour or weight to text, or returns the text unchanged if colours are off.
 *
 * @category Reports
 */
export type Paint = (style: "bold" | "dim" | "green" | "red" | "yellow", text: string) => string

/**
 * A {@link Paint} that applies no styles.
 *
 * @function
 *
 * @example
 * ```ts
 * import { plain } from "touchstone/model-check"
 *
 * plain("bold", "holds") // => "holds"
 * ```
 *
 * @category Reports
 */
export const plain: Paint = (_, text) => text
