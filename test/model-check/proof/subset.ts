/**
 * Examples of each row of the subset table in the guide, by the type of their value. They are templates for
 * `random-code.ts`. Those under `handlers` select an element, which a statement cannot do.
 *
 * @module
 */

/** Templates by type. `$int` and the like stand for smaller expressions; `X` and `Y` for new variables. */
export type Templates = {
  readonly [type in "int" | "bool" | "name" | "list" | "record" | "update" | "command"]?: ReadonlyArray<string>
}

const block = (statements: string): string => `(() => { ${statements} })()`

const RELATIONS = ["<", "<=", ">", ">=", "===", "!=="]

/** The examples by row. */
export const SUBSET: { readonly [row: string]: Templates & { readonly handlers?: Templates } } = {
  syntax: {
    int: [
      ...[
        "($bool ? $int : $int)",
        "($int || $int)",
        "($int && $int)",
        "({ ...s, n: $int }).n",
        "({ n: $int, ...s }).n",
      ],
      ...[
        "[$int, $int][1]",
        "(({ q = 5, n }) => q - n)({ ...s })",
        "(($bool ? null : { f: () => $int })?.f() ?? $int)",
      ],
      block("switch (s.e) { case 'x': return $int; default: return $int }"),
      block("const { n: X, q = 2, ...Y } = s; return X + q + (Y.n ?? 1)"),
    ],
    bool: [
      ...["!$int", "!$bool", "($bool && $bool)", "($bool || $bool)", "($bool === $bool)", "Boolean($int)", "!s.o"],
      ...["(s.o != null)", "($int === '1')", "(typeof $int === 'number')", "(typeof s.o === 'string')"],
    ],
    name: ["($bool ? $name : $name)", "(s.o || $name)"],
  },
  "local variables": {
    int: [
      block("let X = $int; if ($bool) X = $int; X -= $int; return X++ + --X"),
      block("const X = [1, 2]; X[Math.abs(s.n % 3)] = $int; return X[0] + X.at(-1)"),
      block("let X = $int; X ||= 3; X &&= X + 1; return X"),
      block("const X = { ...s }; X.n += $int; return X.n - s.n"),
      block("const X = { n: 1, has(Y) { return this.n < Y } }; if (X.has($int)) X.n = 5; return X.n"),
      block("const X = { n: 1, find: (n) => ({ n }) }; const Y = X.find($int); X.n++; return X.n + Y.n"),
      "all.map(() => { let X = 9; X = $int; return () => X }).map((Y) => Y())[0]",
    ],
    bool: ["Object.keys(s.g).some((X) => typeof X++ === 'number' && X > $int)"],
    list: [
      block("let X = $name; const Y = all.filter((y) => y !== X); X = $name; return Y"),
      block("let X = self; X = $name; const Y = all.filter((y) => y < X); X = $name; return [...Y, X]"),
      block("const X = [...$list]; if (!X.includes(from)) X.push(from, ...$list); X.sort(); return X"),
      block("const X = new Set($list); X.add($name); X.delete($name); return [...X]"),
    ],
    record: [block("const X = { ...$record }; X[$name] = $int; delete X[$name]; return X")],
    handlers: {
      list: [
        block("const X = [...s.xs]; X.shift(); return X"),
        block("const X = [...s.xs]; X.unshift($name); X.pop(); return X"),
      ],
    },
  },
  loops: {
    int: [
      block("let X = 0, Y = $int; while (X < 3) { X++; if (Y > X) break; Y += 2 } return X + Y"),
      block("let X = 0; for (let i = 0; i < 2; i++) X += $int; return X"),
      block("let X = 0; for (const Y of [$int, $int]) { if (Y > 2) break; X += Y } return X"),
    ],
    bool: [
      block("for (const X of $list) if (X < $name) return true; return false"),
      block("for (const X of all) for (const Y of s.xs) if (X < Y) return false; return true"),
      block("let X = true; for (const Y of $list) X = X && Y !== $name; return X"),
      block("let X = 0; for (const Y of all) if (s.xs.includes(Y)) X++; return X > all.length / 2"),
    ],
    list: [
      block("const X = [$name]; for (const Y of $list) { if (Y === $name) continue; X.push(Y) } return X"),
      block("const X = []; for (const { w } of s.es) for (const Y of all) if (Y < w) X.push(Y); return X"),
    ],
    handlers: {
      int: [
        block("let X = m.a; while (s.es.some(({ a }) => a === X)) X++; return X"),
        // The loop ends only if the code gets to it.
        block("let X = m.a; if (X <= s.n) while (X !== s.n) X++; return X"),
      ],
      name: [
        block("for (const X of s.xs) if (X !== $name) return X; return self"),
        block("let X = self; for (const Y of all) if (Y > $name) { X = Y; break } return X"),
      ],
    },
  },
  state: {
    update: [
      ...["n: $int", "b: $bool", "e: $bool ? 'z' : s.e", "o: $bool ? null : $name", "xs: $list", "r: $record"],
      ...[
        "g: { ...s.g, [$int]: $list }",
        "es: [...s.es, { a: $int, w: $name }]",
        "...$bool && { opt: (s.opt ?? 0) + 1 }",
      ],
    ],
  },
  messages: {
    command: [
      "send($name, { _tag: 'M', a: $int, c: $bool, w: $name })",
      "broadcast($list, { _tag: 'M', a: $int, c: true, w: self })",
      "...$list.map((X) => send(from, { _tag: 'M', a: 1, c: X === $name, w: X }))",
      "send($name, { _tag: 'N', r: $record, xs: $list })",
      "all.map((X) => send(X, { _tag: 'N', r: { [X]: $int }, xs: s.xs.filter((Y) => Y !== X) }))",
    ],
  },
  timers: {
    command: [
      ...["setTimer('t')", "cancelTimer('t')", "$list.map(() => cancelTimer('t'))"],
      ...["setTimer(`wake:${$name}`)", "[all.map((X) => setTimer(`wake:${X}`)), cancelTimer(`wake:${$name}`)].flat()"],
      "setTimer('t', backOff('a node', { min: 1, max: 9 })(Math.abs(s.n) + 1))",
      "setTimer('t', Array(3).fill(1).reverse().length)",
      "($bool ? [setTimer('t'), cancelTimer('t')] : [])",
      "setTimer('t', `${self}`.length + Math.round(Math.abs(s.n) * 1.5))",
      block("const X = Math.min(2 ** Math.abs(s.n), 9); return setTimer('t', X)"),
    ],
  },
  numbers: {
    int: [
      ...["($int + $int)", "($int - $int)", "(- $int)", "($int * 2)", "(-3 * $int)", "($int % 2)", "($int % 3)"],
      ...["Math.max($int, $int)", "Math.min($int, $int, 1)", "Math.floor(s.n / 2)", "Math.ceil(m.a / 3)"],
      ...[
        "(Math.ceil($int / k) * k)",
        "($int % k)",
        "Math.abs($int)",
        "(($int + 1) % all.length)",
        "Math.trunc(s.n / 2 - 1)",
      ],
      // A remainder by 0 is NaN.
      ...["(s.n * m.a)", "($int * $int)", "(s.n % -3)", "(m.a % s.n || 9)", "($int % $int || 9)"],
    ],
    bool: [
      ...RELATIONS.map((is) => `($int ${is} $int)`),
      ...["($int < Infinity)", "(-Infinity >= $int)", "range(s.n, m.a).some((X) => X % 3 === 0)"],
      ...["($int > m.a / 2)", "(s.n / 3 === $int)", "(s.n / 2 >= $int)", "(1 < $int / k)", "(-2 >= m.a / all.length)"],
      ...["(s.n % m.a $is $int)", "(s.n % 0 $is 0)"],
    ],
  },
  names: { bool: [...RELATIONS.map((is) => `($name ${is} $name)`), "(s.o === $name)", "($name === '')"] },
  strings: {
    int: [
      "({ [`k:${$name}`]: $int, [`n-${s.n}`]: 7 }[$bool ? `k:${$name}` : `n-${m.a}`] ?? 9)",
      "(Object.fromEntries(s.xs.map((X) => [`k:${X}`, s.r[X] ?? 7]))[m.c ? `k:${$name}` : $name] ?? 9)",
      "({ [`${$name}: ${$name}`]: $int, [`k:${$name}${$name}`]: 7 }[$bool ? `${$name}: ${$name}` : `k:${from}${self}`] ?? 9)",
      "(Object.fromEntries(range(0, s.n).map((X) => [`n-${X}`, X + 1]))[`n-${m.a}`] ?? 9)",
    ],
    bool: [
      "Object.keys(Object.fromEntries([from, ...s.xs].map((X) => [`k:${X}`, 1]))).includes(`k:${$name}`)",
      ...["(`k:${$name}` === `k:${$name}`)", "(`k-${s.n}!` === `k-${m.a}!`)", "(`${$name} ${s.e}` === `${$name} x`)"],
      ...["(`k:${$name}` === $name)", "(`${s.n}.` === s.n)", "(typeof `#${s.n}` === 'string' && !!`#${s.n}`)"],
      "$list.map((X) => $bool ? `a:${X}` : `b:${X}`).includes(`a:${$name}`)",
      "(new Set([...$list.map((X) => `k:${X}`), $name]).size > 2)",
      ...["", "1", ": ", "p1."].map((text) => `(\`\${$name}${text}\${$name}\` === \`\${$name}${text}\${$name}\`)`),
      ...["(`${$name}:${$name}` === $name)", "(`${$name}:${$name}` === 'p:')", "(`${$name}:${self}` === `k:${from}`)"],
      "$list.map((X) => `(${X}, ${$name})`).includes(`(${$name}, ${from})`)",
    ],
  },
  lists: {
    int: [
      ...["[$int, $int].reduce((a, b) => a - b, 0)", "['z', ...all].indexOf($name)", "[$name, $name].indexOf($name)"],
      ...["([$int, $int].find((n) => n) ?? 9)", "([$int, $int][$int] ?? 9)", "[$int, $int].findLastIndex((n) => n)"],
    ],
    bool: [
      ...["$list.includes($name)", "$list.some((X) => X < $name || $bool)", "$list.every((X) => $list.includes(X))"],
      ...["$list.some((X) => $list.every((Y) => X <= Y))", "all.some((X, i) => X === $name && i < $int)"],
      ...["(all[$int] === $name)", "[$int, 0].some(Boolean)", "$list.map((X) => X === $name).includes(true)"],
      ...[
        "Array.isArray($list)",
        "isUniqueBy([...s.es, m], ({ a }) => a)",
        "isUniqueBy([...s.xs, $name], (X) => X)",
        "new Set($list).has($name)",
        ...["> 0", "=== 0", "<= 0", "< 0", "=== -1", ">= 1"].map((test) => `([$name, ...s.xs].indexOf($name) ${test})`),
        "([$name, $name, ...$list.filter((X) => X !== $name)].indexOf($name) > 0)",
        "(Map.groupBy(s.es, ({ w }) => w).get($name)?.some(({ a }) => a > 0) ?? m.c)",
      ],
    ],
    name: [
      "(all[$int] ?? $name)",
      "[$name, $name].at(-1)",
      "(all.at($int) ?? $name)",
      "all[0]",
      "[...all, $name][0]",
      "(all.slice(1)[0] ?? $name)",
      "[$name, ...s.xs][0]",
      "[$name, ...s.xs].map((X) => X < self ? X : from)[0]",
      "(({ xs: [X] }) => X)({ xs: [$name, ...s.xs] })",
    ],
    list: [
      ...["[$name, ...s.xs].slice(1)", "[$name, $name, ...s.xs, $name].slice(1).slice(1)"],
      ...["$list.filter((X) => X !== $name)", "$list.filter((X) => $list.includes(X) === $bool)", "[...$list, $name]"],
      ...["[...$list, ...$list].toSorted()", "$list.concat($list)", "($bool ? $list : $list)", "all.slice(1)"],
      ...["$list.map((X) => X < $name ? X : $name)", "all.slice(0, all.indexOf($name))", "[$list, $name].flat()"],
      ...[
        "[...$list].sort()",
        "Array.from(new Set([...$list, $name]))",
        "$list.flatMap((X) => X < $name ? [X, self] : $list)",
      ],
    ],
  },
  logs: {
    int: [
      ...["s.es.length", "(s.es[$int + s.n]?.a ?? 9)", "([...s.es, m].at(m.a)?.a ?? 9)", "(m.a % s.es.length || 9)"],
      ...["s.es.toSpliced(s.n % 2, 1).length", "([1, 2, $int].toSpliced(s.n % 3, m.a % 2)[1] ?? 9)"],
    ],
    bool: ["s.es.some(({ a }, X) => a > X)", "(s.xs.length >= k)", "isSameValue(s.es[m.a], { a: $int, w: $name })"],
    update: [
      "es: [...s.es.slice(0, Math.abs(m.a)), { a: s.es.length, w: from }]",
      "es: s.es.slice(k).map(({ w }, a) => ({ a, w }))",
      "es: s.es.slice(0, Math.abs(m.a)).concat(s.es.slice(k))",
      "es: [...s.es, { a: 9, w: from }].toSpliced(s.n % 2, m.a % 3)",
    ],
    command: ["send(from, { _tag: 'N', r: {}, xs: s.xs.slice(k) })"],
    handlers: {
      int: [
        ...["s.es.findIndex(({ a }) => a > $int)", "[m, ...s.es].findIndex(({ a, w }, X) => a < X && w !== $name)"],
        ...[
          "s.xs.indexOf($name)",
          "[...s.es, m].map(({ a }) => a).indexOf($int)",
          "s.es.map(({ w }) => w).indexOf(s.o)",
        ],
      ],
      update: ["xs: s.xs.toSpliced(s.xs.indexOf($name), 1)"],
    },
  },
  selection: {
    handlers: {
      int: [
        "Math.max($int, ...s.es.map(({ a }) => a + 1))",
        "Math.max($int, ...s.es.map(({ a }) => a), ...Object.values(s.r))",
        "((X) => X.length === 1 ? only(X).a : 9)([...s.es, m].filter(({ a }) => a > $int))",
        "Math.min(9, ...Object.values($record))",
        "(s.es.find(({ w }) => w !== $name)?.a ?? 9)",
        "([s.n, m.c ? undefined : k].toSorted((X, Y) => (X ?? s.n - 1) - (Y ?? s.n - 1))[0] ?? 9)",
      ],
      name: [
        ...[
          "($list[0] ?? self)",
          "(s.xs[1] ?? self)",
          "(Object.keys(s.r).toSorted()[0] ?? self)",
          "($list.at(-1) ?? self)",
          "([...s.xs, $name].at(-2) ?? self)",
        ],
        ...["($list.find((X) => X !== $name) ?? self)", "([$name, ...s.xs].findLast((X) => X !== $name) ?? self)"],
        ...["([...s.xs, $name].toSorted()[0])", "(s.es.toSorted((X, Y) => Y.a - X.a)[0]?.w ?? self)"],
        ...[
          "([...s.es].sort((X, Y) => X.a - Y.a).at(-1)?.w ?? self)",
          "(s.xs.flatMap((X) => all.filter((Y) => Y > X))[0] ?? self)",
        ],
      ],
      list: ["s.xs.slice(1)", "$list.slice(0, -1)", block("const [X, ...Y] = s.xs; return X === from ? Y : []")],
    },
  },
  lengths: {
    int: ["all.filter((X) => X !== from).length"],
    bool: [
      ...[
        "($list.length === 0)",
        "($list.length > 0)",
        "(1 <= $list.length)",
        "!$list.length",
        "(new Set($list).size > 1)",
      ],
      ...["([...s.xs, ...$list].length === 3)", "(all.length >= 2 * s.xs.filter((X) => X !== $name).length)"],
      ...["(s.xs.length * 2 > all.length)", "(s.xs.length + 1 > all.length / 2)", "(2 * s.xs.length === all.length)"],
      ...[
        "2",
        "all.length",
        "all.length - 1",
        "all.filter((X) => X !== self).length",
        "all.length / 2",
        "all.length / 2 + 1",
      ]
        .map((bound) => `(s.xs.length $is ${bound})`),
      ...[
        "Math.floor(all.length / 2) + 1",
        "Math.ceil((all.length + 1) / 2)",
        "Math.ceil(all.length / 2)",
        "(all.length >> 1)",
      ]
        .map((bound) => `(s.xs.length $is ${bound})`),
      ...[
        "hasQuorum(majority(all).phase1, $list)",
        "(Object.values(s.r).filter((X) => X > 0).length > all.length / 2)",
        "(Object.values({ ...s.r, [from]: $int }).filter((X) => X > 0).length $is all.length / 2)",
        "(Object.entries($record).length === all.length)",
        "([...s.es.filter(({ a, w }) => a === m.a && w !== from), { w: from }].length $is all.length / 2)",
        "(s.es.filter(({ a }) => a > 0).map(({ a }) => a).length > all.length / 2)",
      ],
    ],
  },
  records: {
    int: ["($record[$name] ?? $int)", "(s.r.other ?? 1)"],
    bool: [
      ...[
        "($name in $record)",
        "Object.hasOwn(s.g, $int)",
        "(s.r[$name] + 1 $is $int)",
        "('toString' in s.r)",
        "('1' in s.g)",
      ],
      ...[
        "Object.values($record).some((X) => X > $int)",
        "Object.keys(s.g).some((X) => Number(X) > $int && s.g[X].length > 1)",
      ],
    ],
    list: ["Object.keys($record)", "(s.g[$int] ?? [])", "Object.values(s.g).flat()"],
    record: [
      ...["({ ...$record, [$name]: $int })", "({ [$name]: $int, ...$record })"],
      "Object.fromEntries([...new Set(s.es.map(({ w }) => w))].map((X) => [X, 1]))",
      "Object.fromEntries($list.map((X) => [X, Math.max(s.r[X] ?? 0, $int)]))",
      "Object.fromEntries(Object.entries($record).filter(([X, Y]) => X !== $name && Y > 0))",
      block("const X = $name, { [X]: _, ...Y } = $record; return Y"),
    ],
  },
  Effect: {
    int: [
      "pipe($int, (X) => X + 1, Math.abs)",
      "Match.value(s).pipe(Match.when({ n: 1, b: true }, () => $int), Match.not({ o: from }, ({ n }) => n), Match.orElse(() => 7))",
      "pipe(Match.type(), Match.whenOr(0, (X) => X > 2, () => $int), Match.orElse((X) => X))($int)",
      "Match.value(m).pipe(Match.tag('O', () => 0), Match.tags({ M: ({ a }) => a }), Match.exhaustive)",
      ...["Match.valueTags(m, { M: ({ a }) => a })", "messages.match(m, { M: ({ a }) => a })"],
      "(Struct.omit(s, [m.c ? 'n' : 'b', 'other']).n ?? 9)",
    ],
    list: ["Object.values(Struct.omit(s.g, [$int, '1'])).flat()"],
    record: ["Struct.omit($record, [$name, $name])"],
    bool: ["Predicate.isTagged($bool ? m : s.o, 'M')", "Predicate.isTagged(m, s.b ? 'M' : 'N')"],
    command: ["send(from, messages.cases.M.make({ a: $int, c: $bool, w: $name, extra: 1 }))"],
  },
}
