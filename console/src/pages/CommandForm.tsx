import { useContext, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { events, outputOf, run, sentence, type Reply, type Values } from '../api';
import { shellLine } from '../format';
import { SessionContext } from '../hooks';
import { ReplyView, VIEWS, type View } from '../parts/ReplyView';
import { Confirm } from '../parts/Confirm';
import { Problem, ShellLine } from '../parts/Notes';
import { SuggestionsContext, type Suggestion } from '../suggestions';

interface Schema { type: string; format?: string; enum?: string[]; minimum?: number; maximum?: number; items?: Schema }
interface Argument { name: string; type: string; required: boolean; schema: Schema }
export interface Command {
  prefix: string; help: string; perm: string; shell_only?: boolean; needs_full_key: boolean; arguments: Argument[]
}

/** How a module's page shows a form. A fixed argument has no field. */
interface Embedding { title: string; fixed: Values; initial: Values }

const HIDDEN = '***';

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
function hintOf({ type, schema }: Argument, suggestion?: Suggestion): string {
  if (suggestion?.example) {
    return `e.g. ${suggestion.example}`;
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

interface FieldProps { argument: Argument; initial?: Values[string]; marksOptional?: boolean }

export function Field({ argument, initial = '', marksOptional = true }: FieldProps) {
  const text = [initial].flat().join(' ');
  const { name, required, schema } = argument;
  const suggestion = useContext(SuggestionsContext).get(name);
  const listId = useId();
  if (schema.type === 'boolean') {
    return <label class="tick"><input type="checkbox" name={name} defaultChecked={text === 'true'} />{name}</label>;
  }
  const kind = isSecret(argument) ? 'password' : ['integer', 'number'].includes(schema.type) ? 'number' : 'text';
  return (
    <label>
      <span>{name}{!required && marksOptional && <small class="faint"> optional</small>}</span>
      {schema.enum
        ? <select name={name} required={required}>
          {['', ...schema.enum].map((choice) => <option selected={choice === text}>{choice}</option>)}
        </select>
        : <input name={name} required={required} placeholder={hintOf(argument, suggestion)} type={kind} defaultValue={text}
          list={suggestion?.choices && listId}
          min={schema.minimum} max={schema.maximum} step={schema.type === 'number' ? 'any' : 1} autocomplete="off" />}
      {suggestion?.choices && <datalist id={listId}>{suggestion.choices.map((choice) => <option value={choice} />)}</datalist>}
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
  const words = command.arguments.flatMap(({ name, required, schema }) => {
    const value = values[name] ?? (required ? name.toUpperCase() : []);
    const option = `--${name.replaceAll('_', '-')}`;
    const isPlain = required || schema.items || schema.enum;
    const isFlag = schema.type === 'boolean' && !required && String(value) === 'true';
    return isFlag ? [option] : [value].flat().map((one) => (isPlain ? `${one}` : `${option}=${one}`));
  });
  return shellLine(['ceph', ...command.prefix.split(' '), ...words, ...(values.inbuf ? ['-i', 'FILE'] : [])]);
}

export function CommandForm({ command, embedding }: { command: Command; embedding?: Embedding }) {
  const form = useRef<HTMLFormElement>(null);
  const [values, setValues] = useState<Values>({});
  const [view, setView] = useState<View>('Text');
  const [isAsking, setAsking] = useState(false);
  const [outcome, setOutcome] = useState<{ reply?: Reply; failure?: string; isRunning?: boolean }>({});
  const { read_only: isReadOnly } = useContext(SessionContext);
  const onlyReads = !/[wx]/.test(command.perm);
  const obstacle = command.shell_only ? 'This command gives access to cephx keys or stored secrets. Run it with the ceph CLI.'
    : isReadOnly && command.needs_full_key ? 'This command requires a full API key.' : '';
  const shown = withoutSecrets(command, values);
  const line = lineOf(command, shown);
  const { title, fixed = {}, initial = {} }: Partial<Embedding> = embedding ?? {};
  const fields = command.arguments.filter(({ name }) => name !== 'format' && !Object.hasOwn(fixed, name));
  const read = (element: HTMLFormElement) => setValues({ ...valuesOf(element, fields), ...fixed });
  useLayoutEffect(() => {
    read(form.current!);
    if (!embedding) {
      form.current!.querySelector<HTMLElement>('input, select, .main')?.focus();
    }
  }, [JSON.stringify(fields)]);

  async function send(wanted: View) {
    setOutcome({ isRunning: true });
    const fitsInUrl = onlyReads && !command.arguments.some(isSecret);
    setOutcome(await run(command.prefix, { ...values, format: wanted === 'Text' ? 'plain' : 'json' }, fitsInUrl)
      .then((reply) => ({ reply }), (error) => ({ failure: sentence(error), reply: outputOf(error) })));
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
        <h2>{title || command.prefix} <span class={`badge ${onlyReads ? 'good' : 'warn'}`}>{onlyReads ? 'read' : 'write'}</span></h2>
        <p class="faint">{command.help}</p>
        <div class="fields">{fields.map((one) => <Field key={one.name} argument={one} initial={initial[one.name]} />)}</div>
        {!onlyReads && !embedding && (
          <details><summary>Input data (ceph -i)</summary><textarea name="inbuf" aria-label="Input" rows={5} /></details>
        )}
        <ShellLine line={line} />
        <div class="bar">
          <button class="main" disabled={obstacle !== ''}>{outcome.isRunning ? 'Running…' : 'Run'}</button>
          <span class="faint grow">{obstacle}</span>
          {!embedding && VIEWS.map((name) => (
            <button type="button" aria-pressed={name === view} onClick={() => show(name)}>{name}</button>
          ))}
        </div>
      </form>
      <Problem text={outcome.failure} />
      {outcome.reply && <ReplyView reply={outcome.reply} view={view} />}
      {isAsking && (
        <Confirm change={{ ...command, values: shown, line }} onAnswer={(isMeant) => (setAsking(false), isMeant && send(view))} />
      )}
    </div>
  );
}
