/**
 * The colour theme of all HTML output: reports, history timelines and specification pages. Gold marks the current step,
 * teal success, and red an abort, loss or violation. Colour never carries information on its own.
 *
 * @module
 */

/** The CSS variables of the light and dark themes. */
const COLOURS = {
  light:
    "--ground: #fff; --stone: #eff3f4; --ink: #172126; --quiet: #4d5e66; --line: #c5d0d4; --lane: #6d8089; --now: #ffdc73; --link: #0a5a8a; --good: #0a6b60; --bad: #b02a12",
  dark:
    "--ground: #11171a; --stone: #1b2428; --ink: #e5ebed; --quiet: #a6b5bb; --line: #3a494f; --lane: #8fa1a9; --now: #665010; --link: #82c4ee; --good: #52c9b8; --bad: #ff8d75",
} as const

/** CSS that follows the reader's preferred colour scheme. */
export const THEME = `:root { ${COLOURS.light} }
@media (prefers-color-scheme: dark) { :root { ${COLOURS.dark} } }`

/**
 * Replaces CSS variables with literal colours for a standalone SVG, because many SVG renderers support neither
 * variables nor `prefers-color-scheme`.
 */
export const withColours = (css: string): string => {
  const [light, dark] = [COLOURS.light, COLOURS.dark].map((colours) =>
    css.replaceAll(/var\((--\w+)\)/g, (_, name: string) => colours.split(`${name}: `)[1]?.split(";")[0] ?? "")
  )
  return `${light}\n@media (prefers-color-scheme: dark) { ${dark} }`
}
