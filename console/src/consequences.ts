import type { Values } from './api';

// {name} stands for an argument's value.
const LOSSES: [RegExp, string][] = [
  [/^osd pool (rm|delete)$/, 'Pool {pool} and every object, image and file in it will be lost.'],
  [/^osd pool rmsnap$/, 'Snapshot {snap} of pool {pool} will be lost.'],
  [/^osd (destroy|purge|lost)$/, 'All data on OSD {id} will be lost, for ever where no other OSD has a copy.'],
  [/^osd force-create-pg$/, 'All objects of group {pgid} will be lost.'],
  [/^fs volume rm$/, 'File system {vol_name}, its pools and all its files will be lost.'],
  [/^fs (rm|reset)$/, 'The state of file system {fs_name} will be lost, and its clients reach their files no more.'],
  [/^fs subvolume rm$/, 'Subvolume {sub_name} of {vol_name} and all its files will be lost.'],
  [/^rbd task add remove$/, 'Image {image_spec} will be lost.'],
  [/^orch device zap$/, 'All data on {path} of {hostname} will be lost.'],
  [/^mon (rm|remove)$/, 'Monitor {name} leaves the cluster. Without a majority of the others, the cluster stops.'],
];

const CHANGES: [RegExp, string][] = [
  [/^mgr module enable$/, 'Module {module} starts.'],
  [/^mgr module disable$/, 'Module {module} ends, and with it its commands and what it serves. Its options and keys stay.'],
  [/^module reload$/, 'Module {module} starts anew from its files. What it holds in memory will be lost.'],
  [/^module rollback$/, 'Module {module} goes back to the version before, on all managers.'],
  [/^config set$/, '{name} becomes {value}.'],
  [/^config rm$/, 'The value of {name} will be lost, and its default holds.'],
  [/^osd out$/, 'All data of OSD {ids} is moved to the others.'],
  [/^osd pause$/, 'All clients stop reading and writing.'],
  [/^fs fail$/, 'File system {fs_name} stops for all its clients.'],
  [/^mgr fail$/, 'Another manager takes over, and the console moves to its address.'],
];

const REMOVES = /\b(rm\w*|remove|del|delete|destroy|purge|zap|prune|clear|reset|erase)\b/;

/** What a command does, in words that name what is lost. */
export function consequenceOf(prefix: string, values: Values, help = ''): { text: string; destroys: boolean } {
  const quoted = (value: Values[string]) => `“${[value].flat().join(', ')}”`;
  const known = [...LOSSES, ...CHANGES].find(([words]) => words.test(prefix));
  if (known) {
    return { text: known[1].replace(/\{(\w+)\}/g, (_blank, name: string) => quoted(values[name])), destroys: LOSSES.includes(known) };
  }
  const named = Object.entries(values).filter(([name, value]) => value !== true && name !== 'inbuf')
    .map(([name, value]) => `${name} ${quoted(value)}`).join(', ');
  const destroys = REMOVES.test(prefix.replaceAll('_', ' '));
  return { text: `It will: ${help || prefix}${named && ` (${named})`}.${destroys ? ' What it removes will be lost.' : ''}`, destroys };
}
