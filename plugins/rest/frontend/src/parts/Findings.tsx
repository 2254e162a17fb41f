// The parts of a findings reply that tables do not have.
import { isTable, totalRow, type Cell, type Column, type Note, type Table } from '../outputModel';
import type { Section } from '../pageModel';
import { CellText, isNumeric, moodOfSeverity, textOf, titleOf, type ViewProps } from './HintedTable';
import { useFirstRows } from './TableViews';

/** With more columns, a row becomes a block on a phone. */
const PHONE_COLUMNS = 3;
const SHORT_TEXT = 14;

type TableSection = Pick<Section, 'title' | 'columns' | 'thresholds'> & { view: 'table' | 'list' | 'bars'; table: Table };

export interface Findings { findings: 1; sections: (Note & { view: 'note' } | TableSection)[] }

/** Any command can print JSON with these keys, so the sections are checked too. */
export function isFindings(output: unknown): output is Findings {
  const { findings, sections } = (output ?? {}) as Partial<Findings>;
  return findings === 1 && Array.isArray(sections) && sections.every((section) => (section?.view === 'note'
    ? Array.isArray(section.lines)
    : ['table', 'list', 'bars'].includes(section?.view) && isTable(section.table)
      && Array.isArray(section.columns) && Array.isArray(section.thresholds)));
}

export function NoteView({ note: { title, severity, lines } }: { note: Note }) {
  return (
    <div class={severity ? `verdict ${moodOfSeverity(severity)}` : 'remark'}>
      {title && <h3>{title}</h3>}
      {lines.map((line) => (
        <p class={line.severity && `point ${moodOfSeverity(line.severity)}`}>
          {line.severity && <i role="img" aria-label={line.severity} />}{line.text}
        </p>
      ))}
    </div>
  );
}

/** A table whose text wraps. A cell in the column 'after' stands out if it differs from the one in 'before'. */
export function WrappedTable({ label, table }: ViewProps) {
  const { columns } = table;
  const [rows, more] = useFirstRows(table);
  const total = totalRow(table);
  const before = columns.findIndex(({ key }) => key === 'before');
  const classes = columns.map((column, index) => {
    const isShort = rows.every((row) => String(row[index]).length <= SHORT_TEXT);
    return isNumeric(column) ? 'short right' : `${isShort ? 'short' : ''} ${column.key === 'command' ? 'command' : ''}`;
  });
  const heads = columns.map((column) => (
    <th class={isNumeric(column) ? 'right' : ''}>{titleOf(column).trim() || <span class="unseen">{column.key}</span>}</th>
  ));
  const totalCell = (column: Column, index: number) => (
    <td class={classes[index]} data-label={titleOf(column)}><b>{textOf(total![index], column)}</b></td>
  );
  function cell(row: Cell[], index: number) {
    const column = columns[index];
    const text = <CellText cell={row[index]} column={column} />;
    const isChanged = column.key === 'after' && before >= 0 && row[index] !== row[before];
    return <td class={classes[index]} data-label={titleOf(column)}>{isChanged ? <mark>{text}</mark> : text}</td>;
  }
  return (
    <>
      <table aria-label={label} class={columns.length > PHONE_COLUMNS ? 'wrapped blocks' : 'wrapped'}>
        <thead><tr>{heads}</tr></thead>
        <tbody class="rows">{rows.map((row) => <tr>{columns.map((_column, index) => cell(row, index))}</tr>)}</tbody>
        {total && <tfoot class="rows"><tr>{columns.map(totalCell)}</tr></tfoot>}
      </table>
      {more}
    </>
  );
}
