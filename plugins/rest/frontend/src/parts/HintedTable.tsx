import type { ComponentChildren } from 'preact';
import { useContext, useMemo, useState } from 'preact/hooks';
import { DownContext, namesDown } from '../clusterState';
import { bytes, dateTime, duration, fixed, number, percent, type Format } from '../format';
import { LEVEL_MOODS, reachedBy, type Limit } from '../limits';
import { totalRow, type Cell, type Column, type Table } from '../outputModel';
import { DownMark } from './Health';
import { LongList } from './LongList';

const MAX_DECIMALS = 9;
const ACTIONS_HEAD = <span class="unseen">Actions</span>;

export interface ViewProps { label: string; table: Table; buttons?: (row: Cell[]) => ComponentChildren }

const FORMATS: Record<string, Format | undefined> = {
  number: (value) => (Number.isInteger(value) ? String(value) : number(value)),
  bytes,
  percent,
  duration,
  time: (seconds) => dateTime(1000 * seconds),
};
const SEVERITIES = {
  bad: /^(critical|error|high|unsafe)$/i, warn: /^(warning|medium|not simulated)$/i, info: /^(info|low)$/i, good: /^(ok|safe)$/i,
};
const BY_NAME = new Intl.Collator('en', { numeric: true }).compare;

export const formatOf = (kind = 'text'): Format | undefined => (Object.hasOwn(FORMATS, kind) ? FORMATS[kind] : undefined);
export const isNumeric = ({ kind }: Column): boolean => kind !== 'time' && formatOf(kind) !== undefined;
export const titleOf = ({ key, title }: Column): string => String(title ?? key.toUpperCase());

export const moodOfSeverity = (text: string): string => Object.entries(SEVERITIES).find(([, pattern]) => pattern.test(text))?.[0] ?? '';

export interface Series { name: string; column: number; values: (number | null)[]; limits: Limit[] }

/** The numeric columns after the first. They are grouped, because only values of one kind can share an axis. */
export function seriesByKind({ columns, rows }: Table): { kind: string; series: Series[] }[] {
  const numeric = [...columns.keys()].filter((index) => index > 0 && isNumeric(columns[index]));
  const seriesOf = (column: number): Series => ({
    name: titleOf(columns[column]),
    column,
    values: rows.map((row) => (typeof row[column] === 'number' ? row[column] : null)),
    limits: columns[column].limits ?? [],
  });
  const kinds = new Set(numeric.map((index) => columns[index].kind!));
  return [...kinds].map((kind) => ({ kind, series: numeric.filter((index) => columns[index].kind === kind).map(seriesOf) }));
}

export function textOf(cell: Cell | undefined, { kind, decimals }: Column): string {
  if (typeof cell === 'number' && decimals !== undefined && decimals >= 0 && decimals <= MAX_DECIMALS) {
    return kind === 'percent' ? `${fixed(100 * cell, decimals)} %` : fixed(cell, decimals);
  }
  const format = formatOf(kind);
  return typeof cell === 'number' && format ? format(cell) : String(cell ?? '–');
}

/** A cell's text. One that has reached a limit gets a symbol as well as a color, and a null next to limits must not look harmless. */
export function CellText({ cell, column }: { cell: Cell; column: Column }) {
  const limit = reachedBy(cell, column.limits);
  if (limit) {
    return (
      <span class={`marked ${LEVEL_MOODS[limit.level]}`}>
        <i role="img" aria-label={limit.name} title={`${limit.name}: ${textOf(limit.value, column)} or more`} />{textOf(cell, column)}
      </span>
    );
  }
  if (cell === null && column.limits?.length) {
    return <span class="faint">unknown</span>;
  }
  const isSeverity = column.key === 'severity' && typeof cell === 'string';
  return isSeverity
    ? <span class={`badge ${moodOfSeverity(cell)}`}>{cell}</span>
    : <>{textOf(cell, column)}<DownMark cell={cell} columnKey={column.key} /></>;
}

/** In average characters. Capitals are wider. */
const widthOf = (text: string) => text.length + 0.15 * text.replace(/[^A-Z]/g, '').length;

/** An empty cell is the smallest. */
export function compare(one: Cell, other: Cell): number {
  if (one === null || other === null) {
    return Number(other === null) - Number(one === null);
  }
  return typeof one === 'number' && typeof other === 'number' ? one - other : BY_NAME(String(one), String(other));
}

/** A command's table, formatted by the kinds of its columns. A click on a heading sorts by the raw values. */
export function HintedTable({ label, table, buttons }: ViewProps) {
  const { columns, rows } = table;
  const [order, setOrder] = useState<{ column: number; sign: number }>();
  const sorted = useMemo(
    () => (order ? rows.toSorted((one, other) => order.sign * compare(one[order.column], other[order.column])) : rows), [rows, order]);
  const total = useMemo(() => totalRow(table), [table]);
  const items = useMemo(() => (total ? [...sorted, total] : sorted), [sorted, total]);
  const down = useContext(DownContext);
  const titles = columns.map(titleOf);
  const widths = columns.map((column, index) => {
    const measured = [...rows.slice(0, 200), ...(total ? [total] : [])];
    const longest = Math.max(titles[index].length + 3, ...measured.map((row) => widthOf(textOf(row[index], column))));
    const decoration = column.limits?.length || column.key === 'severity' ? 24 : 0;
    const mark = down.osds.size > 0 && rows.some((row) => namesDown(down, row[index], column.key)) ? 64 : 0;
    return `minmax(${8.5 * Math.min(40, longest) + decoration + mark}px, 1fr)`;
  });
  const alignment = (column: Column) => (isNumeric(column) ? 'right' : '');
  const sortBy = (column: number) => setOrder({ column, sign: order?.column === column ? -order.sign : 1 });
  const heads = columns.map((column, index) => (
    <button class={`sort ${alignment(column)}`} onClick={() => sortBy(index)}>
      {titles[index]}{order?.column === index && (order.sign > 0 ? ' ▲' : ' ▼')}
    </button>
  ));
  return (
    <div style={{ '--columns': [...widths, buttons ? 'minmax(max-content, 1fr)' : ''].join(' ') }}>
      <LongList label={label} heads={buttons ? [...heads, ACTIONS_HEAD] : heads} items={items} rowHeight={34} row={(row, index) => (
        <div key={index} class="row" role="row">
          {columns.map((column, at) => (
            <span role="cell" class={alignment(column)} title={String(row[at] ?? '')}>
              {row === total ? <b>{textOf(row[at], column)}</b> : <CellText cell={row[at]} column={column} />}
            </span>
          ))}
          {buttons && <span role="cell" class="right">{row !== total && buttons(row)}</span>}
        </div>
      )} />
      {rows.length === 0 && <p class="faint">The table has no rows.</p>}
    </div>
  );
}
