// Generates programs from combinations of the constructs that interact when types are removed. The output is the same in every run.

let seed = 1;
/** @template T @param {readonly T[]} choices @returns {T} */
function pick(choices) {
  seed = (seed * 48271) % 2147483647;
  return choices[seed % choices.length];
}

/** @template T @param {number} count @param {(index: number) => T} make */
const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

function enumProgram() {
  const numbers = ['1', '2', '0', '7', '0.5', 'SIZE', 'Other.N'];
  const strings = ["'a'", '"M0"', '`M1`', 'TEXT', 'Other.S'];
  /** @param {number} depth @returns {string} */
  const number = (depth) => (depth === 0 ? pick(numbers) : pick([
    () => `(${number(depth - 1)} ${pick(['+', '-', '*', '|', '&', '^', '<<', '>>>'])} ${number(depth - 1)})`,
    () => `${pick(['-', '~', '+'])}(${number(depth - 1)})`,
  ])());
  const string = () => pick([() => pick(strings), () => `${pick(strings)} + ${pick(strings)}`, () => `\`\${${pick(strings)}}!\``])();
  let canCount = true;
  const members = times(pick([3, 5, 8]), (index) => {
    const kind = pick([...(canCount ? ['next', 'next'] : []), 'number', 'string', 'string', 'computed']);
    const values = { number: ` = ${number(pick([0, 1, 2]))}`, string: ` = ${string()}`, computed: ` = Math.abs(${number(1)})` };
    const value = { next: '', ...values }[kind];
    canCount = kind === 'next' || kind === 'number';
    if (kind !== 'computed') {
      (canCount ? numbers : strings).push(`M${index}`, `M${index}`, `E.M${index}`, `E['M${index}']`);
    }
    return pick([`M${index}`, `'M${index}'`]) + value;
  });
  return `const SIZE = 4, TEXT = 'text';\nenum Other { N = 3, S = 'M2' }\n`
    + `${pick(['', 'export '])}enum E {${members.join(pick([', ', ',\n', '\r\n, ']))}${pick(['', ','])}}\nshow(E);`;
}

// Lines without semicolons. Each END would continue into a START if a type between them simply vanished.
const ENDS = ['v = f as any', 'v = f satisfies unknown', 'v = <any>f! as any', 'v = () => f as any', 'if (v) v = f as any', 'var w: any'];
const TYPES = ['type T# = 1;', 'interface I# {}', 'declare const d#: 1;', 'export type { X as X# };', 'namespace N# {}', 'enum E# {}'];
const STARTS = ['(f(#))', '`${f(#)}`', '+f(#)', '-f(#)', '/f/.test(f(#))', '[f(#)].length'];

function linesProgram() {
  const lines = times(5, (index) => pick([[pick(ENDS), pick(STARTS.slice(0, 2))], ['v = f', pick(TYPES), pick(STARTS)]])
    .join(pick(['\n', '\r\n', ' // note\n', ' /*\n*/ '])).replaceAll('#', String(index)));
  return `type X = 1\nlet v: any = 1\nconst f: any = (...all: unknown[]) => { show(all); return f }\n${lines.join(';\nshow(v === f);\n')}`;
}

function classProgram() {
  const members = times(6, (index) => {
    const modifiers = pick(['public ', 'private ', 'protected ']) + pick(['', '', 'static ']);
    const name = pick([`m${index}`, `'m${index}'`, `['m${index}']`]);
    return pick([
      `${modifiers}${pick(['', 'readonly '])}${name}${pick(['', ': number', '?: number'])} = `
        + pick(['n++', 'n', 'n as number', '<number>n']),
      `${modifiers}${name}?: string`,
      `declare ${modifiers}${name}: string`,
      `${modifiers}${pick(['', '*', 'async '])}${name}${pick(['', '<T>'])}(a?: number, ...b: string[]) {}`,
      `${modifiers}get ${name}(): number { return 1 }`,
    ]);
  });
  const parameters = times(pick([0, 1, 3]), (index) => `${pick(['', 'public ', 'readonly ', 'private readonly '])}p${index}: number = n++`);
  const base = pick(['', ' extends Base<string>']);
  members.splice(pick([0, 3, 6]), 0, `constructor(${parameters.join(', ')}) { ${base && 'super()\n'} show(Object.keys(this)) }`);
  return `let n = 1\nclass Base<T> { base = n++ }\nclass A<U>${base} implements Object {\n${members.join(pick(['\n', ';', '\r\n']))}\n}\n`
    + 'show(new A(), Object.entries(A), Reflect.ownKeys(A.prototype));';
}

