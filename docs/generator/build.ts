/**
 * Checks all suites, and writes the pages of the specifications; and the Markdown of which typedoc makes the rest of the site: the first page, and the
 * documents.
 *
 * `node docs/generator/build.ts commit/two-phase-commit …` writes the pages of these alone, to look at them while they are written. With `--quick` large
 * configurations are shown as what takes longer, and not checked.
 *
 * @module
 */
import { globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { isAsExpected, type Suite, suites } from "../../model-check/index.ts"
import { type DocumentedFile, readDocumented } from "./doc-comment.ts"
import { homePage } from "./home-page.ts"
import { movedDocument } from "./moved-document.ts"
import { sourcePage, sourcePageOf } from "./source-page.ts"
import { specificationIndex, specificationSearch } from "./specification-index.ts"
import { specificationPage } from "./specification-page.ts"
import { beside, typedocStyle } from "./style-and-script.ts"
import { type Checked, type Links, pageOf, type Subject, titleOf } from "./subject.ts"
import { checked } from "./suite-results.ts"

process.chdir(new URL("../..", import.meta.url).pathname)
const folder = "docs/generated"
// Typedoc copies whatever its documents lead to, so these are not where they will be.
const specifications = join(folder, "pages")
const isQuick = process.argv.includes("--quick")
const wanted = process.argv.slice(2).filter((argument) => !argument.startsWith("--"))

/** With `--quick`, nothing with more states is checked. */
const QUICK = 10_000

const isLeftOut = ({ expected, long = false }: Suite["configurations"][number]): boolean =>
  long || (isQuick && "distinct" in expected && (expected.distinct ?? Infinity) > QUICK)

/**
 * `tla/two-phase` of `spec/tla/two-phase.ts`: a file is named as the suite that it belongs to, in whatever folder it is. The parts
 * of a long protocol stand in a folder of its name: `consensus/multi-paxos` of `src/consensus/multi-paxos/leader.ts`.
 */
const nameOf = (path: string): string => path.slice(0, -".ts".length).split("/").slice(1, 3).join("/")

const checkedOf = async (suite: Suite): Promise<ReadonlyArray<Checked>> => {
  const all: Array<Checked> = []
  for (const configuration of suite.configurations.filter((configuration) => !isLeftOut(configuration))) {
    const { constants, expected, name } = configuration
    const model = configuration.model(constants)
    const report = await checked(suite, configuration)
    all.push({
      outcome: { suite: suite.name, configuration: name, constants, expected, model, report },
      model: configuration.model,
    })
  }
  return all
}

const files = globSync(["spec/*/*.ts", "src/*/**/*.ts"], { exclude: ["src/{model,history,system,runtime,oracle}/**"] })
  .toSorted().map(readDocumented)

/** The file of a suite, with what stands in a folder of its name. */
const suiteFile = (name: string): DocumentedFile => {
  const file = readDocumented(join("model-check/suites", `${name}.ts`))
  const all = [file, ...globSync(join("model-check/suites", name, "*.ts")).toSorted().map(readDocumented)]
  return {
    ...file,
    functions: all.flatMap(({ functions }) => functions),
    rows: all.flatMap(({ rows }) => rows),
    imported: all.flatMap(({ imported }) => imported),
  }
}

const suiteFiles = new Map(suites.map(({ name }) => [name, suiteFile(name)] as const))

/** The suite that a file belongs to: the one of its name, or the only one that uses it. */
const ownerOf = ({ exported, path }: DocumentedFile): string | undefined => {
  if (suiteFiles.has(nameOf(path))) return nameOf(path)
  const users = suites.map(({ name }) => name)
    .filter((name) => suiteFiles.get(name)?.imported.some((imported) => exported.includes(imported)))
  return users.length === 1 ? users[0] : undefined
}

const filesOf = Map.groupBy(files, ownerOf)

/** The suites that use a file, themselves or in one of their files. */
const usersOf = ({ exported }: DocumentedFile): ReadonlyArray<string> =>
  suites.map(({ name }) => name).filter((name) =>
    [suiteFiles.get(name), ...filesOf.get(name) ?? []]
      .some((file) => file?.imported.some((imported) => exported.includes(imported)))
  )

/** The suites in their order, then what belongs to none of them and has a title. */
const subjects: Array<Subject> = []
for (const suite of suites) {
  const isWanted = wanted.length === 0 || wanted.includes(suite.name)
  subjects.push({
    name: suite.name,
    files: filesOf.get(suite.name) ?? [],
    suite,
    suiteFile: suiteFiles.get(suite.name),
    checked: isWanted ? await checkedOf(suite) : [],
  })
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${subjects.length} of ${suites.length}: ${suite.name}`)
}
if (process.stderr.isTTY) process.stderr.write("\r\x1b[K")
subjects.push(
  ...(filesOf.get(undefined) ?? []).filter(({ title }) => title !== undefined).map((file) => ({
    name: nameOf(file.path),
    files: [file],
    suite: undefined,
    suiteFile: undefined,
    checked: [],
    users: usersOf(file),
  })),
)

for (const [title, { length }] of Map.groupBy(subjects, titleOf)) {
  if (length > 1) throw new Error(`${length} pages are called ${title}; give each a title of its own`)
}

const exported = ({ functions }: DocumentedFile) => functions.filter(({ exported }) => exported)
const links: Links = {
  titles: new Map(subjects.map((subject) => [subject.name, titleOf(subject)])),
  functions: new Map(
    subjects.flatMap(({ files, name }) =>
      files.flatMap(exported).map((described) => [described.name, pageOf({ name })] as const)
    ),
  ),
}

if (wanted.length === 0) rmSync(folder, { recursive: true, force: true })
mkdirSync(specifications, { recursive: true })
for (const subject of subjects.filter(({ name }) => wanted.length === 0 || wanted.includes(name))) {
  writeFileSync(join(specifications, `${pageOf(subject)}.html`), specificationPage(subject, links))
  if (subject.files.length > 0) {
    writeFileSync(join(specifications, `${sourcePageOf(subject)}.html`), sourcePage(subject, links))
  }
}
writeFileSync(join(specifications, "index.html"), specificationIndex(subjects))
writeFileSync(join(specifications, "search.js"), specificationSearch(subjects))
for (const [file, text] of Object.entries(beside())) writeFileSync(join(specifications, file), text)
if (wanted.length > 0) process.exit()
writeFileSync(join(folder, "home.md"), homePage(subjects))
writeFileSync(join(folder, "site.css"), typedocStyle())

/** The documents, and the sources, by their paths: each has its page. */
const documents = new Map([
  ["README.md", "manual.md"],
  ...globSync("docs/*.md").map((path) => [path, basename(path)] as const),
])
const places = new Map([
  ...subjects.flatMap((subject) =>
    subject.files.map(({ path }) => [path, `../specifications/${pageOf(subject)}.html`] as const)
  ),
  ...documents,
])
for (const [path, name] of documents) {
  const text = readFileSync(path, "utf8").replace(/^# Touchstone$/m, "---\ntitle: Manual\n---\n\n# Manual")
  writeFileSync(join(folder, name), movedDocument(text, path, folder, places))
}

// What takes hours to measure is shown where it has been measured.
const measured = globSync("measured/*.md").toSorted().map((path) => readFileSync(path, "utf8").replaceAll(/^#/gm, "##"))
writeFileSync(
  join(folder, "measured.md"),
  [
    "---\ntitle: What finds mistakes\n---\n\n# What finds mistakes",
    `\`npm run mutate\`, \`npm run mutate:engine\` and \`npm run fuzz-report\` measure it${
      measured.length === 0 ? "; none of them was run before this site was built" : ""
    }.`,
    ...measured,
  ].join("\n\n"),
)

const outcomes = subjects.flatMap(({ checked }) => checked.map(({ outcome }) => outcome))
const wrong = outcomes.filter((outcome) => !isAsExpected(outcome))
for (const { configuration, suite } of wrong) console.error(`not as expected: ${suite}/${configuration}`)
console.log(`${subjects.length} specifications, ${outcomes.length} configurations checked`)
process.exitCode = wrong.length === 0 ? 0 : 1
