/**
 * What TypeScript says of a wrong name or value in an action, in one line and at that name.
 *
 * Behind a guard, `s.on && { of: true }`, TypeScript compares types as a whole, and marks the whole expression. What is wrong stands in the
 * type that it expects, as a sentence; see `Returned` in `src/model/returned.ts`.
 *
 * @module
 */

/** A message of `tsc --pretty false`, with the lines below it that explain it. */
const MESSAGE = /^(.+)\((\d+),(\d+)\): error (TS\d+): (.*(?:\n .*)*)/gm

/** A sentence: the fault, the name that there is not, or else what has a wrong value or lacks something, and what may have been meant. */
const SENTENCE =
  /"(?<fault>there is no (?<missing>[^";]+)|(?<path>[^" ]+) (?:lacks|cannot be(?! this")) [^";]+)(?:; did you mean (?<meant>[^"]+)\?)?"/g

/** Where a name stands behind a place in a text: first of all as a key. */
const find = (name: string, text: string, from: number): number => {
  const word = String.raw`(?<![\w$.])${name.replaceAll(/\W/g, String.raw`\$&`)}(?![\w$])`
  const places = [`${word}(?=["']?\\s*:)`, word].map((pattern) => text.slice(from).search(new RegExp(pattern)))
  return from + (places.find((place) => place >= 0) ?? 0)
}

/**
 * The messages of a compiler, where those about what an action returns say in one line what is wrong, and where.
 *
 * @param said - what the compiler has written.
 * @param read - gives the text of a file that it names.
 */
export const atTheName = (said: string, read: (file: string) => string): string =>
  said.replaceAll(MESSAGE, (message, file: string, line: string, column: string, code: string, words: string) => {
    const sentences = Map.groupBy(
      Array.from(words.matchAll(SENTENCE), ({ groups = {} }) => groups),
      ({ fault }) => fault,
    )
    if (sentences.size === 0) return message
    const text = read(file)
    const before = text.split("\n").slice(0, Number(line) - 1).map((line) => `${line}\n`).join("")
    return Array.from(sentences, ([fault, said]) => {
      const { missing, path = "" } = said[0] ?? {}
      const place = find(missing ?? path.slice(path.lastIndexOf(".") + 1), text, before.length + Number(column) - 1)
      const lines = text.slice(0, place).split("\n")
      const meant = [...new Set(said.flatMap((sentence) => sentence["meant"] ?? []))]
      return `${file}(${lines.length},${(lines.at(-1) ?? "").length + 1}): error ${code}: ${fault}${
        meant.length === 0 ? "" : `; did you mean ${meant.join(" or ")}?`
      }`
    }).join("\n")
  })
