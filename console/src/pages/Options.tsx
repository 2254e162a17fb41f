import { useContext, useState } from 'preact/hooks';
import { shellLine } from '../format';
import { SessionContext, useLive } from '../hooks';
import { ShellLine } from '../parts/Notes';

type Option = Record<'name' | 'type' | 'value' | 'default' | 'allowed' | 'description', string>
  & { sensitive: boolean; secret?: boolean; is_set?: boolean };

/** The console neither shows nor takes the value. */
function Secret({ module, option }: { module: string; option: Option }) {
  return (
    <div class="option secret">
      <div>
        <p>{option.name} <span class={option.is_set ? 'badge info' : 'badge'}>secret, {option.is_set ? 'set' : 'not set'}</span></p>
        <small class="faint">{option.description}</small>
      </div>
      <ShellLine line={shellLine(['ceph', 'module', 'secret', 'set', module, option.name, '-i', 'FILE'])} />
    </div>
  );
}

function Field({ option, onSave }: { option: Option; onSave: (value: string) => void }) {
  const [value, setValue] = useState(option.value);
  const { read_only: isReadOnly } = useContext(SessionContext);
  const range = /^([^|]*)\.\.([^|]*)$/.exec(option.allowed);
  const choices = option.type === 'bool' ? ['true', 'false'] : range ? [] : option.allowed.split('|').filter(Boolean);
  // Preact's types reject an input whose type is a union, so it is cast below.
  const kind = ['int', 'uint', 'float'].includes(option.type) ? 'number' : option.sensitive ? 'password' : 'text';
  const common = {
    id: `option-${option.name}`, value, disabled: isReadOnly, onInput: (event: Event) => setValue((event.target as HTMLInputElement).value),
  };
  return (
    <form class="option" onSubmit={(event) => { event.preventDefault(); onSave(value); }}>
      <div>
        <label for={common.id}>{option.name}</label>
        <small class="faint">
          {option.description} ({option.type}{range?.[1] && `, min ${range[1]}`}{range?.[2] && `, max ${range[2]}`})
        </small>
      </div>
      {choices.length > 0
        ? <select {...common}><option value="">default {option.default}</option>{choices.map((one) => <option>{one}</option>)}</select>
        : <input {...common} type={kind as 'text'} min={range?.[1]} max={range?.[2]} step={option.type === 'float' ? 'any' : 1}
          autocomplete="off" placeholder={option.default} />}
      <button disabled={value === option.value} aria-label={`Save ${option.name}`}>Save</button>
    </form>
  );
}

/** A form made of a module's declarations. An empty field is the default. */
export function Options({ module, onChange }: { module: string; onChange: (prefix: string, values: Record<string, string>) => void }) {
  const [options = []] = useLive<Option[]>(`module/${module}/option`, 2, ['changed']);
  function save({ name }: Option, value: string) {
    onChange(value ? 'config set' : 'config rm', { who: 'mgr', name: `mgr/${module}/${name}`, ...(value && { value }) });
  }
  return (
    <section class="card">
      <h2>Options</h2>
      {options.map((option) => (option.secret
        ? <Secret key={option.name} module={module} option={option} />
        : <Field key={`${option.name} ${option.value}`} option={option} onSave={(value) => save(option, value)} />))}
    </section>
  );
}
