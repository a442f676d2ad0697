/**
 * The declarations of the API reference, as plain data.
 *
 * @module
 */

/** A declaration with its doc comment. In the Markdown, `](api:12)` links to the declaration whose `id` is 12. */
export interface ApiMember {
  readonly id: number
  readonly name: string
  readonly signature: string
  /** The names in the signature, each with its declaration's `id`; or `null`, if it is local or from a library. */
  readonly names: ReadonlyMap<string, number | null>
  readonly markdown: string
}

/** An exported name, or an unexported one that a signature mentions. */
export interface ApiExport extends ApiMember {
  readonly kind: "function" | "constant" | "class" | "interface" | "type" | "namespace"
  readonly category: string | undefined
  readonly members: ReadonlyArray<ApiMember & { readonly category: string | undefined }>
}
