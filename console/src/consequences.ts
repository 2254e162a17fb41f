import type { Values } from './api';

// {name} stands for an argument's value.
const LOSSES: [RegExp, string][] = [
  [/^osd pool (rm|delete)$/, 'Pool {pool} and every object, image and file in it will be lost.'],
  [/^osd pool rmsnap$/, 'Snapshot {snap} of pool {pool} will be lost.'],
  [/^osd (destroy|purge|lost)$/, 'All data on OSD {id} will be lost. Data with no replica on another OSD cannot be recovered.'],
  [/^osd force-create-pg$/, 'All objects in PG {pgid} will be lost.'],
  [/^fs volume rm$/, 'File system {vol_name}, its pools and all its files will be lost.'],
  [/^fs (rm|reset)$/, 'The state of file system {fs_name} will be lost, and its clients will lose access to their files.'],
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
  [/^config set$/, '{name} will be set to {value}.'],
  [/^config rm$/, '{name} will be reset to its default.'],
  [/^osd out$/, 'All data on OSD {ids} will be moved to other OSDs.'],
  [/^osd pause$/, 'All client reads and writes will stop.'],
  [/^fs fail$/, 'File system {fs_name} will become unavailable to all clients.'],
  [/^mgr fail$/, 'A standby manager will become active. The console will be at its address.'],
];

const REMOVES = /\b(rm\w*|remove|del|delete|destroy|purge|zap|prune|clear|reset|erase)\b/;

function consequenceOfMode({ module, mode }: Values): string {
  if (mode !== 'observe') {
    return `Module “${module}” will change the cluster from now on. Actions that were only recorded will not be replayed.`;
  }
  const lockout = module === 'rest' ? ' The console will be unable to make changes, including switching back.' : '';
  return `Changes that module “${module}” asks for will be recorded and not sent.${lockout}`;
}

/** What a command does, in words that name what is lost. */
export function consequenceOf(prefix: string, values: Values, help = ''): { text: string; destroys: boolean } {
  if (prefix === 'module mode') {
    return { text: consequenceOfMode(values), destroys: false };
  }
  const quoted = (value: Values[string]) => `“${[value].flat().join(', ')}”`;
  const known = [...LOSSES, ...CHANGES].find(([words]) => words.test(prefix));
  if (known) {
    return { text: known[1].replace(/\{(\w+)\}/g, (_blank, name: string) => quoted(values[name])), destroys: LOSSES.includes(known) };
  }
  const named = Object.entries(values).filter(([name, value]) => value !== true && name !== 'inbuf')
    .map(([name, value]) => `${name} ${quoted(value)}`).join(', ');
  const destroys = REMOVES.test(prefix.replaceAll('_', ' '));
  return { text: `Action: ${help || prefix}${named && ` (${named})`}.${destroys ? ' Removed data will be lost.' : ''}`, destroys };
}
