/**
 * The subject of a specification page: a protocol or a problem, with its files, its suite and its results.
 *
 * @module
 */
import type { Report } from "../../model-check/engine/report.ts"
import type { Outcome, Suite } from "../../model-check/index.ts"
import type { ConstantsOf } from "../../model-check/suite-definition/constant.ts"
import type { Configuration } from "../../model-check/suite-definition/suite.ts"
import { tracked } from "../../model-check/suite-definition/used-constants.ts"
import type { AnyModel } from "../../src/index.ts"
import type { ProofConditions, ProofSummary } from "../../src/system/proof/summary.ts"
import type { Role } from "./algorithm/roles.ts"
import type { DocumentedFile } from "./doc-comment.ts"

/** The outcome of a configuration, and the function that makes its model. */
export interface Checked {
  readonly outcome: Outcome
  readonly model: Suite["configurations"][number]["model"]
}

/** A protocol or a problem: its files, and its suite. At least one of them exists. */
export interface Subject {
  /** The name of the suite, or of the file. */
  readonly name: string
  readonly files: ReadonlyArray<DocumentedFile>
  readonly suite: Suite | undefined
  /** The file of the suite: its functions say how the variants are broken. */
  readonly suiteFile: DocumentedFile | undefined
  readonly checked: ReadonlyArray<Checked>
  /** The search or replay that has reached its page's normal case. */
  readonly normalCase?: { readonly model: AnyModel; readonly report: Report }
  /** The roles of its algorithm. One that it borrows names the suite whose page shows it. */
  readonly roles?: ReadonlyArray<Role & { readonly definedBy: string | undefined }>
  /** The summaries of its proofs for any size. */
  readonly proofs?: ReadonlyArray<NamedSummary> | undefined
  /** The names of the suites that use it, if it belongs to none. */
  readonly users?: ReadonlyArray<string>
}

/** A proof's name, statements and conditions. */
export interface NamedSummary extends Pick<ProofSummary, "statements"> {
  readonly name: string
  readonly conditions: Omit<ProofConditions, "tracked">
}

/** The file of a subject's page, without its extension. */
export const pageOf = ({ name }: Pick<Subject, "name">): string => name.replaceAll("/", "-")

/** The path of a subject's page in the site. */
export const pathOf = (subject: Pick<Subject, "name">): string => `specifications/${pageOf(subject)}.html`

/** The path of a core protocol's Markdown page in the repository. */
export const markdownPathOf = (name: string): string => `docs/protocols/${name.split("/")[1]}.md`

/** The claims that a subject's proofs establish, each with its proof. Of two with one name, it is that of the later proof. */
export const provedOf = ({ proofs = [] }: Pick<Subject, "proofs">) => {
  const claims = proofs.flatMap(({ name: proof, statements }) =>
    statements.filter(({ kind }) => kind !== "lemma").map((claim) => ({ ...claim, proof }))
  )
  return [...new Map(claims.map((claim) => [claim.name, claim])).values()]
}

const models = new WeakMap<Configuration, { readonly model: AnyModel; readonly used: ConstantsOf }>()

const built = (configuration: Configuration) =>
  models.getOrInsertComputed(configuration, () => {
    const { constants, used } = tracked(configuration.constants)
    return { model: configuration.model(constants), used: used() }
  })

/** The model of a configuration with its own constants, built once. */
export const modelOf = (configuration: Configuration): AnyModel => built(configuration).model

/** The constants that a configuration uses. */
export const constantsOf = (configuration: Configuration): ConstantsOf => built(configuration).used

/** A configuration of a suite, with its report. */
export const checkedWith = (suite: Suite, configuration: Configuration, report: Report): Checked => {
  const { expected, model, name } = configuration
  const constants = constantsOf(configuration)
  return {
    outcome: { suite: suite.name, configuration: name, constants, expected, model: modelOf(configuration), report },
    model,
  }
}

/** Title suffixes for third-party suites, which may share a name with one of our protocols. */
const ORIGINS: { readonly [folder: string]: string } = {
  stateright: "Stateright",
  tla: "TLA+",
  tutorials: "from tutorials",
}

/** Whether a subject is a port of a public specification, which the site lists under "Advanced". */
export const isPorted = ({ name }: Pick<Subject, "name">): boolean => /^(tla|stateright)\//.test(name)

/** `redis-lock` as words. */
export const inWords = (name: string): string => name.charAt(0).toUpperCase() + name.slice(1).replaceAll("-", " ")

/** The unique title of a subject: that of its protocol, plus its origin if it is third-party. */
export const titleOf = ({ files, name }: Pick<Subject, "files" | "name">): string => {
  const [folder = "", own = name] = name.split("/")
  const named = ["src", "spec"].flatMap((folder) => files.filter(({ path }) => path === `${folder}/${name}.ts`))
  const title = [...named, ...files].find(({ title }) => title !== undefined)?.title ?? inWords(own)
  return Object.hasOwn(ORIGINS, folder) ? `${title} (${ORIGINS[folder]})` : title
}

/** The link targets: page titles by subject name, and the page of each exported function. */
export interface Links {
  readonly titles: ReadonlyMap<string, string>
  readonly functions: ReadonlyMap<string, string>
  /** The URL of each exported name in the API reference. */
  readonly api: ReadonlyMap<string, string>
  /** The files whose doc comments have tables of properties. */
  readonly specifications: ReadonlyArray<DocumentedFile>
}

/**
 * Resolves links to pages in Markdown: `[Paxos Commit](commit/paxos-commit)`, and doc comments' links to functions.
 *
 * @param urlOf - the address of a subject's page, with a story's fragment. By default, it is that on the site.
 * @throws if a link has no target page.
 */
export const linked = (
  markdown: string,
  { api, functions, titles }: Links,
  urlOf = (name: string, story: string): string => `${pageOf({ name })}.html${story}`,
): string =>
  markdown
    .replaceAll(
      // The compiler prints a link with a space after its first word: `touchstone /balance!roundRobin`.
      /\{@link\s+(?:[\w/ ]+!)?([\w.]+)\s*(?:\|\s*([^}]+))?\}/g,
      (_, name: string, text: string | undefined) => {
        const page = functions.get(name)
        const shown = text?.trim() ?? `\`${name}\``
        const url = page === undefined ? api.get(name)?.replace(/^/, "../") : `${page}.html`
        return url === undefined ? shown : `[${shown}](${url})`
      },
    )
    .replaceAll(/\]\(([a-z]+\/[a-z-]+)(#[a-z\d-]+)?\)/g, (_, name: string, story = "") => {
      if (!titles.has(name)) throw new Error(`a page links to ${name}, which has no page`)
      return `](${urlOf(name, story)})`
    })
