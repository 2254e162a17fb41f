import { useState } from 'preact/hooks';
import { count } from '../format';
import { LEVEL_MOODS, reachedBy } from '../limits';
import type { Cell, Column, Table } from '../outputModel';
import type { TableView } from '../pageModel';
import { DownMark } from './Health';
import { CellText, formatOf, isNumeric, moodOfSeverity, seriesByKind, textOf, titleOf, type ViewProps } from './HintedTable';
import { AddressedLine } from './Notes';
import { Plot } from './Plot';

const BATCH_ROWS = 50;

/** The table with those of the named columns that it has, or with all if none is named. */
export function withColumns(table: Table, keys: string[]): Table {
  const indexes = keys.map((wanted) => table.columns.findIndex(({ key }) => key === wanted)).filter((index) => index >= 0);
  const pick = <T,>(items: T[]) => indexes.map((index) => items[index]);
  return keys.length === 0 ? table : { ...table, columns: pick(table.columns), rows: table.rows.map(pick) };
}

/** Why the view cannot show the table, or nothing. */
export function problemOf(view: TableView, { columns }: Table): string {
  if (view === 'lines' && columns[0].kind !== 'time') {
    return `The first column of a time series must have the kind 'time', and '${columns[0].key}' does not.`;
  }
  const isChart = view === 'lines' || view === 'bars';
  return isChart && !columns.slice(1).some(isNumeric) ? 'A chart needs a numeric column after the first column.' : '';
}

/** The first rows, and a button for more. Rows of different heights do not fit a LongList. */
export function useFirstRows({ rows }: Table) {
  const [limit, setLimit] = useState(BATCH_ROWS);
  const more = rows.length > limit && <button onClick={() => setLimit(2 * limit)}>Show more ({count(rows.length - limit)} left)</button>;
  return [rows.slice(0, limit), more] as const;
}

function Tile({ cell, column }: { cell: Cell; column: Column }) {
  const limit = reachedBy(cell, column.limits);
  return (
    <div class={limit ? `card tile reached ${LEVEL_MOODS[limit.level]}` : 'card tile'}>
      <h2 class="minor">{titleOf(column)}</h2>
      <b class={isNumeric(column) ? '' : 'prose'}><CellText cell={cell} column={column} /></b>
      {limit && limit.name !== limit.level && <small class="faint">{limit.name} is {textOf(limit.value, column)}</small>}
    </div>
  );
}

export function Tiles({ table }: { table: Table }) {
  const [rows, more] = useFirstRows(table);
  return (
    <div class="stack">
      {rows.map((row) => (
        <div class="tiles fitted">{table.columns.map((column, index) => <Tile cell={row[index]} column={column} />)}</div>
      ))}
      {more}
    </div>
  );
}

const marked = (text: string, { key }: Column) => <>{text}<DownMark cell={text} columnKey={key} /></>;

export function List({ label, table, buttons }: ViewProps) {
  const [rows, more] = useFirstRows(table);
  return (
    <div class="checks" role="list" aria-label={label}>
      {rows.map((row) => {
        const cells = table.columns.map((column, index) => ({ column, text: textOf(row[index], column), isKnown: row[index] !== null }));
        const severity = cells.find(({ column }) => column.key === 'severity');
        const [heading, ...details] = cells.filter((cell) => cell !== severity);
        return (
          <div class={`entry ${moodOfSeverity(severity?.text ?? '')}`} role="listitem">
            <div class="bar apart">
              <p><b>{heading && marked(heading.text, heading.column)}</b> {severity && <span class="badge">{severity.text}</span>}</p>
              {buttons?.(row)}
            </div>
            <dl class="facts">
              {details.filter(({ text }) => text).map(({ column, text, isKnown }) => (
                <>
                  <dt>{titleOf(column)}</dt>
                  <dd>{column.key === 'fix' && isKnown ? <AddressedLine line={text} /> : marked(text, column)}</dd>
                </>
              ))}
            </dl>
          </div>
        );
      })}
      {more}
    </div>
  );
}

export function Lines({ table }: { table: Table }) {
  const rows = table.rows.filter(([time]) => typeof time === 'number').sort(([one], [other]) => Number(one) - Number(other));
  const time = rows.map(([seconds]) => Number(seconds));
  return (
    <>
      {seriesByKind({ ...table, rows }).map(({ kind, series }) => (
        <Plot key={kind} time={time} lines={series} format={formatOf(kind)!}
          ticks={kind === 'bytes' || kind === 'duration' ? kind : 'decimal'} />
      ))}
    </>
  );
}
