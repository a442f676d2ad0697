/**
 * The index of the specifications: first the troubles that readers have, each with the stories of how it comes to them; then every protocol, with what
 * is surprising about it.
 *
 * @module
 */
import { isAsExpected } from "../../model-check/index.ts"
import { escaped } from "../../model-check/report/markup.ts"
import type { Group } from "../../model-check/suite-definition/protocol-page.ts"
import { PROBLEMS } from "./problems.ts"
import { sitePage } from "./site-page.ts"
import { pageOf, type Subject, titleOf } from "./subject.ts"

/** What belongs to no suite: problems that several protocols solve, and parts that they have in common. */
type Shared = "problems" | "parts"

const GROUPS: { readonly [group in Group | Shared]: string } = {
  commit: "Commit: all or nothing",
  consensus: "Consensus: agree on one value",
  replication: "Replicated data",
  service: "Microservices",
  lock: "Locks and leases",
  balance: "Load balancers",
  tutorials: "As tutorials teach it",
  specifications: "Public specifications: TLA+ and Stateright",
  problems: "What must hold, whatever the protocol",
  parts: "Parts that several protocols have",
}

/**
 * The troubles, in the order in which readers have them: those of readers who run more than one server first. Each has one wording, whatever protocol tells of
 * it, and other words by which people look for it. What is not here comes last.
 */
export const TROUBLES: { readonly [trouble: string]: string } = {
  "There are two leaders: split brain": "primary primaries master masters partition network failover",
  "Acknowledged writes are lost": "data loss missing durability failover replication lag",
  "A read shows old data": "stale read inconsistent eventual consistency linearizable replica",
  "Everybody waits: deadlock, blocking": "hang hangs stuck freeze unavailable",
  "Two clients hold the lock": "mutex lease expired mutual exclusion race",
  "Half of a transaction has happened": "atomic inconsistent distributed transaction",
  "Updates are lost": "lost update overwritten race condition concurrent",
  "Something happens twice, such as a payment":
    "duplicate double charge charged paid billed customer order idempotency exactly once retry",
  "A process was paused, and does harm when it wakes up": "garbage collection gc pause zombie sleep fencing",
  "A server is taken for dead, and is not": "false positive timeout heartbeat failure detector health check",
  "Somebody is never served: starvation": "unfair starve fairness",
  "One server gets all the requests": "hot spot hotspot imbalance uneven overload",
  "A server gets no requests any more": "idle imbalance uneven",
  "Requests go to servers that are down": "errors 502 503 health check",
  "Requests are refused although servers are up": "errors 502 503 unavailable",
  "A server leaves, and caches are empty": "cache miss rehash resharding",
  "Everybody comes at the same moment": "thundering herd stampede retry storm",
}

/** The group of a subject: that of its page, or of its folder. */
const groupOf = ({ files, name, suite }: Subject): Group | Shared => {
  if (suite === undefined) return files.some(({ path }) => path.startsWith("src/")) ? "parts" : "problems"
  const [folder = ""] = name.split("/")
  return suite.page?.group ?? (Object.hasOwn(GROUPS, folder) ? folder as Group : "specifications")
}

/** More than any page tells. */
const MANY_STORIES = 100

/** Where a trouble stands in the index. */
const placeIn = (trouble: string): number => {
  const troubles = Object.keys(TROUBLES)
  return troubles.includes(trouble) ? troubles.indexOf(trouble) : troubles.length
}

/**
 * The stories by the troubles that lead to them. First the protocols that are known for it: it is the first trouble of their first story. Tutorials and
 * public specifications come last.
 */
const troublesOf = (subjects: ReadonlyArray<Subject>) => {
  const told = subjects.flatMap((subject) => {
    const stories = Object.values(subject.suite?.page?.configurations ?? {}).flatMap(({ story }) => story ?? [])
    const behind = ["tutorials", "specifications"].includes(groupOf(subject)) ? MANY_STORIES : 0
    return stories.flatMap((story, index) =>
      (story.troubles ?? []).map((trouble, at) => ({ trouble, subject, story, place: behind + index + at }))
    )
  }).toSorted((one, other) => one.place - other.place)
  // Of each protocol the first story is enough: the others stand on the same page.
  return [...Map.groupBy(told, ({ trouble }) => trouble)]
    .map(([trouble, all]) => [trouble, [...Map.groupBy(all, ({ subject }) => subject).values()]] as const)
    .toSorted(([one], [other]) => placeIn(one) - placeIn(other))
}

