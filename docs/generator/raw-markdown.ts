/**
 * Finds descriptions that a page shows as plain text although they are Markdown.
 *
 * @module
 */

/** A problem for each text outside code that has a backtick, or the link of a doc comment. */
export const rawMarkdown = (files: ReadonlyMap<string, string>): ReadonlyArray<string> =>
  [...files].filter(([path]) => path.endsWith(".html")).flatMap(([path, html]) =>
    html.split(/<(?:pre|script)\b[^]*?<\/(?:pre|script)>|<code>[^]*?<\/code>|<[^>]*>/)
      .filter((text) => /`|\{@link /.test(text))
      .map((text) => `${path} shows raw Markdown; render it, or close its backticks: ${text.trim()}`)
  )
