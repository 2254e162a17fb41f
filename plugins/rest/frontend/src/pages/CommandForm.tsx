import { useContext, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { events, outputOf, queryOf, run, type Reply, type Values } from '../api';
import { ClusterContext, versionOf } from '../clusterState';
import { hasAdminFlag, isSecret, type Argument, type Command } from '../commandModel';
import { useSectionNote } from '../configSections';
import { dateTime } from '../format';
import { SessionContext } from '../hooks';
import { maskedIf, useSensitive } from '../optionCheck';
import { messageOfFailure, watchReply, type Message } from '../outcome';
import type { Section } from '../pageModel';
import { ReplyView, VIEWS, type View } from '../parts/ReplyView';
import { Confirm } from '../parts/Confirm';
import { CommandLine, MessageView } from '../parts/Notes';
import { StructuredOutput } from '../parts/StructuredOutput';
import { SuggestionsContext, type Suggestion } from '../suggestions';

interface Outcome {
  /** Identifies the run, so that a late reply to other values is dropped. */
  request?: symbol;
  /** The version of the cluster when the command was sent. */
  version?: string;
  reply?: Reply; failure?: Message; overdue?: Message; isRunning?: boolean; time?: number;
}

const OUTDATED: Message = { text: 'This result is outdated, because the cluster has changed. Run the command again.', mood: 'warn' };

const MAX_QUERY_LENGTH = 8000;

const TYPE_HINTS: Record<string, string | undefined> = {
  CephInt: 'whole number', CephFloat: 'number', CephPoolname: 'pool name', CephObjectname: 'object name', CephOsdName: 'e.g. osd.3',
  CephPgid: 'e.g. 1.2f', CephName: 'e.g. mon.a', CephIPAddr: 'e.g. 192.0.2.1', CephEntityAddr: 'e.g. 192.0.2.1:6800/0', CephUUID: 'UUID',
  CephFilepath: 'path',
};

/** What an empty field shows. */
function hintOf({ type, schema, example }: Argument, suggestion?: Suggestion): string {
  if (suggestion?.example || example) {
    return `e.g. ${suggestion?.example || example}`;
  }
  if (suggestion?.choices?.length) {
    return 'choose or type';
  }
  if (schema.items) {
    return schema.items.enum?.join(' ') ?? 'values separated by spaces';
  }
  const hasRange = schema.minimum !== undefined && schema.maximum !== undefined;
  return hasRange ? `${schema.minimum} to ${schema.maximum}` : TYPE_HINTS[type] ?? '';
}

interface FieldProps { argument: Argument; initial?: Values[string]; isCompact?: boolean }

export function Field({ argument, initial = '', isCompact }: FieldProps) {
  const text = [initial].flat().join(' ');
  const { name, required, schema, description } = argument;
  const suggestion = useContext(SuggestionsContext).get(name);
  const listId = useId();
  const help = description && <small class="faint">{description}</small>;
  if (schema.type === 'boolean') {
    return (
      <label class="flag">
        <span class="tick"><input type="checkbox" name={name} defaultChecked={text === 'true'} />{name}</span>{help}
      </label>
    );
  }
  // Preact's types reject an input whose type is a union, so it is cast below.
  const kind = isSecret(argument) ? 'password' : ['integer', 'number'].includes(schema.type) ? 'number' : 'text';
  return (
    <label title={isCompact ? description : undefined}>
      <span>{name}{!required && !isCompact && <small class="faint"> optional</small>}</span>
      {schema.enum
        ? <select name={name} required={required}>
          {['', ...schema.enum].map((choice) => <option selected={choice === text}>{choice}</option>)}
        </select>
        : <input name={name} required={required} placeholder={hintOf(argument, suggestion)} type={kind as 'text'} defaultValue={text}
          list={suggestion?.choices && listId}
          min={schema.minimum} max={schema.maximum} step={schema.type === 'number' ? 'any' : 1} autocomplete="off" />}
      {suggestion?.choices && <datalist id={listId}>{suggestion.choices.map((choice) => <option value={choice} />)}</datalist>}
      {!isCompact && help}
      {suggestion?.problem && <small class="faint" title={suggestion.problem}>The choices are not available.</small>}
    </label>
  );
}

export function valuesOf(form: HTMLFormElement, fields: Argument[]): Values {
  const typed = new FormData(form);
  const values: Values = typed.get('inbuf') ? { inbuf: String(typed.get('inbuf')) } : {};
  for (const { name, required, schema } of fields) {
    const text = String(typed.get(name) ?? '');
    if (text || (required && schema.type === 'boolean')) {
      values[name] = schema.type === 'boolean' ? text !== '' : schema.items ? text.trim().split(/\s+/) : text;
    }
  }
  return values;
}

function obstacleOf(command: Command, values: Values, isReadOnly: boolean): string {
  if (command.shell_only) {
    return 'This command needs rights that the console does not have, such as to read keys or install code. Run it in a shell.';
  }
  if (hasAdminFlag(command.prefix, values)) {
    return 'These flags need rights that the console does not have. Run the command in a shell.';
  }
  if (isReadOnly && command.needs_full_key) {
    return 'This command requires a full API key.';
  }
  return isReadOnly && queryOf(values).length > MAX_QUERY_LENGTH ? 'Input of this length requires a full API key.' : '';
}

function fieldsOf(command: Command, section?: Section): Argument[] {
  const isListed = ({ name, required }: Argument) => required || !section?.fields.length || section.fields.includes(name);
  return command.arguments.filter(isListed).filter(({ name }) => name !== 'format' && !Object.hasOwn(section?.args ?? {}, name));
}

function StructuredResult({ reply, time, section }: { reply: Reply; time: number; section: Section }) {
  const card = useRef<HTMLElement>(null);
  // On a phone, the form fills the screen.
  useLayoutEffect(() => void card.current!.querySelector('.verdict')?.scrollIntoView({ block: 'nearest' }), []);
  return (
    <section ref={card} class="card" aria-label="Result">
      {reply.stdout && reply.stderr && <p role="status">{reply.stderr}</p>}
      <StructuredOutput label="Result" view="table" section={section} reply={reply} />
      <small class="faint">As of {dateTime(time)}</small>
    </section>
  );
}

function Failure({ message }: { message: Message }) {
  const box = useRef<HTMLDivElement>(null);
  // A long form fills the screen.
  useLayoutEffect(() => void box.current!.scrollIntoView({ block: 'nearest' }), [message]);
  return <div ref={box}><MessageView message={message} /></div>;
}

/** Ceph's reply to 'config set' is empty, even if another section overrides the value. */
function Overrides({ values, isSensitive }: { values: Values; isSensitive: boolean }) {
  const text = useSectionNote('config set', values, isSensitive);
  return text ? <MessageView message={{ text, mood: 'warn' }} /> : null;
}

/** On a module's page, the section declares how the form is shown. */
export function CommandForm({ command, section, initial = {} }: { command: Command; section?: Section; initial?: Values }) {
  const form = useRef<HTMLFormElement>(null);
  const runButton = useRef<HTMLButtonElement>(null);
  const [values, setValues] = useState<Values>({});
  const [view, setView] = useState<View>('Text');
  const [isAsking, setAsking] = useState(false);
  const [outcome, setOutcome] = useState<Outcome>({});
  const { read_only: isReadOnly } = useContext(SessionContext);
  const onlyReads = !/[wx]/.test(command.perm);
  const obstacle = obstacleOf(command, values, isReadOnly);
  const fields = fieldsOf(command, section);
  const isStructured = section?.output === 'structured';
  const isSensitive = useSensitive(command.prefix, values);
  const version = versionOf(useContext(ClusterContext));
  // The reply to a change describes that change, and stays true.
  const isOutdated = onlyReads && outcome.reply !== undefined && outcome.version !== version;
  // Editing discards the result, and the result of a change must not be missed.
  const isLocked = outcome.isRunning && !onlyReads;
  const read = (element: HTMLFormElement) => setValues({ ...valuesOf(element, fields), ...section?.args });
  useLayoutEffect(() => setOutcome({}), [JSON.stringify(values)]);
  useLayoutEffect(() => {
    read(form.current!);
    if (!section) {
      form.current!.querySelector<HTMLElement>('input, select, .main')?.focus();
    }
  }, [JSON.stringify(fields)]);

  async function send(wanted: View) {
    const request = Symbol();
    const update = (next: Outcome) => setOutcome((current) => (current.request === request ? { ...next, request, version } : current));
    setOutcome({ request, isRunning: true });
    // Proxies log URLs, but a read-only key cannot send a POST request.
    const fitsInUrl = onlyReads && !command.arguments.some(isSecret) && (isReadOnly || !values.inbuf);
    const format = isStructured ? 'table-json' : wanted === 'Text' ? 'plain' : 'json';
    const pending = run(command.prefix, { ...values, format }, fitsInUrl);
    update(await watchReply(pending, !onlyReads, (overdue) => update({ overdue })).then(
      (reply) => ({ reply, time: Date.now() }),
      (error) => ({ failure: messageOfFailure(error, !onlyReads), reply: outputOf(error), time: Date.now() })));
    if (!onlyReads) {
      events.dispatchEvent(new Event('changed'));
    }
  }
  function show(wanted: View) {
    setView(wanted);
    if (onlyReads && outcome.reply) {
      void send(wanted); // Text and JSON are two replies. What changes something is never sent twice.
    }
  }
  function submit(event: Event) {
    event.preventDefault();
    if (!onlyReads) {
      runButton.current!.focus(); // The fields are about to be locked, and a locked field would lose the focus.
    }
    return outcome.isRunning || (onlyReads ? send(view) : setAsking(true));
  }
  return (
    <div class="stack">
      <form ref={form} class="card" aria-label={command.prefix} onInput={(event) => read(event.currentTarget)} onSubmit={submit}>
        <h2>
          {section?.title || command.prefix} <span class={`badge ${onlyReads ? '' : 'warn'}`}>{onlyReads ? 'read' : 'write'}</span>
        </h2>
        <p class="faint">{command.help}</p>
        {section?.input_label && <label inert={isLocked}>{section.input_label}<textarea name="inbuf" rows={4} spellcheck={false} /></label>}
        <div class="fields optional" inert={isLocked}>
          {fields.map((one) => <Field key={one.name} argument={one} initial={initial[one.name]} />)}
        </div>
        {!onlyReads && !section && (
          <details inert={isLocked}><summary>Input data (ceph -i)</summary><textarea name="inbuf" aria-label="Input" rows={5} /></details>
        )}
        <CommandLine command={maskedIf(isSensitive, command)} values={values} />
        {outcome.overdue && <MessageView message={outcome.overdue} />}
        <div class="bar">
          <button ref={runButton} class="main" disabled={obstacle !== ''}>{outcome.isRunning ? 'Running…' : 'Run'}</button>
          <span class="faint grow">{obstacle || (section?.input_label && onlyReads && 'This changes nothing in the cluster.')}</span>
          {!section && VIEWS.map((name) => (
            <button type="button" aria-pressed={name === view} onClick={() => show(name)}>{name}</button>
          ))}
        </div>
      </form>
      {outcome.failure && <Failure message={outcome.failure} />}
      {command.prefix === 'config set' && outcome.reply && !outcome.failure && <Overrides {...{ values, isSensitive }} />}
      {isOutdated && <MessageView message={OUTDATED} />}
      {outcome.reply && (
        <div class={isOutdated ? 'outdated' : undefined}>
          {isStructured
            ? <StructuredResult reply={outcome.reply} time={outcome.time!} section={section} />
            : <ReplyView prefix={command.prefix} reply={outcome.reply} view={view} />}
        </div>
      )}
      {isAsking && (
        <Confirm change={{ ...command, values }} onAnswer={(isMeant) => (setAsking(false), isMeant && send(view))} />
      )}
    </div>
  );
}
