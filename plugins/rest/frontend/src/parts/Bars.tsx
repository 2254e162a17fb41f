import { useContext, useMemo, useState } from 'preact/hooks';
import { DownContext, namesDown } from '../clusterState';
import { count, type Format } from '../format';
import { useWidth } from '../hooks';
import { LEVEL_MOODS, reachedBy, type Limit } from '../limits';
import type { Table } from '../outputModel';
import { compare, formatOf, isNumeric, seriesByKind, textOf, titleOf, type Series } from './HintedTable';
import { DURATION_STEPS } from './Plot';

// No orange or red, which mark the part of a bar above a limit.
const COLOURS = ['#2f7de1', '#5cc4b0', '#a259d9', '#8a8f2a', '#d65fa6', '#1d4f91'];

// In pixels.
const LEFT = 72, TOP = 12, BOTTOM = 22, HEIGHT = 140, MIN_GROUPED_BAR = 5, MAX_BAR = 48, CHARACTER = 7, LINE_HEIGHT = 14;
const MAX_LABEL_LENGTH = 20;
const SLANT_DEGREES = 60;

interface PanelProps {
  labels: string[];
  /** For each row, whether it is an OSD or a host that is down. */
  downs: boolean[];
  series: Series[];
  marks: number[];
  format: Format;
  width: number;
  selected?: number;
  onSelect: (row?: number) => void;
}

const knownOf = ({ values }: Series) => values.filter((value) => value !== null);
const least = (values: number[]) => values.reduce((one, other) => Math.min(one, other));
const most = (values: number[]) => values.reduce((one, other) => Math.max(one, other));
const colourOf = ({ column }: Series) => COLOURS[(column - 1) % COLOURS.length];

const shortened = (label: string) => (label.length > MAX_LABEL_LENGTH ? `${label.slice(0, MAX_LABEL_LENGTH - 1)}…` : label);

/** The smallest round distance between marks that is at least the wanted one. */
function stepOf(wanted: number, kind: string): number {
  const unit = kind === 'bytes' ? 1024 ** Math.max(0, Math.floor(Math.log2(wanted) / 10)) : 1;
  const power = unit * 10 ** Math.floor(Math.log10(wanted / unit));
  const duration = kind === 'duration' ? DURATION_STEPS.find((step) => step >= wanted) : undefined;
  return duration ?? power * ([1, 2, 5].find((factor) => factor * power >= wanted) ?? 10);
}

/** Round values for the axis, which include zero and enclose all bars and limits. */
function marksOf(series: Series[], kind: string): number[] {
  const values = [0, ...series.flatMap(knownOf), ...series.flatMap(({ limits }) => limits.map(({ value }) => value))];
  const [low, high] = [least(values), most(values)];
  const step = stepOf(high / 5 - low / 5 || 1, kind);
  const first = Math.floor(low / step);
  return Array.from({ length: Math.max(1, Math.ceil(high / step) - first) + 1 }, (_, index) => (first + index) * step);
}

function summaryOf(series: Series, format: Format): string {
  const known = knownOf(series);
  const unknown = series.values.length - known.length;
  const range = known.length > 0 ? [`${format(least(known))} to ${format(most(known))}`] : [];
  return [...range, ...(unknown > 0 ? [`${count(unknown)} unknown (dotted)`] : [])].join(', ');
}

/** How many values have reached each limit, and no higher one. */
function LimitCounts({ series: { values, limits } }: { series: Series }) {
  const counts = limits.map((limit) => ({ limit, many: values.filter((value) => reachedBy(value, limits) === limit).length }));
  return (
    <>
      {counts.filter(({ many }) => many > 0).map(({ limit, many }) => (
        <span class={`badge ${LEVEL_MOODS[limit.level]}`}>{count(many)} {limit.name}</span>
      ))}
    </>
  );
}

