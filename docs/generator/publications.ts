/**
 * The addresses of the papers, books, manuals and public specifications that the suites follow.
 *
 * @module
 */
import { literal } from "./markdown.ts"

const doi = (name: string): string => `https://doi.org/${name}`
const tlaExample = (folder: string): string =>
  `https://github.com/tlaplus/Examples/tree/master/specifications/${folder}`
const staterightExample = (file: string): string =>
  `https://github.com/stateright/stateright/blob/master/examples/${file}`

/** By the words with which a suite's `source` cites a work: its DOI, or its author's or publisher's address. */
export const PUBLICATIONS: { readonly [citation: string]: string } = {
  // Atomic commitment
  "Notes on Data Base Operating Systems (1978)": doi("10.1007/3-540-08755-9_9"),
  "Bernstein, Hadzilacos and Goodman (1987)": "https://www.microsoft.com/en-us/research/people/philbe/book/",
  "Transaction Management in the R* Distributed Database Management System (1986)": doi("10.1145/7239.7266"),
  "Nonblocking Commit Protocols (1981)": doi("10.1145/582318.582339"),
  "Consensus on Transaction Commit (2006)": doi("10.1145/1132863.1132867"),
  // Consensus and replication
  "Paxos made simple (2001)": "https://lamport.azurewebsites.net/pubs/paxos-simple.pdf",
  "Flexible Paxos (2016)": "https://arxiv.org/abs/1608.06696",
  "Paxos made moderately complex (2015)": doi("10.1145/2673577"),
  "The Paxos algorithm, or how to win a Turing Award (2019)":
    "https://lamport.azurewebsites.net/tla/paxos-algorithm.html",
  "In Search of an Understandable Consensus Algorithm (2014)": "https://raft.github.io/raft.pdf",
  "Consensus: Bridging Theory and Practice (2014)": "https://github.com/ongardie/dissertation",
  "Raft does not guarantee liveness in the face of network faults (2020)":
    "https://decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission/",
  "Viewstamped Replication Revisited (2012)": "http://pmg.csail.mit.edu/papers/vr-revisited.pdf",
  "Recovering Shared Objects Without Stable Storage (2017)": doi("10.4230/LIPIcs.DISC.2017.36"),
  "Sharing memory robustly in message-passing systems (1995)": doi("10.1145/200836.200869"),
  "Lynch and Shvartsman (1997)": doi("10.1109/FTCS.1997.614100"),
  "A principle for resilient sharing of distributed resources (1976)": "https://dl.acm.org/doi/10.5555/800253.807732",
  "Chain replication for supporting high throughput and availability (2004)":
    "https://www.cs.cornell.edu/home/rvr/papers/OSDI04.pdf",
  "Object storage on CRAQ (2009)": "https://www.usenix.org/legacy/event/usenix09/tech/full_papers/terrace/terrace.pdf",
  "Unreliable failure detectors for reliable distributed systems (1996)": doi("10.1145/226643.226647"),
  "PacificA: Replication in Log-Based Distributed Storage Systems (2008)":
    "https://www.microsoft.com/en-us/research/publication/pacifica-replication-in-log-based-distributed-storage-systems/",
  "Kubernetes documentation on Jobs": "https://kubernetes.io/docs/concepts/workloads/controllers/job/",
  // Locks
  "On Optimistic Methods for Concurrency Control (1981)": doi("10.1145/319566.319567"),
  "An optimal algorithm for mutual exclusion in computer networks (1981)": doi("10.1145/358527.358537"),
  "A √N algorithm for mutual exclusion in decentralized systems (1985)": doi("10.1145/214438.214445"),
  "Leases (1989)": doi("10.1145/74850.74870"),
  "ZooKeeper: wait-free coordination for internet-scale systems (2010)":
    "https://www.usenix.org/legacy/event/atc10/tech/full_papers/Hunt.pdf",
  "The Chubby lock service (2006)": "https://research.google.com/archive/chubby-osdi06.pdf",
  "Transaction Processing: Concepts and Techniques (1993)":
    "https://www.elsevier.com/books/transaction-processing/gray/978-1-55860-190-1",
  "Cooperating sequential processes (1965)": "https://www.cs.utexas.edu/~EWD/transcriptions/EWD01xx/EWD123.html",
  "Concurrent control with “readers” and “writers” (1971)": doi("10.1145/362759.362813"),
  "Myths about the mutual exclusion problem (1981)": doi("10.1016/0020-0190(81)90106-X"),
  "The Drinking Philosophers Problem (1984)": doi("10.1145/1780.1804"),
  "How to do distributed locking (2016)": "https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html",
  "Is Redlock safe? (2016)": "https://antirez.com/news/101",
  "Distributed Locks with Redis": "https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/",
  "Redis documentation of the command SET": "https://redis.io/docs/latest/commands/set/",
  "documentation of PostgreSQL": "https://www.postgresql.org/docs/current/explicit-locking.html",
  PgBouncer: "https://www.pgbouncer.org/features.html",
  "leaderelection of client-go": "https://pkg.go.dev/k8s.io/client-go/tools/leaderelection",
  // Load balancing
  "Upstream: smooth weighted round-robin balancing (nginx, 2012)":
    "https://github.com/nginx/nginx/commit/52327e0627f49dbda1e8db695e63a4b0af4448b1",
  "Fast Weighted Round Robin (HAProxy, 2009)": "https://github.com/haproxy/haproxy/blob/master/src/lb_fwrr.c",
  "upstream module of nginx": "https://nginx.org/en/docs/http/ngx_http_upstream_module.html",
  "least_conn of nginx": "https://nginx.org/en/docs/http/ngx_http_upstream_module.html",
  "Balanced allocations (1999)": doi("10.1137/S0097539795288490"),
  "How useful is old information? (2000)": doi("10.1109/71.824633"),
  "Consistent hashing with bounded loads (2016)": "https://arxiv.org/abs/1608.01350",
  "Maglev: A fast and reliable software network load balancer (2016)":
    "https://www.usenix.org/conference/nsdi16/technical-sessions/presentation/eisenbud",
  "Using name-based mappings to increase hit rates (1998)": doi("10.1109/90.663936"),
  "A fast, minimal memory, consistent hash algorithm (2014)": "https://arxiv.org/abs/1406.2294",
  "documentation of Envoy: health checking":
    "https://www.envoyproxy.io/docs/envoy/latest/intro/arch_overview/upstream/health_checking",
  // Services
  "Site Reliability Engineering (2016), chapter 20": "https://sre.google/sre-book/load-balancing-datacenter/",
  "Site Reliability Engineering (2016), chapter 21": "https://sre.google/sre-book/handling-overload/",
  "Site Reliability Engineering (2016), chapter 22": "https://sre.google/sre-book/addressing-cascading-failures/",
  "The Idempotency-Key HTTP Header Field":
    "https://datatracker.ietf.org/doc/draft-ietf-httpapi-idempotency-key-header/",
  "Life beyond Distributed Transactions (2007)": "https://www.cidrdb.org/cidr2007/papers/cidr07p15.pdf",
  "Idempotence Is Not a Medical Condition (2012)": doi("10.1145/2181796.2187821"),
  "Microservices Patterns (2018)": "https://www.manning.com/books/microservices-patterns",
  "Sagas (1987)": doi("10.1145/38713.38742"),
  "Release It! (2nd edition, 2018)": "https://pragprog.com/titles/mnee2/release-it-second-edition/",
  "Coroutines and Tasks": "https://docs.python.org/3/library/asyncio-task.html",
  // Public specifications
  "Specifying Systems (2002)": "https://lamport.azurewebsites.net/tla/book.html",
  "Detecting termination of distributed computations by external agents (1989)": doi("10.1109/ICDCS.1989.37933"),
  "2PCwithBTM (2017)": tlaExample("transaction_commit"),
  "ACP_SB, ACP_NB and ACP_NB_WRONG": tlaExample("acp"),
  SimpleAllocator: tlaExample("allocator"),
  Prisoners: tlaExample("Prisoners"),
  "Barrier and Barriers": tlaExample("barriers"),
  "DistributedReplicatedLog and MCDistributedReplicatedLog": tlaExample("FiniteMonotonic"),
  COL862: "https://github.com/codenet/col862",
  "Vanlightly/raft-tlaplus": "https://github.com/Vanlightly/raft-tlaplus/tree/main/specifications/standard-raft",
  VR_INC_RESEND: "https://github.com/Vanlightly/vsr-tlaplus",
  ...Object.fromEntries(
    ["increment.rs", "increment_lock.rs", "paxos.rs", "linearizable-register.rs"]
      .map((file) => [file, staterightExample(file)]),
  ),
}

/** A suite's `source` as Markdown, with a link to each work. */
export const sourceMarkdown = (source: string): string => {
  const citation = Object.keys(PUBLICATIONS).find((citation) => source.includes(citation))
  return citation === undefined
    ? literal(source)
    : source.split(citation).map(sourceMarkdown).join(`[${literal(citation)}](${PUBLICATIONS[citation]})`)
}

/** The sentence that credits a suite's `source`, as Markdown, or "" if it has none. */
export const basedOn = (source: string): string => source && `Based on ${sourceMarkdown(source)}.`