/** One line for each: what is surprising about it, or else what it is. */
const lineOf = ({ files, name, suite }: Subject): string =>
  suite?.page?.surprise ?? PROBLEMS[name] ??
    (suite === undefined
      ? files[0]?.prose.split(/(?<=[.:])\s/)[0]?.replaceAll(/[*`]/g, "").replace(/:$/, ".") ?? ""
      : `${suite.description}.`)

/** The index, as HTML. */
export const specificationIndex = (subjects: ReadonlyArray<Subject>): string => {
  const outcomes = subjects.flatMap(({ checked }) => checked.map(({ outcome }) => outcome))
  const good = outcomes.filter((outcome) => isAsExpected(outcome)).length
  const groups = Map.groupBy(subjects, groupOf)
  const shown = Object.entries(GROUPS).filter(([group]) => groups.has(group as Group | Shared))
  return sitePage({
    title: "Specifications",
    description: "Find a protocol by its name, or by the trouble that you have.",
    body: `<main id="main">
<h1>Which trouble do you have?</h1>
<p class="lead">Here are ${subjects.length} protocols and specifications, with the stories of how they break.</p>
<p>${shown.map(([group, title]) => `<a href="#${group}">${title.split(/[:,]/)[0]}</a>`).join(" · ")}</p>
<p hidden><label for="find">Search by trouble or by name</label><br><input id="find" type="search" autocomplete="off"> <output></output></p>
<section aria-label="By trouble">
<ul class="troubles">
${
      troublesOf(subjects).map(([trouble, stories]) =>
        `<li data-words="${
          escaped([TROUBLES[trouble], ...stories.flat().map(({ story }) => story.title)].join(" "))
        }"><b>${escaped(trouble)}</b> ${
          stories.flatMap(([first]) => first ?? []).map(({ story, subject }) =>
            `<a href="${pageOf(subject)}.html#${story.id}" title="${escaped(story.title)}">${
              escaped(titleOf(subject))
            }</a>`
          ).join(", ")
        }</li>`
      ).join("\n")
    }
</ul>
</section>
${
      shown.map(([group, title]) =>
        `<section>
<h2 id="${group}">${title}</h2>
<ul class="list">
${
          (groups.get(group as Group | Shared) ?? []).map((subject) =>
            `<li><a href="${pageOf(subject)}.html">${escaped(titleOf(subject))}</a> <span>${
              escaped(lineOf(subject))
            }</span></li>`
          ).join("\n")
        }
</ul>
</section>`
      ).join("\n")
    }
</main>
<footer>${
      good === outcomes.length
        ? `All ${good} configurations came out as expected when this site was built.`
        : `<b class="wrong">Of ${outcomes.length} configurations, only ${good} came out as expected when this site was built.</b>`
    }</footer>`,
  })
}

/**
 * What the search of the guides and of the reference finds first, as a script that needs no server: pages and stories, each with the words by which it is
 * found, what it is called, and where it is.
 */
export const specificationSearch = (subjects: ReadonlyArray<Subject>): string => {
  const found = subjects.flatMap((subject) => {
    const [title, address] = [titleOf(subject), `${pageOf(subject)}.html`]
    const stories = Object.values(subject.suite?.page?.configurations ?? {}).flatMap(({ story }) => story ?? [])
    return [
      [`${title} ${subject.name} ${lineOf(subject)}`, title, address],
      ...stories.map((story) => [
        [title, story.title, story.why, ...(story.troubles ?? []).flatMap((trouble) => [trouble, TROUBLES[trouble]])]
          .join(" "),
        `${story.title} (${title})`,
        `${address}#${story.id}`,
      ]),
    ]
  })
  return `globalThis.specificationPages = ${JSON.stringify(found)}\n`
}