function Panel({ labels, downs, series, marks, format, width, selected, onSelect }: PanelProps) {
  const slot = (width - LEFT) / labels.length;
  // At least a pixel, so that one outlier among thousands of bars stays visible.
  const bar = slot < 3 ? Math.max(1, slot) : Math.min(MAX_BAR, 0.8 * slot / series.length);
  const middleOf = (row: number) => LEFT + (row + 0.5) * slot;
  const y = (value: number) => TOP + HEIGHT * (marks.at(-1)! - value) / (marks.at(-1)! - marks[0]);
  const paths = useMemo(() => series.map(({ values, limits }, position) => {
    const offset = (position - series.length / 2) * bar;
    const box = (row: number, from: number, to: number) => `M${middleOf(row) + offset} ${from}V${to}h${bar}V${from}z`;
    const partAbove = ({ value: from }: Limit) => (
      values.map((value, row) => (value !== null && value >= from ? box(row, y(from), y(value)) : '')).join(''));
    return {
      excesses: limits.map((limit) => ({ mood: LEVEL_MOODS[limit.level], path: partAbove(limit) })),
      known: values.map((value, row) => (value === null || downs[row] ? '' : box(row, y(0), y(value)))).join(''),
      offline: values.map((value, row) => (value !== null && downs[row] ? box(row, y(0), y(value)) : '')).join(''),
      // A filled shape would read as a value, and an empty slot as zero.
      unknown: values.map((value, row) => (value === null ? `M${middleOf(row) + offset + bar / 2} ${TOP}v${HEIGHT}` : '')).join(''),
    };
  }), [labels, width]);
  const downRows = [...downs.keys()].filter((row) => downs[row]);
  const bands = (top: number, height: number) => (
    downRows.map((row) => `M${LEFT + row * slot} ${top}v${height}h${Math.max(2, slot)}V${top}z`).join(''));
  const labelLength = Math.min(MAX_LABEL_LENGTH, most(labels.map(({ length }) => length)));
  const labelWidth = labelLength * CHARACTER;
  // Slanted labels let every bar have one. Among many bars, every few have an upright one.
  const isSlanted = labelWidth + CHARACTER > slot && slot >= LINE_HEIGHT;
  const stride = isSlanted || labelWidth + CHARACTER <= slot ? 1 : Math.ceil((labelWidth + 3 * CHARACTER) / slot);
  const bottom = BOTTOM + (isSlanted ? Math.ceil(labelWidth * Math.sin(SLANT_DEGREES * Math.PI / 180)) : 0);
  const lines = new Map(series.flatMap(({ limits }) => limits.map((limit) => [`${limit.name} ${format(limit.value)}`, limit])));
  // A limit's label is above its line, unless another line is there.
  const isCrowded = (value: number) => [...lines.values()].some((other) => other.value > value && y(value) - y(other.value) < LINE_HEIGHT);
  function labelAt(text: string, row: number) {
    const place = `translate(${middleOf(row)} ${TOP + HEIGHT + 12})`;
    const style = downs[row] ? 'label bad' : 'label';
    if (isSlanted) {
      return <text class={style} transform={`${place} rotate(-${SLANT_DEGREES})`} text-anchor="end" y={4}>{shortened(text)}</text>;
    }
    const isShown = row % stride === 0 && middleOf(row) + labelWidth / 2 <= width;
    return isShown ? <text class={style} transform={place} text-anchor="middle" y={4}>{shortened(text)}</text> : [];
  }
  function point(event: PointerEvent) {
    const row = Math.floor((event.clientX - (event.currentTarget as Element).getBoundingClientRect().left - LEFT) / slot);
    onSelect(row >= 0 ? row : undefined);
  }
  return (
    <div>
      <p class="legend">
        {series.map((one) => (
          <span>
            <i style={{ background: colourOf(one) }} /><b>{one.name}</b> <span class="faint">{summaryOf(one, format)}</span>
            <LimitCounts series={one} />
          </span>
        ))}
        {downRows.length > 0 && <span class="badge down">{count(downRows.length)} down</span>}
      </p>
      <svg height={TOP + HEIGHT + bottom} aria-hidden="true" onPointerMove={point} onPointerLeave={() => onSelect()}>
        {marks.map((mark) => (
          <g transform={`translate(${LEFT} ${y(mark)})`}>
            <line x2={width - LEFT} /><text x={-8} y={4} text-anchor="end">{format(mark)}</text>
          </g>
        ))}
        <path class="outage bad" d={bands(TOP, HEIGHT)} />
        <path class="excess bad" d={bands(TOP + HEIGHT, 4)} />
        {paths.map(({ known, unknown, offline }, index) => (
          <><path class="unknown" d={unknown} /><path class="offline" d={offline} /><path fill={colourOf(series[index])} d={known} /></>
        ))}
        {paths.flatMap(({ excesses }) => excesses.map(({ mood, path }) => <path class={`excess ${mood}`} d={path} />))}
        {[...lines].map(([text, { level, value }]) => (
          <g class={`limit ${LEVEL_MOODS[level]}`} transform={`translate(${LEFT} ${y(value)})`}>
            <line x2={width - LEFT} />
            <text x={width - LEFT} y={isCrowded(value) ? 13 : -3} text-anchor="end">{text}</text>
          </g>
        ))}
        {labels.flatMap(labelAt)}
        {selected !== undefined && <rect x={LEFT + selected * slot} y={TOP} width={Math.max(1, slot)} height={HEIGHT} />}
      </svg>
    </div>
  );
}

