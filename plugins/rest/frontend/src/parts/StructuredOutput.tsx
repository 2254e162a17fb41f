import type { ComponentChildren, FunctionComponent } from 'preact';
import { useContext, useMemo } from 'preact/hooks';
import type { Reply, Values } from '../api';
import { count, withoutColors } from '../format';
import { limitsOf, RatiosContext, valueOf } from '../limits';
import { isTable, isTables, type Cell, type Table } from '../outputModel';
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

const hasColumn = (table: Table, wanted: string) => table.columns.some(({ key }) => key === wanted);

/** The error message if the section names a column that none of the tables has, or nothing. */
function missingColumn({ columns, thresholds, actions = [] }: Props['section'], tables: Table[]): string {
  const named = [...columns, ...thresholds.flatMap((threshold) => threshold.columns), ...actions.map(({ input }) => input).filter(Boolean)];
  const missing = named.find((wanted) => !tables.some((table) => hasColumn(table, wanted)));
  return missing ? `The page names the column '${missing}', which the command did not return.` : '';
}

/** The section's settings that concern one of several tables. */
function sectionFor(table: Table, { columns, thresholds, actions = [] }: Props['section']): Props['section'] {
  const isOwn = (key: string) => hasColumn(table, key);
  return {
    columns: columns.filter(isOwn),
    thresholds: thresholds.map((one) => ({ ...one, columns: one.columns.filter(isOwn) })).filter((one) => one.columns.length > 0),
    actions: actions.filter(({ input }) => !input || isOwn(input)),
  };
}

function TableOutput({ label, view, View = VIEWS[view], section, table, rowButtons }: TableProps) {
  const { columns: keys, thresholds, actions = [] } = section;
  const ratios = useContext(RatiosContext);
  const shown = useMemo(() => {
    const { columns, rows } = withColumns(table, keys);
    return { ...table, columns: columns.map((column) => ({ ...column, limits: limitsOf(column.key, thresholds, ratios) })), rows };
  }, [table, ratios.nearfull, ratios.full]);
  // Actions also use the columns that the section hides.
  const wholeRows = useMemo(() => new Map(shown.rows.map((row, index) => [row, table.rows[index]])), [shown]);
  const problem = missingColumn(section, [table]) || problemOf(view, shown);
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

/** A section that names columns shows only the tables that have one of them. */
function TitledTables({ tables, section, ...props }: Props & { tables: Table[] }) {
  const problem = missingColumn(section, tables);
  if (problem) {
    return <Problem text={problem} />;
  }
  const shown = tables.filter((table) => section.columns.length === 0 || section.columns.some((key) => hasColumn(table, key)));
  return (
    <div class="findings">
      {shown.map((table) => (
        <div class="remark">
          {table.title !== props.label && <h3>{table.title}</h3>}
          <TableOutput {...props} label={table.title ?? props.label} table={table} section={sectionFor(table, section)} />
        </div>
      ))}
    </div>
  );
}

function PlainText({ text }: { text: string }) {
  const omitted = text.length - MAX_TEXT_LENGTH;
  return (
    <>
      <pre>{text.slice(0, MAX_TEXT_LENGTH)}</pre>
      {omitted > 0 && <p class="faint">{count(omitted)} more characters are not shown. The Commands page shows the whole output.</p>}
    </>
  );
}

/** A reply in the format table-json. Findings bring their own views, and their list gets the section's actions. */
export function StructuredOutput({ reply: { output, stdout, stderr }, ...props }: Props & { reply: Reply }) {
  if (isTable(output)) {
    return output.title ? <TitledTables tables={[output]} {...props} /> : <TableOutput table={output} {...props} />;
  }
  if (isTables(output)) {
    return <TitledTables tables={output.tables} {...props} />;
  }
  if (!isFindings(output)) {
    return <PlainText text={withoutColors(stdout || stderr)} />;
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
