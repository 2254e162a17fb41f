// A corpus of small TypeScript programs. expected.json has what they print after tsc has compiled them, and each engine must print the
// same when it runs their sources. To add a program, put it into written.txt and run `node record.mjs`.
import fs from 'node:fs';
import path from 'node:path';
import { generate } from './generated.mjs';

/** Writes each program into its own directory. @param {string} folder @returns {string[]} Their names. */
export function writePrograms(folder) {
  const files = generate();
  const parts = fs.readFileSync(path.join(import.meta.dirname, 'written.txt'), 'utf8').split(/^\/\/\/\/ (.+)\n/m);
  for (let index = 1; index < parts.length; index += 2) {
    files[parts[index].includes('/') ? parts[index] : `${parts[index]}/main.ts`] = parts[index + 1];
  }
  for (const [file, text] of Object.entries(files)) {
    fs.mkdirSync(path.join(folder, path.dirname(file)), { recursive: true });
    fs.writeFileSync(path.join(folder, file), text);
  }
  return [...new Set(Object.keys(files).map((file) => path.dirname(file)))];
}

/**
 * Runs a program in this process.
 * @param {string} file
 * @returns {Promise<string>} What it has passed to `show`, and then the names that it exports.
 */
export async function runProgram(file) {
  /** @type {string[]} */
  const lines = [];
  Object.assign(globalThis, { show: (/** @type {unknown[]} */ ...values) => lines.push(values.map(describe).join(' ')) });
  const exported = await import(file);
  return [...lines, `exports [${Object.keys(exported)}]`].join('; ');
}

/** Unlike JSON, it shows `undefined`, -0 and NaN. @param {unknown} value @returns {string} */
function describe(value) {
  if (Array.isArray(value)) {
    return `[${value.map(describe)}]`;
  }
  if (typeof value === 'object' && value !== null) {
    return `{${Object.entries(value).map(([key, member]) => `${key}:${describe(member)}`)}}`;
  }
  return typeof value === 'string' ? `'${value}'` : typeof value === 'function' ? 'function' : Object.is(value, -0) ? '-0' : String(value);
}
