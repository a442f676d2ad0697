/**
 * The source map that a compiler has appended to its output.
 *
 * @module
 */
import module, { type SourceMap } from "node:module"

const INLINE_MAP = /\n\/\/# sourceMappingURL=data:application\/json[^,]*;base64,(.*)\s*$/

/** The inline source map of some code, if it has one. */
export const inlineSourceMap = (code: string): SourceMap | undefined => {
  const [, encoded] = INLINE_MAP.exec(code) ?? []
  return encoded === undefined ? undefined : new module.SourceMap(JSON.parse(Buffer.from(encoded, "base64").toString()))
}

/** Removes the inline source map. */
export const withoutSourceMap = (code: string): string => code.replace(INLINE_MAP, "")
