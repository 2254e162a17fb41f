import { useContext, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { events, outputOf, queryOf, run, sentence, type Reply, type Values } from '../api';
import type { Argument, Command } from '../commandModel';
import { dateTime, shellLine } from '../format';
import { SessionContext } from '../hooks';
import type { Section } from '../pageModel';
import { ReplyView, VIEWS, type View } from '../parts/ReplyView';
import { Confirm } from '../parts/Confirm';
import { Problem, ShellLine } from '../parts/Notes';
import { StructuredOutput } from '../parts/StructuredOutput';
import { SuggestionsContext, type Suggestion } from '../suggestions';

interface Outcome { reply?: Reply; failure?: string; isRunning?: boolean; time?: number }

const HIDDEN = '***';
const MAX_QUERY_LENGTH = 8000;

const TYPE_HINTS: Record<string, string | undefined> = {
  CephInt: 'whole number', CephFloat: 'number', CephPoolname: 'pool name', CephObjectname: 'object name', CephOsdName: 'e.g. osd.3',
  CephPgid: 'e.g. 1.2f', CephName: 'e.g. mon.a', CephIPAddr: 'e.g. 192.0.2.1', CephEntityAddr: 'e.g. 192.0.2.1:6800/0', CephUUID: 'UUID',
  CephFilepath: 'path',
};

const isSecret = ({ schema }: Argument) => (schema.items ?? schema).format === 'password';

/** The values as the page may show them. */
function withoutSecrets(command: Command, values: Values): Values {
  const secrets = command.arguments.filter((argument) => isSecret(argument) && argument.name in values);
  return { ...values, ...Object.fromEntries(secrets.map(({ name }) => [name, HIDDEN])) };
}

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

/** What is required goes by position; the rest by name, for one before it may be left out. */
export function lineOf(command: Command, values: Values): string {
  const words = command.arguments.flatMap(({ name, required, schema }, index) => {
    const value = values[name] ?? (required ? name.toUpperCase() : []);
    const option = `--${name.replaceAll('_', '-')}`;
    const earlier = command.arguments.slice(0, index);
    const isPlainChoice = schema.enum && (earlier.every((one) => one.required) || String(value).startsWith('--'));
    const isPlain = required || isPlainChoice || (schema.items && !earlier.some((one) => one.schema.items));
    const isFlag = schema.type === 'boolean' && !required && String(value) === 'true';
    return isFlag ? [option] : [value].flat().map((one) => (isPlain ? `${one}` : `${option}=${one}`));
  });
  return shellLine(['ceph', ...command.prefix.split(' '), ...words, ...(values.inbuf ? ['-i', 'FILE'] : [])]);
}

function obstacleOf(command: Command, values: Values, isReadOnly: boolean): string {
  if (command.shell_only) {
    return 'This command needs rights that the console does not have, such as to read keys or install code. Run it with the ceph CLI.';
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

/** On a module's page, the section declares how the form is shown. */
export function CommandForm({ command, section, initial = {} }: { command: Command; section?: Section; initial?: Values }) {
  const form = useRef<HTMLFormElement>(null);
  const [values, setValues] = useState<Values>({});
  const [view, setView] = useState<View>('Text');
  const [isAsking, setAsking] = useState(false);
  const [outcome, setOutcome] = useState<Outcome>({});
  const { read_only: isReadOnly } = useContext(SessionContext);
  const onlyReads = !/[wx]/.test(command.perm);
  const obstacle = obstacleOf(command, values, isReadOnly);
  const shown = withoutSecrets(command, values);
  const line = lineOf(command, shown);
  const fields = fieldsOf(command, section);
  const isStructured = section?.output === 'structured';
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
    const running = { isRunning: true };
    setOutcome(running);
    // Proxies log URLs, but a read-only key cannot send a POST request.
    const fitsInUrl = onlyReads && !command.arguments.some(isSecret) && (isReadOnly || !values.inbuf);
    const format = isStructured ? 'table-json' : wanted === 'Text' ? 'plain' : 'json';
    const result = await run(command.prefix, { ...values, format }, fitsInUrl)
      .then((reply) => ({ reply }), (error) => ({ failure: sentence(error), reply: outputOf(error) }));
    setOutcome((current) => (current === running ? { ...result, time: Date.now() } : current));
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
        <ShellLine line={line} />
        <div class="bar">
          <button class="main" disabled={obstacle !== ''}>{outcome.isRunning ? 'Running…' : 'Run'}</button>
          <span class="faint grow">{obstacle || (section?.input_label && onlyReads && 'This changes nothing in the cluster.')}</span>
          {!section && VIEWS.map((name) => (
            <button type="button" aria-pressed={name === view} onClick={() => show(name)}>{name}</button>
          ))}
        </div>
      </form>
      <Problem text={outcome.failure} />
      {outcome.reply && (isStructured
        ? <StructuredResult reply={outcome.reply} time={outcome.time!} section={section} />
        : <ReplyView reply={outcome.reply} view={view} />)}
      {isAsking && (
        <Confirm change={{ ...command, values: shown, line }} onAnswer={(isMeant) => (setAsking(false), isMeant && send(view))} />
      )}
    </div>
  );
}
