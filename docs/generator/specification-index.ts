/**
 * The index of the specifications: every protocol with the evidence for it, and the failure scenarios by symptom.
 *
 * @module
 */
import { escaped } from "../../model-check/report/text/markup.ts"
import { FAILURE_KINDS, type FailureKind, kindOf } from "../../model-check/suite-definition/failure-kind.ts"
import type { Group } from "../../model-check/suite-definition/protocol-page.ts"
import { COMPARISON } from "./balancer-comparison.ts"
import type { SearchEntry } from "./browser/search.ts"
import { ADVANCED } from "./entry-points.ts"
import { evidenceLines } from "./evidence.ts"
import { kindBadge } from "./kind-label.ts"
import { advancedSection, inline, textOf } from "./markup.ts"
import type { NavigationLink } from "./navigation.ts"
import { PROBLEMS } from "./problems.ts"
import type { Page } from "./site-page.ts"
import { isPorted, pageOf, pathOf, type Subject, titleOf } from "./subject.ts"
import { SYMPTOMS } from "./symptoms.ts"

const PATH = "specifications/index.html"

/** Files without a suite are problems that several protocols solve, or parts that they share. */
const GROUPS: { readonly [group in Group | "problems" | "parts"]: string } = {
  commit: "Atomic commit",
  consensus: "Consensus",
  replication: "Replication",
  service: "Microservice patterns",
  lock: "Locks and leases",
  balance: "Load balancing",
  tutorials: "Flawed tutorial code",
  specifications: "TLA+ and Stateright examples",
  problems: "Shared specifications",
  parts: "Shared components",
}

/** Further searches that mean a whole group. */
const GROUP_KEYWORDS: { readonly [group: string]: ReadonlyArray<string> } = {
  lock: ["locks"],
  service: ["service patterns", "microservices"],
}

const groupOf = ({ files, name, suite }: Subject): keyof typeof GROUPS => {
  if (isPorted({ name })) return "specifications"
  if (suite === undefined) return files.some(({ path }) => path.startsWith("src/")) ? "parts" : "problems"
  const [folder = ""] = name.split("/")
  return suite.page?.group ?? (Object.hasOwn(GROUPS, folder) ? folder as Group : "specifications")
}

/** A family of protocols, or another group of the index. */
export interface SubjectGroup {
  readonly id: string
  readonly title: string
  readonly members: ReadonlyArray<Subject>
}

/** The groups of these subjects, in the order of the index. */
export const grouped = (subjects: ReadonlyArray<Subject>): ReadonlyArray<SubjectGroup> =>
  Object.entries(GROUPS)
    .map(([id, title]) => ({ id, title, members: subjects.filter((subject) => groupOf(subject) === id) }))
    .filter(({ members }) => members.length > 0)

const isAdvanced = ({ members }: SubjectGroup): boolean => members.every(isPorted)

/** The specifications' parts of the sidebar. */
export const specificationLinks = (
  subjects: ReadonlyArray<Subject>,
): { readonly main: ReadonlyArray<NavigationLink>; readonly advanced: ReadonlyArray<NavigationLink> } => {
  const linkOf = ({ id, members, title }: SubjectGroup): NavigationLink => ({
    title,
    path: `${PATH}#${id}`,
    children: members.map((subject) => ({ title: titleOf(subject), path: pathOf(subject) })),
  })
  const groups = grouped(subjects)
  return {
    main: [
      { title: "Specifications", path: PATH, children: groups.filter((group) => !isAdvanced(group)).map(linkOf) },
      { title: "Load balancer comparison", path: COMPARISON },
      { title: "Interactive explorer", path: "explore.html" },
    ],
    advanced: groups.filter(isAdvanced).map(linkOf),
  }
}

/** More stories than any page has. */
const MANY_STORIES = 100

/**
 * The stories of each symptom. Protocols known for it come first: it is the first symptom of their first story.
 * Tutorials and public specifications come last.
 */
