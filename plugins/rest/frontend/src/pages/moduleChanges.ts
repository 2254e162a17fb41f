// The buttons that reload, roll back, enable and disable a module.
import { get, type Values } from '../api';
import { argumentsOf } from '../commandModel';
import { readSettled, type Message } from '../outcome';
import type { Ask } from '../parts/Change';
import type { ModulePackage, ModuleStatus } from '../replies';

const EFFECTS: Record<string, string | undefined> = {
  grant: 'That version has more access than the present one.',
  restore_data: 'Its stored data will be replaced with a copy that the older version can read, so it will lack what it has stored since.',
  force: 'Its stored data has a newer format and no older copy, so that version may misread it.',
};

async function readState(name: string, wanted: string): Promise<Message> {
  const read = async () => (await get<ModuleStatus[]>('module')).find((module) => module.name === name);
  const module = await readSettled(read, (one) => one?.state === wanted || (wanted === 'running' && one?.state === 'failed'));
  if (module?.state === wanted) {
    return { text: `Module ${name} is now ${wanted}.`, mood: 'good' };
  }
  const text = `Module ${name} is not ${wanted}. Its state is '${module?.state ?? 'unknown'}'. ${module?.reason ?? ''}`;
  return { text: text.trim(), mood: module?.state === 'failed' ? 'bad' : 'warn' };
}

function askRollback(ask: Ask, module: string, { version, previous_version: previous, rollback_needs: needs }: ModulePackage): void {
  const flags = needs ?? [];
  // The page may be out of date, and must not undo a version that it does not show.
  const values: Values = { module, ...Object.fromEntries(flags.map((flag) => [flag, true])), from: version };
  const effects = needs?.map((flag) => EFFECTS[flag]) ?? ['It is unknown whether that needs flags which only a shell can use.'];
  const text = [`Module “${module}” will return from version ${version} to ${previous} on all managers.`, ...effects].join(' ');
  ask('module rollback', values, {
    arguments: argumentsOf(values, { from: 'optional' }),
    consequence: { text, removes: false, destroys: false },
    obstacle: flags.length > 0 ? 'The console may not restore access or risk data. That needs a cephx key with full rights.' : undefined,
  });
}

/** By the title of the button. */
export function changesOf(ask: Ask, { name, state }: ModuleStatus, installed?: ModulePackage | null): Record<string, () => void> {
  // The console stops together with rest, so it cannot read that state.
  const switchTo = (prefix: string, wanted: string) => () => (
    ask(prefix, { module: name }, { readResult: name === 'rest' ? undefined : () => readState(name, wanted) }));
  const rollback = installed?.previous_version
    ? { [`Roll back to ${installed.previous_version}`]: () => askRollback(ask, name, installed) }
    : {};
  return state === 'disabled'
    ? { ...rollback, Enable: switchTo('mgr module enable', 'running') }
    : { Reload: () => ask('module reload', { module: name }), ...rollback, Disable: switchTo('mgr module disable', 'disabled') };
}
