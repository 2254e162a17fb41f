import type { ComponentChildren, FunctionComponent } from 'preact';
import { useContext, useMemo } from 'preact/hooks';
import type { Reply, Values } from '../api';
import { limitsOf, RatiosContext, valueOf } from '../limits';
import { isTable, type Cell, type Table } from '../outputModel';
import type { RowAction, Section, TableView } from '../pageModel';
import { Bars } from './Bars';
import { isFindings, NoteView, WrappedTable } from './Findings';
import { HintedTable, type ViewProps } from './HintedTable';
import { Problem } from './Notes';
import { Lines, List, problemOf, Tiles, withColumns } from './TableViews';

const MAX_TEXT_LENGTH = 100_000;
const VIEWS: Record<TableView, FunctionComponent<ViewProps>> = { table: HintedTable, list: List, tiles: Tiles, bars: Bars, lines: Lines };

interface Props {
  label: string;
  view: TableView;
  section: Pick<Section, 'columns' | 'thresholds'> & { actions?: RowAction[] };
  rowButtons?: (cells: Values) => ComponentChildren;
}

interface TableProps extends Props { table: Table; View?: FunctionComponent<ViewProps> }

function TableOutput({ label, view, View = VIEWS[view], section, table, rowButtons }: TableProps) {
  const { columns: keys, thresholds, actions = [] } = section;
  const ratios = useContext(RatiosContext);
  const shown = useMemo(() => {
    const { columns, rows } = withColumns(table, keys);
    return { columns: columns.map((column) => ({ ...column, limits: limitsOf(column.key, thresholds, ratios) })), rows };
  }, [table, ratios.nearfull, ratios.full]);
  // Actions also use the columns that the section hides.
  const wholeRows = useMemo(() => new Map(shown.rows.map((row, index) => [row, table.rows[index]])), [shown]);
  const named = [...keys, ...thresholds.flatMap(({ columns }) => columns), ...actions.map(({ input }) => input).filter(Boolean)];
  const missing = named.find((wanted) => !table.columns.some(({ key }) => key === wanted));
  const problem = missing ? `The page names the column '${missing}', which the command did not return.` : problemOf(view, shown);
  if (problem) {
    return <Problem text={problem} />;
  }
  if (shown.rows.length === 0 && view !== 'table') {
    return <p class="faint">Nothing to show.</p>;
  }
  function buttons(row: Cell[]) {
    const cells = table.columns.map(({ key }, index) => [key, String(wholeRows.get(row)![index] ?? '')]).filter(([, text]) => text);
    return rowButtons?.(Object.fromEntries(cells));
  }
  const unknown = thresholds.find((threshold) => valueOf(threshold, ratios) === undefined);
  return (
    <>
      {unknown && <p class="note warn">The cluster's {unknown.from} ratio is unknown, so the values are not compared with it.</p>}
      <View label={label} table={shown} buttons={actions.length > 0 ? buttons : undefined} />
    </>
  );
}

/** A reply in the format table-json. Findings bring their own views, and their list gets the section's actions. */
export function StructuredOutput({ reply: { output, stdout, stderr }, ...props }: Props & { reply: Reply }) {
  if (isTable(output)) {
    return <TableOutput table={output} {...props} />;
  }
  if (!isFindings(output)) {
    return <pre>{(stdout || stderr).slice(0, MAX_TEXT_LENGTH)}</pre>;
  }
  return (
    <div class="findings">
      {output.sections.map((part) => (part.view === 'note' ? <NoteView note={part} /> : (
        <section key={part.title} class="remark" aria-label={part.title}>
          {part.title && part.title !== props.label && <h3>{part.title}</h3>}
          <TableOutput label={part.title} view={part.view} View={part.view === 'table' ? WrappedTable : undefined} table={part.table}
            section={{ ...part, actions: part.view === 'list' ? props.section.actions : [] }} rowButtons={props.rowButtons} />
        </section>
      )))}
    </div>
  );
}