/** A bar for each row and numeric column. Series that do not fit side by side get a panel each, with the same scale. */
export function Bars({ label, table }: { label: string; table: Table }) {
  const { columns } = table;
  const [box, width] = useWidth();
  const [order, setOrder] = useState(0);
  const [pointed, setPointed] = useState<number>();
  const down = useContext(DownContext);
  const { rows, labels, downs, groups } = useMemo(() => {
    // A table can describe another time than now.
    const state = columns.findIndex(({ key }) => key === 'state');
    const sorted = order > 0 ? table.rows.toSorted((one, other) => compare(other[order], one[order])) : table.rows;
    return {
      rows: sorted,
      labels: sorted.map(([cell]) => textOf(cell, columns[0])),
      downs: sorted.map((row) => row[state] === 'down' || (row[state] !== 'up' && namesDown(down, row[0], columns[0].key))),
      groups: seriesByKind({ columns, rows: sorted }).map((group) => ({ ...group, marks: marksOf(group.series, group.kind) })),
    };
  }, [table, order, down]);
  const selected = pointed !== undefined && pointed < rows.length ? pointed : undefined;
  const details = selected === undefined
    ? `${count(rows.length)} ${rows.length === 1 ? 'bar' : 'bars'}. Point at one or use the arrow keys to see its values.`
    : columns.map((column, index) => `${titleOf(column)} ${textOf(rows[selected][index] ?? 'unknown', column)}`).join(' · ');
  function move(event: KeyboardEvent) {
    const from = selected ?? -1;
    const to = { ArrowLeft: from - 1, ArrowRight: from + 1, Home: 0, End: rows.length }[event.key];
    if (to !== undefined) {
      event.preventDefault();
      setPointed(Math.max(0, Math.min(rows.length - 1, to)));
    }
  }
  return (
    <>
      <div ref={box} class="bars" role="figure" aria-label={label} tabIndex={0} onKeyDown={move}>
        {width > LEFT && groups.flatMap(({ kind, series, marks }) => {
          const fit = rows.length * series.length * MIN_GROUPED_BAR <= width - LEFT;
          return (fit ? [series] : series.map((one) => [one])).map((shown) => (
            <Panel labels={labels} downs={downs} series={shown} marks={marks} format={formatOf(kind)!} width={width}
              selected={selected} onSelect={setPointed} />
          ));
        })}
      </div>
      <div class="bar">
        <p class={selected === undefined ? 'grow faint' : 'grow'} aria-live="polite">
          {details}{selected !== undefined && downs[selected] && <> <span class="badge down">down</span></>}
        </p>
        <select aria-label="Order" onChange={(event) => setOrder(Number(event.currentTarget.value))}>
          <option value={0}>Default order</option>
          {columns.map((column, index) => index > 0 && isNumeric(column) && <option value={index}>Sort by {titleOf(column)}</option>)}
        </select>
      </div>
    </>
  );
}
