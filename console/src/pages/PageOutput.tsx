import type { FunctionComponent } from 'preact';
import { useContext, useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { events, outputOf, run, sentence, type Reply, type Values } from '../api';
import { dateTime } from '../format';
import { SessionContext, useRepeat } from '../hooks';
import { limitsOf, RatiosContext, valueOf } from '../limits';
import { setInputs, type RowAction, type Section, type TableView } from '../pageModel';
import { Bars } from '../parts/Bars';
import { useChange, type Ask } from '../parts/Confirm';
import { HintedTable, isTable, type Cell, type Table, type ViewProps } from '../parts/HintedTable';
import { Problem } from '../parts/Notes';
import { Lines, List, problemOf, Tiles, withColumns } from '../parts/TableViews';
import { lineOf, type Command } from './CommandForm';
import { linkTo } from './Commands';

const RETRY_SECONDS = 5;
const MAX_TEXT_LENGTH = 100_000;
const VIEWS: Record<TableView, FunctionComponent<ViewProps>> = { table: HintedTable, list: List, tiles: Tiles, bars: Bars, lines: Lines };

interface Call {
  prefix: string;
  values: Values;
  /** The command line, which identifies the call. */
  line: string;
  /** The required arguments that have no value. */
  missing: string[];
}

/** If a call fails without output, the last reply stays and is stale. */
interface Output { reply?: Reply; time?: number; failure?: string; isStale?: boolean }

function outputFrom(reply: Reply | undefined, failure = ''): Output {
  return reply ? { reply, time: Date.now(), failure, isStale: false } : { failure, isStale: true };
}

/** A call with those of the values that the command declares. */
export function callOf(command: Command, available: Values): Call {
  const has = ({ name }: { name: string }) => Object.hasOwn(available, name);
  const values = Object.fromEntries(command.arguments.filter(has).map(({ name }) => [name, available[name]]));
  const missing = command.arguments.filter((argument) => argument.required && !has(argument)).map(({ name }) => name);
  return { prefix: command.prefix, values, line: lineOf(command, values), missing };
}

/** Repeats each distinct call, one at a time. The interval starts when a call ends, so a slow command cannot occupy its module. */
export function useOutputs(calls: Call[], seconds: number): Map<string, Output> {
  const [outputs, setOutputs] = useState(new Map<string, Output>());
  const dueTimes = useRef(new Map<string, number>());
  const ending = useMemo(() => new AbortController(), []);
  useEffect(() => {
    // A new map, so that a call that is running now is repeated too.
    events.addEventListener('changed', () => (dueTimes.current = new Map()), ending);
    return () => ending.abort();
  }, []);
  useRepeat(calls.map(({ line }) => line).join('\n'), async () => {
    const [due, start] = [dueTimes.current, performance.now()];
    for (const { prefix, values, line } of calls) {
      if (!ending.signal.aborted && (due.get(line) ?? 0) <= start) {
        const output: Output = await run(prefix, { ...values, format: 'table-json' }, true)
          .then((reply) => outputFrom(reply), (error) => outputFrom(outputOf(error), sentence(error)));
        due.set(line, performance.now() + 1000 * (output.failure ? Math.min(seconds, RETRY_SECONDS) : seconds));
        setOutputs((known) => new Map(known).set(line, { ...known.get(line), ...output }));
      }
    }
  }, 0.25);
  return outputs;
}

interface RowButtonsProps { actions: RowAction[]; cells: Values; commands: Command[]; inputs: Values; onRun: Ask }

/** An action has no button in a row that lacks the cells that it needs. */
function RowButtons({ actions, cells, commands, inputs, onRun }: RowButtonsProps) {
  const { read_only: isReadOnly } = useContext(SessionContext);
  function button({ title, command: prefix, input }: RowAction) {
    if (input) {
      const isOffered = Object.hasOwn(cells, input) && String(inputs[input]) !== cells[input];
      return isOffered && <button onClick={() => setInputs({ ...inputs, [input]: cells[input] })}>{title}</button>;
    }
    const command = commands.find((one) => one.prefix === prefix);
    if (!command) {
      return null;
    }
    const { values, line, missing } = callOf(command, cells);
    const ask = () => onRun(prefix, values, { line, help: command.help });
    return missing.length === 0 && <button disabled={isReadOnly && command.needs_full_key} title={line} onClick={ask}>{title}</button>;
  }
  return <span class="buttons">{actions.map(button)}</span>;
}

interface TableProps extends Pick<RowButtonsProps, 'commands' | 'inputs' | 'onRun'> {
  label: string; view: TableView; section: Section; table: Table
}

function TableOutput({ label, view, section, table, ...context }: TableProps) {
  const { columns: keys, thresholds, actions } = section;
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
    return <RowButtons actions={actions} cells={Object.fromEntries(cells)} {...context} />;
  }
  const View = VIEWS[view];
  const unknown = thresholds.find((threshold) => valueOf(threshold, ratios) === undefined);
  return (
    <>
      {unknown && <p class="note warn">The cluster's {unknown.from} ratio is unknown, so the values are not compared with it.</p>}
      <View label={label} table={shown} buttons={actions.length > 0 ? buttons : undefined} />
    </>
  );
}

interface SectionProps { section: Section; view: TableView; call: Call; output?: Output; commands: Command[]; inputs: Values }

export function OutputSection({ section, view, call, output = {}, commands, inputs }: SectionProps) {
  const [ask, dialog] = useChange();
  const { reply, time, failure, isStale } = output;
  const label = section.title || section.command;
  const isBare = view === 'tiles' && isTable(reply?.output);
  const waiting = call.missing.length > 0 ? `Enter ${call.missing.join(' and ')} above.` : 'Loading…';
  return (
    <section class={isBare ? 'stack' : 'card'} aria-label={label}>
      {(section.title || !isBare) && <h2>{label} <small><a href={linkTo(call.prefix)}>{call.line}</a></small></h2>}
      <Problem text={isStale && time ? `${failure}\nThe data below is from ${dateTime(time)}.` : failure} />
      {!reply && !failure && <p class="faint">{waiting}</p>}
      {reply && (
        <div class={isStale ? 'stale' : undefined}>
          {isTable(reply.output)
            ? <TableOutput label={label} view={view} section={section} table={reply.output} onRun={ask} {...{ commands, inputs }} />
            : <pre>{(reply.stdout || reply.stderr).slice(0, MAX_TEXT_LENGTH)}</pre>}
        </div>
      )}
      {dialog}
    </section>
  );
}
