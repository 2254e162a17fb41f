'use strict';

/** Members of a command that every client may send. */
const COMMON = ['prefix', 'format', 'target', 'width'];

/** @type {Record<string, [pattern: RegExp, expected: string] | undefined>} */
const PATTERNS = {
  CephUUID: [/^(urn:)?(uuid:)?\{?(-*[\da-f]){32}\}?$/i, 'a UUID'],
  CephPgid: [/^\d+\.[\da-f]+$/i, 'a PG ID such as 2.1f'],
  CephName: [/^(\*|mgr|mon|osd\.(\*|\d+)|(mon|client|mds|mgr)\..*)$/, 'the name of a daemon or client'],
};

/** @typedef {{name: string, type: string, req?: string, n?: string, range?: string, strings?: string, goodchars?: string}} Argument */

/** A command that does not fit its declaration. */
class ArgumentError extends Error {}

/**
 * Checks a command against its declaration, and converts its arguments, as the manager does before it calls a module.
 * @param {string} signature @param {Record<string, unknown>} cmd
 * @returns {Record<string, unknown>}
 */
function bindArguments(signature, cmd) {
  const declared = signature.split(' ').filter((word) => word.includes('=')).map(parseArgument);
  const unknown = Object.keys(cmd).find((name) => !COMMON.includes(name) && !declared.some((argument) => argument.name === name));
  if (unknown !== undefined) {
    throw new ArgumentError(`the command has no argument '${unknown}'`);
  }
  const bound = { ...cmd };
  for (const argument of declared) {
    const given = cmd[argument.name] ?? undefined;
    const isList = argument.n !== undefined && argument.n !== '1';
    const values = given === undefined ? [] : isList ? [given].flat() : [given];
    if (values.length === 0 && argument.req?.toLowerCase() !== 'false') {
      throw new ArgumentError(`the argument '${argument.name}' (${argument.type}) is missing`);
    }
    const converted = values.map((value) => convert(argument, value));
    if (given === undefined) {
      delete bound[argument.name];
    } else {
      bound[argument.name] = isList ? converted : converted[0];
    }
  }
  return bound;
}

/** @param {string} word @returns {Argument} */
function parseArgument(word) {
  return { name: '', type: 'CephString', ...Object.fromEntries(word.split(',').map((field) => field.split(/=(.*)/))) };
}

/** @param {Argument} argument @param {unknown} value */
function convert(argument, value) {
  /** @param {string} problem @returns {never} */
  const refuse = (problem) => {
    throw new ArgumentError(`${JSON.stringify(value)} ${problem} (argument '${argument.name}')`);
  };
  const text = typeof value === 'object' ? '' : String(value);
  switch (argument.type) {
    case 'CephInt':
    case 'CephFloat': {
      const number = text.trim() === '' ? NaN : Number(text);
      if (argument.type === 'CephInt' ? !Number.isInteger(number) : !Number.isFinite(number)) {
        refuse(argument.type === 'CephInt' ? 'is not a whole number' : 'is not a number');
      }
      const [min = -Infinity, max = Infinity] = argument.range?.split('|').filter(Boolean).map(Number) ?? [];
      const allowed = max === Infinity ? `${min} or more` : `${min} to ${max}`;
      return number >= min && number <= max ? number : refuse(`is out of range; the allowed range is ${allowed}`);
    }
    case 'CephBool':
      return /^(true|false|1|0)$/i.test(text) ? /^(true|1)$/i.test(text) : refuse('is neither true nor false');
    case 'CephOsdName':
      return /^(osd\.)?\d+$/.test(text) ? Number(text.replace('osd.', '')) : text === '*' ? text : refuse('does not name an OSD');
    default: {
      const problem = typeof value === 'string' ? findTextProblem(argument, value) : 'is not text';
      return problem === undefined ? value : refuse(problem);
    }
  }
}

/** @param {Argument} argument @param {string} text */
function findTextProblem({ type, strings = '', goodchars }, text) {
  if (type === 'CephChoices' && !strings.split('|').includes(text)) {
    return `is not one of ${strings.split('|').join(', ')}`;
  }
  if (goodchars !== undefined && ![...text].every((character) => new RegExp(`^(?:${goodchars})`).test(character))) {
    return `has a character other than ${goodchars}`;
  }
  const [pattern, expected] = PATTERNS[type] ?? [];
  return pattern === undefined || pattern.test(text) ? undefined : `is not ${expected}`;
}

module.exports = { bindArguments, ArgumentError };
