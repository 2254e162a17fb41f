import { useContext, useMemo } from 'preact/hooks';
import type { Reply } from '../api';
import { DownContext, namesDown } from '../clusterState';
import { DownMark } from './Health';
import { LongList } from './LongList';

export const VIEWS = ['Text', 'Table', 'JSON'] as const;
export type View = typeof VIEWS[number];
type Row = Record<string, unknown>;

const MOST_COLUMNS = 24;
const MAX_WRAPPED_LINES = 200;

const isRow = (value: unknown): value is Row => typeof value === 'object' && value !== null && !Array.isArray(value);
const textOf = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value) ?? '').slice(0, 300);

function listsIn(value: unknown): Row[][] {
  return isRow(value) ? Object.values(value).flatMap(listsIn) : Array.isArray(value) && value.some(isRow) ? [value.filter(isRow)] : [];
}

/** The longest list of objects in a reply, with the members of their members; else the reply's own members. */
function rowsOf(output: object): Row[] {
  const [longest] = listsIn(output).sort((one, other) => other.length - one.length);
  const spread = ([name, value]: [string, unknown]) => (
    isRow(value) ? Object.entries(value).map(([inner, its]) => [`${name}.${inner}`, its]) : [[name, value]]);
  return longest?.map((row) => Object.fromEntries(Object.entries(row).flatMap(spread)))
    ?? Object.entries(output).map(([name, value]) => ({ name, value }));
}

function Table({ output }: { output: object }) {
  const rows = useMemo(() => rowsOf(output), [output]);
  const all = useMemo(() => [...new Set(rows.flatMap(Object.keys))], [rows]);
  const heads = all.slice(0, MOST_COLUMNS);
  const widths = heads.map((head) => Math.min(40, Math.max(head.length, ...rows.slice(0, 50).map((row) => textOf(row[head]).length))));
  const down = useContext(DownContext);
  const paddings = heads.map((head) => (down.osds.size > 0 && rows.some((row) => namesDown(down, row[head], head)) ? 72 : 8));
  return (
    <div style={{ '--columns': widths.map((width, index) => `${8.5 * width + paddings[index]}px`).join(' ') }}>
      <LongList label="Output" heads={heads} items={rows} rowHeight={30} row={(row, index) => (
        <div key={index} class="row" role="row">
          {heads.map((head) => <span role="cell">{textOf(row[head])}<DownMark cell={row[head]} columnKey={head} /></span>)}
        </div>
      )} />
      {all.length > heads.length && <p class="faint">The JSON view has {all.length - heads.length} more columns.</p>}
    </div>
  );
}

/** From the text, for JSON.parse rounds Ceph's numbers of 64 bits. */
function indented(json: string): string {
  let depth = 0;
  const next = (step: number) => `\n${'  '.repeat((depth += step))}`;
  return json.replace(/"(?:\\.|[^"\\])*"|\[\]|\{\}|[[\]{},:]|\s+/g, (token) => {
    switch (token) {
      case '{': case '[': return token + next(1);
      case '}': case ']': return next(-1) + token;
      case ',': return token + next(0);
      case ':': return ': ';
      default: return token.trim();
    }
  });
}

/** In short output, sentences wrap. A line with aligned columns never does. */
function Text({ lines }: { lines: string[] }) {
  if (lines.length > MAX_WRAPPED_LINES) {
    return <LongList label="Output" class="text" items={lines} rowHeight={20} row={(line, index) => <div key={index}>{line}</div>} />;
  }
  return (
    <div class="long text" role="region" aria-label="Output" tabIndex={0}>
      {lines.map((line) => <div class={/\S {2}|\|/.test(line) ? 'line' : 'line sentence'}>{line}</div>)}
    </div>
  );
}

export function ReplyView({ reply: { output, stdout, stderr }, view }: { reply: Reply; view: View }) {
  const lines = useMemo(() => (output && view === 'JSON' ? indented(stdout) : stdout).trimEnd().split('\n'), [stdout, view]);
  return (
    <section class="card">
      {(stderr || !stdout) && <p role="status">{stderr || 'Done.'}</p>}
      {output && view === 'Table' ? <Table output={output} /> : stdout && <Text lines={lines} />}
    </section>
  );
}
