import { useContext, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { events, outputOf, run, sentence, type Reply, type Values } from '../api';
import { DownContext } from '../clusterState';
import { commandLine } from '../commandLine';
import type { Command } from '../commandModel';
import { dateTime } from '../format';
import { SessionContext, useRepeat } from '../hooks';
import { HostContext, type ModuleHost } from '../moduleHost';
import { isTable } from '../outputModel';
import { setInputs, type RowAction, type Section, type TableView } from '../pageModel';
import { useChange, type Ask } from '../parts/Change';
import { isFindings } from '../parts/Findings';
import { Problem } from '../parts/Notes';
import { StructuredOutput } from '../parts/StructuredOutput';
import { linkTo } from './Commands';

const RETRY_SECONDS = 5;

interface Call {
  prefix: string;
  values: Values;
  /** The command line, or else the prefix and the values. It identifies the call. */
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
export function callOf(host: ModuleHost, command: Command, available: Values): Call {
  const has = ({ name }: { name: string }) => Object.hasOwn(available, name);
  const values = Object.fromEntries(command.arguments.filter(has).map(({ name }) => [name, available[name]]));
  const missing = command.arguments.filter((argument) => argument.required && !has(argument)).map(({ name }) => name);
  const line = commandLine(host, command, values) ?? `${command.prefix} ${JSON.stringify(values)}`;
  return { prefix: command.prefix, values, line, missing };
}

/**
 * Repeats each distinct call, one at a time. The interval starts when a call ends, so a slow command cannot occupy its module.
 * A change of `state` ends the interval.
 */
export function useOutputs(calls: Call[], seconds: number, state = ''): Map<string, Output> {
  const [outputs, setOutputs] = useState(new Map<string, Output>());
  const dueTimes = useRef(new Map<string, number>());
  const ending = useMemo(() => new AbortController(), []);
  // The clean-up of useEffect runs only after the next paint, and until then a closed page could start another call.
  useLayoutEffect(() => {
    // A new map, so that a call that is running now is repeated too.
    events.addEventListener('changed', () => (dueTimes.current = new Map()), ending);
    return () => ending.abort();
  }, []);
  // A page with a long interval must not go on describing a healthy cluster.
  const downCount = useContext(DownContext).osds.size;
  useLayoutEffect(() => void (dueTimes.current = new Map()), [downCount, state]);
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
  const host = useContext(HostContext);
  function button({ title, command: prefix, input }: RowAction) {
    if (input) {
      const isOffered = Object.hasOwn(cells, input) && String(inputs[input]) !== cells[input];
      return isOffered && <button onClick={() => setInputs({ ...inputs, [input]: cells[input] })}>{title}</button>;
    }
    const command = commands.find((one) => one.prefix === prefix);
    if (!command) {
      return null;
    }
    const { values, line, missing } = callOf(host, command, cells);
    const ask = () => onRun(prefix, values, { arguments: command.arguments, help: command.help });
    return missing.length === 0 && <button disabled={isReadOnly && command.needs_full_key} title={line} onClick={ask}>{title}</button>;
  }
  return <span class="buttons">{actions.map(button)}</span>;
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
          <StructuredOutput {...{ label, view, section, reply }}
            rowButtons={(cells) => <RowButtons actions={section.actions} onRun={ask} {...{ cells, commands, inputs }} />} />
        </div>
      )}
      {time && isFindings(reply?.output) && <small class="faint">As of {dateTime(time)}</small>}
      {dialog}
    </section>
  );
}
