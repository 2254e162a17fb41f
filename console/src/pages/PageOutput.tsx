import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { events, outputOf, run, sentence, type Reply, type Values } from '../api';
import { dateTime } from '../format';
import { useRepeat } from '../hooks';
import type { Section, TableView } from '../pageModel';
import { Bars } from '../parts/Bars';
import { HintedTable, isTable, type Table } from '../parts/HintedTable';
import { Problem } from '../parts/Notes';
import { Lines, List, problemOf, Tiles, withColumns } from '../parts/TableViews';
import { lineOf, type Command } from './CommandForm';
import { linkTo } from './Commands';

const RETRY_SECONDS = 5;
const MAX_TEXT_LENGTH = 100_000;
const VIEWS = { table: HintedTable, list: List, tiles: Tiles, bars: Bars, lines: Lines };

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

function TableOutput({ label, view, keys, table }: { label: string; view: TableView; keys: string[]; table: Table }) {
  const shown = useMemo(() => withColumns(table, keys), [table]);
  const problem = problemOf(view, shown, keys);
  if (problem) {
    return <Problem text={problem} />;
  }
  const View = VIEWS[view];
  return shown.rows.length === 0 && view !== 'table' ? <p class="faint">Nothing to show.</p> : <View label={label} table={shown} />;
}

export function OutputSection({ section, view, call, output = {} }: { section: Section; view: TableView; call: Call; output?: Output }) {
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
            ? <TableOutput label={label} view={view} keys={section.columns} table={reply.output} />
            : <pre>{(reply.stdout || reply.stderr).slice(0, MAX_TEXT_LENGTH)}</pre>}
        </div>
      )}
    </section>
  );
}
