import type { ComponentChildren } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { get, type Values } from '../api';
import { ClusterContext } from '../clusterState';
import { commandLine } from '../commandLine';
import { argumentsOf, HIDDEN } from '../commandModel';
import { maskedSettingsFor, readSettings, settingFor } from '../configSections';
import { SessionContext, useLive } from '../hooks';
import { HostContext, type ModuleHost } from '../moduleHost';
import { readSettled, type Message } from '../outcome';
import type { Ask } from '../parts/Change';
import { CommandLine, MessageView } from '../parts/Notes';

/** The section that the console sets, which all managers share. */
const SHARED = 'mgr';
const RELOAD = 'The module may use the old value until it is reloaded.';

type Option = Record<'name' | 'type' | 'value' | 'default' | 'allowed' | 'description', string>
  & { sensitive: boolean; needs_reload: boolean; problem: string | null; secret?: boolean; is_set?: boolean };

function describeValue({ value, sensitive, default: fallback }: Option): string {
  const quoted = `“${sensitive ? HIDDEN : value || fallback}”`;
  return value ? quoted : `its default${fallback && `, ${quoted}`}`;
}

/** The console neither shows nor takes the value. */
function Secret({ module, option }: { module: string; option: Option }) {
  const values = { module, option: option.name };
  return (
    <div class="option secret">
      <div>
        <p>{option.name} <span class={option.is_set ? 'badge info' : 'badge'}>secret, {option.is_set ? 'set' : 'not set'}</span></p>
        <small class="faint">{option.description}</small>
      </div>
      <CommandLine command={{ prefix: 'module secret set', arguments: argumentsOf(values) }} values={{ ...values, inbuf: true }} />
    </div>
  );
}

/** What the user has typed, and the value that it replaces. */
interface Draft { text: string; base: string }

function Field({ option, onSave }: { option: Option; onSave: (value: string, onSaved: () => void) => void }) {
  const [draft, setDraft] = useState<Draft>();
  const { read_only: isReadOnly } = useContext(SessionContext);
  const value = draft?.text ?? option.value;
  const isChanged = value !== option.value;
  const range = /^([^|]*)\.\.([^|]*)$/.exec(option.allowed);
  const choices = option.type === 'bool' ? ['true', 'false'] : range ? [] : option.allowed.split('|').filter(Boolean);
  // Preact's types reject an input whose type is a union, so it is cast below.
  const kind = ['int', 'uint', 'float'].includes(option.type) ? 'number' : option.sensitive ? 'password' : 'text';
  function edit({ target }: Event) {
    const text = (target as HTMLInputElement).value;
    setDraft(text === option.value ? undefined : { text, base: draft?.base ?? option.value });
  }
  function submit(event: Event) {
    event.preventDefault();
    return isChanged && onSave(value, () => setDraft((current) => (current === draft ? undefined : current)));
  }
  function control(): ComponentChildren {
    const common = { id: `option-${option.name}`, value, disabled: isReadOnly, onInput: edit };
    if (choices.length > 0) {
      return <select {...common}><option value="">default {option.default}</option>{choices.map((one) => <option>{one}</option>)}</select>;
    }
    // An input element deletes line breaks.
    return `${draft?.base ?? option.value}${option.default}`.includes('\n')
      ? <textarea {...common} class={option.sensitive ? 'masked' : undefined} placeholder={option.default} spellcheck={false} />
      : <input {...common} type={kind as 'text'} min={range?.[1]} max={range?.[2]} step={option.type === 'float' ? 'any' : 1}
        autocomplete="off" placeholder={option.default} />;
  }
  return (
    <form class="option" onSubmit={submit}>
      <div>
        <label for={`option-${option.name}`}>{option.name}</label>
        <small class="faint">
          {option.description} ({option.type}{range?.[1] && `, min ${range[1]}`}{range?.[2] && `, max ${range[2]}`})
        </small>
      </div>
      {control()}
      {/* A button with the attribute 'disabled' would lose the focus after a save. */}
      <button aria-disabled={!isChanged} aria-label={`Save ${option.name}`}>Save</button>
      {isChanged && draft?.base !== option.value && (
        <p class="note warn">The option has changed to {describeValue(option)} since you began to edit it.</p>
      )}
      {option.problem && <MessageView message={{ text: option.problem, mood: 'warn' }} />}
      {option.needs_reload && <p class="note warn">{RELOAD}</p>}
    </form>
  );
}

/** The value that the active manager has after a save, and the section that it comes from, if that is not the shared one. */
async function readApplied(host: ModuleHost, manager: string, module: string, before: Option): Promise<Message> {
  const name = `mgr/${module}/${before.name}`;
  const settings = await readSettings(host, SHARED, name);
  const plain = settings && settingFor(`mgr.${manager}`, settings);
  const candidates = [plain, ...maskedSettingsFor(`mgr.${manager}`, settings ?? [])];
  const findSource = ({ value }: Option) => candidates.findIndex((one) => value === (one?.value ?? ''));
  const isApplied = (option: Option) => (settings ? findSource(option) >= 0 : option.value !== before.value);
  const read = async () => (await get<Option[]>(`module/${module}/option`)).find((one) => one.name === before.name) ?? before;
  const option = await readSettled(read, isApplied);
  const removal: Values = { who: (candidates[findSource(option)] ?? plain)?.who ?? SHARED, name };
  const warnings = [
    !isApplied(option) && 'The manager has not applied a new value.',
    removal.who !== SHARED && `That value is set for ${removal.who}. To remove it, run: ${
      commandLine(host, { prefix: 'config rm', arguments: argumentsOf(removal) }, removal)}`,
    option.problem,
    option.needs_reload && RELOAD,
  ].filter(Boolean);
  return { text: [`${option.name} is now ${describeValue(option)}.`, ...warnings].join('\n'), mood: warnings.length > 0 ? 'warn' : 'good' };
}

/** A form made of a module's declarations. An empty field is the default. */
export function Options({ module, onChange }: { module: string; onChange: Ask }) {
  const [options = []] = useLive<Option[]>(`module/${module}/option`, 2, ['changed']);
  const host = useContext(HostContext);
  const manager = useContext(ClusterContext).status?.active_manager ?? '';
  function save(option: Option, value: string, onSaved: () => void) {
    const values = { who: SHARED, name: `mgr/${module}/${option.name}`, ...(value && { value }) };
    onChange(value ? 'config set' : 'config rm', values, {
      arguments: argumentsOf(values, { value: option.sensitive ? 'secret' : undefined }),
      readResult: () => readApplied(host, manager, module, option).finally(onSaved),
    });
  }
  return (
    <section class="card">
      <h2>Options</h2>
      {options.map((option) => (option.secret
        ? <Secret key={option.name} module={module} option={option} />
        : <Field key={option.name} option={option} onSave={(value, onSaved) => save(option, value, onSaved)} />))}
    </section>
  );
}