const symptomsOf = (subjects: ReadonlyArray<Subject>) => {
  const ranked = subjects.flatMap((subject) => {
    const page = subject.suite?.page
    const behind = ["tutorials", "specifications"].includes(groupOf(subject)) ? MANY_STORIES : 0
    return Object.entries(page?.configurations ?? {})
      .flatMap(([name, { story }]) => story === undefined || story.reaches ? [] : [{ story, kind: kindOf(page, name) }])
      .flatMap(({ kind, story }, index) =>
        (story.troubles ?? []).map((symptom, at) => ({ symptom, subject, story, kind, place: behind + index + at }))
      )
  }).toSorted((one, other) => one.place - other.place)
  return Object.entries(SYMPTOMS).map(([heading, keywords]) => ({
    id: heading.toLowerCase().replaceAll(/[^a-z]+/g, "-"),
    heading,
    keywords,
    stories: ranked.filter((story) => story.symptom === heading),
  })).filter(({ stories }) => stories.length > 0)
}

const symptomMarkup = ({ heading, id, stories }: ReturnType<typeof symptomsOf>[number]): string => {
  const lines = (Object.keys(FAILURE_KINDS) as Array<FailureKind>).flatMap((kind) => {
    // One story per protocol is enough: the others are on the same page.
    const links = [...Map.groupBy(stories.filter((story) => story.kind === kind), ({ subject }) => subject)]
      .map(([subject, [first]]) =>
        `<a href="${pageOf(subject)}.html#${first.story.id}">${escaped(titleOf(subject))}</a>`
      )
    return links.length === 0 ? [] : [`<p>${kindBadge(kind)} ${links.join(", ")}</p>`]
  })
  return `<section><h3 id="${id}">${escaped(heading)}</h3>${lines.join("")}</section>`
}

const lineOf = ({ files, name, suite }: Subject): string => {
  const written = suite?.page?.purpose ?? PROBLEMS[name] ?? suite?.description.concat(".")
  if (written !== undefined) return textOf(inline(written))
  const [paragraph = ""] = files[0]?.prose.replaceAll(/\{@link (?:[\w/]+!)?(\w+)[^}]*\}/g, "$1").split("\n\n") ?? []
  return textOf(inline(paragraph)).split(/(?<=\.)\s/)[0]
}

/** The index. */
export const specificationIndex = (subjects: ReadonlyArray<Subject>): Page => {
  const [all, symptoms] = [grouped(subjects), symptomsOf(subjects)]
  const groups = all.filter((group) => !isAdvanced(group))
  const item = (subject: Subject): string =>
    `<li><a href="${pageOf(subject)}.html">${escaped(titleOf(subject))}</a> <span>${escaped(lineOf(subject))}<small>${
      inline(evidenceLines(subject, `${pageOf(subject)}.html`).join(" "))
    }</small></span></li>`
  const section = (heading: string) => ({ id, members, title }: SubjectGroup): string =>
    `<${heading} id="${id}">${title}</${heading}>\n<ul class="list">\n${members.map(item).join("\n")}\n</ul>`
  return {
    path: PATH,
    title: "Specifications",
    description: "Find a protocol by its name, or a failure scenario by its symptom.",
    body: `<h1>Specifications</h1>
<p class="lead">${
  subjects.filter(({ suite }) => suite !== undefined).length
} protocols and specifications, each with its guarantees, the evidence for them, and the ways in which it fails.</p>
<p>${
  [...groups, { id: "symptoms", title: "Failures by symptom" }, { id: "advanced", title: ADVANCED }].map((
    { id, title },
  ) => `<a href="#${id}">${title}</a>`).join(" · ")
}</p>
${groups.map(section("h2")).join("\n")}
<h2 id="symptoms">Failures by symptom</h2>
${
  Object.entries(FAILURE_KINDS).map(([kind, { about }]) => `<p>${kindBadge(kind as FailureKind)} ${about}</p>`)
    .join("\n")
}
<div class="symptoms after">${symptoms.map(symptomMarkup).join("\n")}</div>
${
  advancedSection(
    "Ports of public specifications, which test the checker against published state counts.",
    all.filter(isAdvanced).map(section("h3")).join("\n"),
  )
}`,
    search: [
      ...groups.map(({ id, members, title }): SearchEntry => ({
        kind: "specification",
        title,
        context: "Specifications",
        url: `${PATH}#${id}`,
        keywords: GROUP_KEYWORDS[id] ?? [],
        text: members.map(titleOf).join(", "),
      })),
      ...symptoms.map(({ heading, id, keywords, stories }): SearchEntry => ({
        kind: "symptom",
        title: heading,
        context: "Failures by symptom",
        url: `${PATH}#${id}`,
        keywords,
        text: [...new Set(stories.map(({ subject }) => titleOf(subject)))].join(", "),
      })),
    ],
  }
}
