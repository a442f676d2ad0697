/**
 * Quotes the arguments of shell commands.
 *
 * @module
 */

/** Quotes a word if necessary: for a POSIX shell, or for `cmd.exe`, which has no single quotes. */
export const shellWord = (word: string, platform: NodeJS.Platform = process.platform): string => {
  if (platform !== "win32") return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
  if (/^[\w+=:./\\-]+$/.test(word)) return word
  // Backslashes are escapes only before a quote.
  return `"${word.replaceAll(/\\+(?="|$)/g, "$&$&").replaceAll("\"", "\"\"")}"`
}
