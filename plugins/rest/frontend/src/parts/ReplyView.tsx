import { useContext, useMemo } from 'preact/hooks';
import type { Reply } from '../api';
import { DownContext, namesDown } from '../clusterState';
import { bytes, withoutColors } from '../format';
import { columnsOf, isSize, parseExactly, tablesOf, type ReplyTable, type Row } from '../replyTables';
import { DownMark } from './Health';
import { LongList } from './LongList';

export const VIEWS = ['Text', 'Table', 'JSON'] as const;
export type View = typeof VIEWS[number];

const MOST_COLUMNS = 24;
const MAX_COLUMN_WIDTH = 60;
const MAX_CELL_LENGTH = 300;
const MAX_WRAPPED_LINES = 200;

const textOf = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value) ?? '');
const shortened = (text: string) => (text.length > MAX_CELL_LENGTH ? `${text.slice(0, MAX_CELL_LENGTH)}…` : text);

function Table({ prefix, title, rows }: ReplyTable & { prefix: string }) {
  const all = useMemo(() => columnsOf(rows), [rows]);
  const heads = all.slice(0, MOST_COLUMNS);
  const sizes = new Set(heads.filter((head) => isSize(prefix, head)));
  const cellOf = (row: Row, head: string) => (sizes.has(head) && typeof row[head] === 'number' ? bytes(row[head]) : textOf(row[head]));
  const lengths = useMemo(
    () => heads.map((head) => rows.reduce((longest, row) => Math.max(longest, cellOf(row, head).length), head.length)), [rows]);
  const down = useContext(DownContext);
  const paddings = heads.map((head) => (down.osds.size > 0 && rows.some((row) => namesDown(down, row[head], head)) ? 72 : 8));
  const widths = lengths.map((length, index) => `${8.5 * Math.min(MAX_COLUMN_WIDTH, length) + paddings[index]}px`);
  return (
    <div class="remark" style={{ '--columns': widths.join(' ') }}>
      {title && <h2 class="minor">{title}</h2>}
      <LongList label={title || 'Output'} heads={heads} items={rows} rowHeight={30} row={(row, index) => (
        <div key={index} class="row" role="row">
          {heads.map((head) => {
            const [text, exact] = [cellOf(row, head), textOf(row[head])].map(shortened);
            return <span role="cell" title={exact}>{text}<DownMark cell={row[head]} columnKey={head} /></span>;
          })}
        </div>
      )} />
      {all.length > heads.length && <p class="faint">The JSON view has {all.length - heads.length} more columns.</p>}
      {lengths.some((length) => length > MAX_COLUMN_WIDTH) && <p class="faint">Long values are shortened. The JSON view has them whole.</p>}
    </div>
  );
}

function Tables({ prefix, json }: { prefix: string; json: string }) {
  const tables = useMemo(() => tablesOf(parseExactly(json)), [json]);
  return tables.length === 0
    ? <p class="faint">The reply is empty.</p>
    : <div class="findings">{tables.map((table) => <Table key={table.title} prefix={prefix} {...table} />)}</div>;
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

export function ReplyView({ prefix, reply: { output, stdout, stderr }, view }: { prefix: string; reply: Reply; view: View }) {
  const lines = useMemo(() => (output && view === 'JSON' ? indented(stdout) : withoutColors(stdout)).trimEnd().split('\n'), [stdout, view]);
  return (
    <section class="card">
      {(stderr || !stdout) && <p role="status">{withoutColors(stderr) || 'Done.'}</p>}
      {output && view === 'Table' ? <Tables prefix={prefix} json={stdout} /> : stdout && <Text lines={lines} />}
    </section>
  );
}
