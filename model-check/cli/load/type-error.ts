/**
 * Condenses TypeScript's errors about a wrong name or value in an action into one line, located at that name.
 *
 * After a guard, as in `s.on && { of: true }`, TypeScript compares whole types and marks the whole expression. The
 * expected type contains a sentence that describes the mistake; see `Returned` in `src/model/actions/returned.ts`.
 *
 * @module
 */

/** A message of `tsc --pretty false`, with the lines below it that explain it. */
const MESSAGE = /^(.+)\((\d+),(\d+)\): error (TS\d+): (.*(?:\n .*)*)/gm

/** Matches the sentence in an expected type, capturing the unknown name or the invalid path, and any suggestion. */
const SENTENCE =
  /"(?<fault>there is no (?<missing>[^";]+)|(?<path>[^" ]+) (?:lacks|cannot be(?! this")) [^";]+)(?:; did you mean (?<meant>[^"]+)\?)?"/g

/** The next offset of a name in a text, preferring its use as an object key. */
const find = (name: string, text: string, from: number): number => {
  const word = String.raw`(?<![\w$.])${RegExp.escape(name)}(?![\w$])`
  const places = [`${word}(?=["']?\\s*:)`, word].map((pattern) => text.slice(from).search(new RegExp(pattern)))
  return from + (places.find((place) => place >= 0) ?? 0)
}

/**
 * Rewrites compiler errors about an action's return value as one line at the offending name.
 *
 * @param diagnostics - the compiler's output.
 * @param read - returns the contents of a file named in the output.
 */
export const condenseTypeErrors = (diagnostics: string, read: (file: string) => string): string =>
  diagnostics.replaceAll(
    MESSAGE,
    (message, file: string, line: string, column: string, code: string, words: string) => {
      const sentences = Map.groupBy(
        Array.from(words.matchAll(SENTENCE), ({ groups = {} }) => groups),
        ({ fault }) => fault,
      )
      if (sentences.size === 0) return message
      const text = read(file)
      const before = text.split("\n").slice(0, Number(line) - 1).map((line) => `${line}\n`).join("")
      return Array.from(sentences, ([fault, diagnostics]) => {
        const { missing, path = "" } = diagnostics[0] ?? {}
        const place = find(missing ?? path.slice(path.lastIndexOf(".") + 1), text, before.length + Number(column) - 1)
        const lines = text.slice(0, place).split("\n")
        const meant = [...new Set(diagnostics.flatMap((sentence) => sentence["meant"] ?? []))]
        return `${file}(${lines.length},${(lines.at(-1) ?? "").length + 1}): error ${code}: ${fault}${
          meant.length === 0 ? "" : `; did you mean ${meant.join(" or ")}?`
        }`
      }).join("\n")
    },
  )
