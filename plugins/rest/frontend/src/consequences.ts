import type { Values } from './api';

// Only what the host's assessment does not report. {name} stands for an argument's value.
const LOSSES: [RegExp, string][] = [
  [/^osd pool rmsnap$/, 'Snapshot {snap} of pool {pool} will be lost.'],
  [/^osd lost$/, 'All data on OSD {id} will be lost. Data with no replica on another OSD cannot be recovered.'],
  [/^osd force-create-pg$/, 'All objects in PG {pgid} will be lost.'],
  [/^fs subvolume rm$/, 'Subvolume {sub_name} of {vol_name} and all its files will be lost.'],
  [/^rbd task add remove$/, 'Image {image_spec} will be lost.'],
  [/^orch device zap$/, 'All data on {path} of {hostname} will be lost.'],
  [/^mon (rm|remove)$/, 'Monitor {name} will be removed. The cluster stops unless a majority of the others is up.'],
];

const CHANGES: [RegExp, string][] = [
  [/^mgr module enable$/, 'Module {module} will start.'],
  [/^mgr module disable$/, 'Module {module} and its commands and services will stop. Its options and stored data are kept.'],
  [/^module reload$/, 'Module {module} will restart from its files. Its in-memory state will be lost.'],
  [/^module rollback$/, 'Module {module} will return to its previous version on all managers.'],
  [/^module schedule run$/, 'Schedule {schedule} of module {module} will run now.'],
  [/^module schedule pause$/, 'Schedule {schedule} of module {module} will not run until it is resumed.'],
  [/^module schedule resume$/, 'Schedule {schedule} of module {module} will run again.'],
  [/^module job pause$/, 'Job {job} will start no further step until it is resumed. Changes that it has made stay in effect.'],
  [/^module job resume$/, 'Job {job} of module {module} will continue.'],
  [/^module job cancel$/, 'Job {job} of module {module} will be cancelled. It cannot be resumed.'],
  [/^config set$/, '{name} will be set to {value} for {who}.'],
  [/^config rm$/, '{name} will be removed for {who}.'],
  [/^mgr fail$/, 'A standby manager will become active. The console will be at its address.'],
];

const REMOVES = /\b(rm\w*|remove|del|delete|destroy|purge|zap|prune|clear|reset|erase)\b/;

// Many other commands remove only a flag or a setting, which another command brings back.
const DESTROYS = /^(osd (rm|purge|destroy|pool (rm|delete))|fs (rm|reset|(volume|subvolume|subvolumegroup)( \w+)? rm)|crash (rm|prune))$/;

export interface Consequence {
  text: string;
  /** An incomplete assessment then needs an override. */
  removes: boolean;
  /** It cannot be undone. */
  destroys: boolean;
}

const harmless = (text: string): Consequence => ({ text, removes: false, destroys: false });

function consequenceOfMode({ module, mode }: Values): string {
  if (mode !== 'observe') {
    return `Module “${module}” will change the cluster from now on. Actions that were only recorded will not be replayed.`;
  }
  const lockout = module === 'rest' ? ' The console will be unable to make changes, including switching back.' : '';
  return `Changes that module “${module}” asks for will be recorded and not sent.${lockout}`;
}

/** What a command does, in words that name what is lost. */
export function consequenceOf(prefix: string, values: Values, help = ''): Consequence {
  if (prefix === 'module mode') {
    return harmless(consequenceOfMode(values));
  }
  if (prefix === 'mgr module disable' && values.module === 'rest') {
    return harmless("This console and the REST API will stop. To start them again, run 'ceph mgr module enable rest' in a shell.");
  }
  const quoted = (value: Values[string]) => `“${[value].flat().join(', ')}”`;
  const known = [...LOSSES, ...CHANGES].find(([words]) => words.test(prefix));
  if (known) {
    const isLoss = LOSSES.includes(known);
    return { text: known[1].replace(/\{(\w+)\}/g, (_blank, name: string) => quoted(values[name])), removes: isLoss, destroys: isLoss };
  }
  // Help with placeholders, such as 'set <key>', says less than the command line.
  const text = /<\w+>/.test(help) ? '' : help.replace(/^./, (first) => first.toUpperCase());
  return { text, removes: REMOVES.test(prefix.replaceAll('_', ' ')), destroys: DESTROYS.test(prefix) };
}
