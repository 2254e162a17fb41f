// Turns any JSON reply into tables that together have all of its values.
export type Row = Record<string, unknown>;

/** The title is the path of a list in the reply. It is empty for the reply itself. */
export interface ReplyTable { title: string; rows: Row[] }

const MAX_LISTS = 20;

const isRow = (value: unknown): value is Row => (
  typeof value === 'object' && value !== null && !Array.isArray(value) && Object.keys(value).length > 0);
const isList = (value: unknown): value is Row[] => Array.isArray(value) && value.length > 0 && value.every(isRow);

const LEADING_KEYS = ['name', 'id', 'rank', 'type', 'state'];

/** JSON has no units. Most of Ceph's keys for a number of bytes have that word, and these are the known exceptions. */
const SIZE_KEYS = new Map([['fs status', /^(used|avail)$/], ['df', /^stats\.(stored(_\w+)?|max_avail|avail_raw)$/]]);

export const isSize = (prefix: string, key: string): boolean => /(^|[._])bytes($|[._])/.test(key) || !!SIZE_KEYS.get(prefix)?.test(key);

/** The keys of all rows. If a command has only sorted them, those that identify a row come first. */
export function columnsOf(rows: Row[]): string[] {
  const keys = [...new Set(rows.flatMap(Object.keys))];
  const isSorted = rows.every((row) => Object.keys(row).every((key, index, all) => index === 0 || all[index - 1] < key));
  return isSorted ? [...new Set([...LEADING_KEYS.filter((key) => keys.includes(key)), ...keys])] : keys;
}

/** An integer above 2^53 stays text, because JavaScript would round it. */
export function parseExactly(json: string): object {
  return JSON.parse(json, (_, value, context?: { source?: string }) => (
    Number.isInteger(value) && !Number.isSafeInteger(value) ? context?.source ?? value : value));
}

/** The members of an object by their paths, down to a depth. */
function flatten(row: object, depth: number, prefix = ''): [string, unknown][] {
  return Object.entries(row).flatMap(([name, value]): [string, unknown][] => (
    isRow(value) && depth > 0 ? flatten(value, depth - 1, `${prefix}${name}.`) : [[prefix + name, value]]));
}

/** A table for each list of objects, and a last one for all other values. */
export function tablesOf(output: object): ReplyTable[] {
  const tableOf = (title: string, list: Row[]) => ({ title, rows: list.map((row) => Object.fromEntries(flatten(row, 1))) });
  if (isList(output)) {
    return [tableOf('', output)];
  }
  const members = flatten(output, Infinity);
  const lists = new Set(members.filter(([, value]) => isList(value)).slice(0, MAX_LISTS));
  const others = members.filter((member) => !lists.has(member)).map(([name, value]) => ({ name, value }));
  const tables = [...lists].map(([path, list]) => tableOf(path, list as Row[]));
  return others.length > 0 ? [...tables, { title: lists.size > 0 ? 'Other values' : '', rows: others }] : tables;
}