function expressionProgram() {
  /** @param {number} depth @returns {string} */
  const number = (depth) => {
    const inner = () => number(depth - 1);
    return depth === 0 ? pick(['a', 'b', '3', 'o.n!', 'o?.n!', 'a++']) : pick([
      () => `${inner()} ${pick(['+', '-', '*', '%', '|', '>>'])} ${inner()}`,
      () => `(${inner()} ${pick(['as number', 'satisfies number', 'as unknown as\nnumber'])})`,
      () => `<number>${inner()}`,
      () => `id<number>(${inner()})!`,
      () => `(<T,>(x: number, y?: T):${pick([' ', '\n'])}number => x + ${inner()})(${inner()})`,
      () => `(a < b ? ${inner()} : ${inner()})`,
      () => `\`\${${inner()} as number}\`.length`,
    ])();
  };
  return 'let a = 2, b = 5;\nconst o: { n?: number } = { n: 7 }, id = <T>(x: T): T => x;\n'
    + times(3, () => `show(${number(3)});`).join('\n');
}

// The import is loaded, and prints, only if the code uses it as a value.
const MENTIONS = [
  'show({ X })', 'show({ X: 1 }.X)', 'show({ [X]: 1 })', 'show({ X() {} })', 'show({ [X](X = 1) {} })', 'X: for (;;) break X',
  'show(((X) => X)(1))', 'show((({ a: [X] }) => X)({ a: [1] }))', 'show((({ X: a }) => a)({ X: 1 }))', 'show(((...X) => X)())',
  'show(((a = X) => a)())', 'show((function X() { return X.name })())', 'show(class X { static a = X.name }.a)',
  '{ const X = 1; show(X) }', '{ { const X = 1 } show(X) }', '{ show(X()); function X() { return 1 } }', '{ class X {} show(X.name) }',
  '(() => { { var X = 1 } show(X) })()', '(() => { (() => { var X })(); show(X) })()', 'try { throw 1 } catch (X) { show(X) }',
  'for (const X of [1]) show(X)', 'for (let X = 0; X < 1; X++) show(X)', 'switch (X) { default: const X = 1; show(X) }',
  'class A { X = 1; #X = 2; static { var X = 3; show(X) } }', 'class A { [X] = 1 }', 'class A { constructor(public X = 1) { show(X) } }',
  'enum E { X = 1, Y = X } show(E)', '{ enum X { A } show(X) }', 'let a: typeof X', '{ type X = 1; show(X) }', 'show(`${X}`)',
  'show(<typeof X>"x" as typeof X)', 'export { X }', 'export { X as Y } from "./other.js"', 'const a = 1; export { a as X }',
];

/** @returns {Record<string, string>} The text of each file, by its path. */
export function generate() {
  seed = 1;
  /** @type {Record<string, string>} */
  const files = {};
  const kinds = { enum: enumProgram, lines: linesProgram, class: classProgram, expression: expressionProgram };
  for (const [kind, make] of Object.entries(kinds)) {
    times(32, (index) => (files[`${kind}-${index}/main.ts`] = make()));
  }
  MENTIONS.forEach((code, index) => {
    files[`mention-${index}/main.ts`] = `import { X } from './x.js';\n${code}`;
    files[`mention-${index}/x.ts`] = "show('loaded');\nexport const X = 'x';";
    if (code.includes('./other.js')) {
      files[`mention-${index}/other.ts`] = 'export const X = 1;';
    }
  });
  return files;
}
