'use strict';

// Finds the mistakes that drop a command without an exception.
const fs = require('node:fs');
const path = require('node:path');
const { entryOf } = require('./load.js');

const MAX_MESSAGES = 20;
const MAX_SOURCE_LENGTH = 100_000; // A longer file is usually a bundle, and reading it would slow the load.
const KEY = /^static\s+(commands)\b|^(?:'([^']+)'|"([^"]+)"|(\w+))\s*:/;

/** @param {unknown} value @returns {value is Record<string, unknown>} */
const isObject = (value) => typeof value === 'object' && value !== null;

/** @param {unknown} value */
const isCommand = (value) => isObject(value) && 'handler' in value;

/** Getters are skipped, so that none of the module's code runs. @param {object} owner @returns {[string, unknown][]} */
const fieldsOf = (owner) => Object.entries(Object.getOwnPropertyDescriptors(owner)).map(([name, { value }]) => [name, value]);

/** @param {unknown} commands @param {number} count How many were declared to the host. */
function findInTable(commands, count) {
  if (typeof commands === 'function' || [Map, Set, Promise, Array].some((type) => commands instanceof type)) {
    return ["the commands are lost, because 'commands' is not a plain object; write { 'PREFIX': { handler } }"];
  }
  const entries = Object.entries(commands ?? {});
  const late = entries.slice(count).map(([name]) => `the command '${name}' is lost, because it is added in load; declare it in 'commands'`);
  const nested = entries.flatMap(([outer, command]) => fieldsOf(command ?? {})
    .filter(([name, value]) => name !== 'argHelp' && isCommand(value))
    .map(([name]) => `the command '${name}' is lost, because it is inside the command '${outer}'; check the braces`));
  return [...late, ...nested];
}

/** @param {{commands?: object}} type @param {object} instance */
function findInClass(type, instance) {
  // A field of this name may hold other data, so a bare function or method name counts only in a class without commands.
  const isHandler = (/** @type {unknown} */ value) => typeof value === 'function' || (typeof value === 'string' && value in instance);
  const tables = [...fieldsOf(type), ...fieldsOf(instance)].filter(([name]) => /^comm?ands?$/i.test(name));
  return tables.flatMap(([field, table]) => fieldsOf(isObject(table) ? table : {})
    .filter(([name, command]) => (isCommand(command) ? !(name in (type.commands ?? {})) : !type.commands && isHandler(command)))
    .map(([name]) => `the command '${name}' in the field '${field}' is lost; declare it in 'static commands'`));
}

/**
 * JavaScript keeps only the last of two equal keys, so only the source shows them. The indentation tells which object a line is in.
 * @param {string} file @param {string[]} keys
 */
function findRepeatedKeys(file, keys) {
  const source = fs.readFileSync(file, 'utf8');
  const repeated = source.length > MAX_SOURCE_LENGTH ? [] : keys.filter((key) => source.indexOf(key) !== source.lastIndexOf(key));
  const lines = repeated.length > 0 ? source.split('\n') : [];
  const blocks = [{ indent: -1, isObject: false, seen: new Set() }];
  const messages = [];
  let isComment = false;
  for (const [index, line] of lines.entries()) {
    const text = line.trim();
    isComment ||= text.startsWith('/*');
    if (isComment || text === '' || text.startsWith('//')) {
      isComment &&= !text.includes('*/');
      continue;
    }
    const indent = line.indexOf(text);
    while (blocks[0].indent >= indent) {
      blocks.shift();
    }
    const key = KEY.exec(text)?.slice(1).find(Boolean) ?? '';
    if (blocks[0].isObject && repeated.includes(key) && blocks[0].seen.has(key)) {
      messages.push(`${path.basename(file)}:${index + 1}: '${key}' is declared twice, so the first one is lost; rename or merge them`);
    }
    blocks[0].seen.add(key);
    blocks.unshift({ indent, isObject: /\b(commands|defineModule|extends)\b.*\{$/.test(text), seen: new Set() });
  }
  return messages;
}

/**
 * The member of the result of `initialize` that reports them.
 * @param {{commands?: object}} declared The definition or the class.
 * @param {object} target The definition or the instance.
 * @param {number} count How many commands were declared to the host.
 * @param {{path: string, entry?: string}} plugin
 */
function reportLostCommands(declared, target, count, plugin) {
  const messages = [
    ...findInTable(declared.commands, count),
    ...(target === declared ? [] : findInClass(declared, target)),
    ...findRepeatedKeys(entryOf(plugin.path, plugin.entry), ['commands', ...Object.keys(declared.commands ?? {})]),
  ];
  return messages.length > 0 ? { lost_commands: messages.slice(0, MAX_MESSAGES) } : {};
}

module.exports = { reportLostCommands };
