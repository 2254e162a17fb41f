'use strict';

const MOST_ITEMS = 100;

/** On one line, however long. @param {any} value @param {number} depth @param {object[]} above @returns {string} */
function show(value, depth, above) {
  switch (typeof value) {
    case 'string': return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"')}'`;
    case 'bigint': return `${value}n`;
    case 'function': return `[Function${value.name ? `: ${value.name}` : ' (anonymous)'}]`;
  }
  if (value === null || typeof value !== 'object' || value instanceof RegExp) {
    return String(value);
  }
  if (value instanceof Error || value instanceof Date) {
    return value instanceof Error ? /** @type {string} */ (value.stack) : value.toJSON() ?? 'Invalid Date';
  }
  const kind = value.constructor?.name ?? 'Object';
  if (above.includes(value) || above.length > depth) {
    return `[${above.includes(value) ? 'Circular' : kind}]`;
  }
  /** @param {unknown} item */
  const inner = (item) => show(item, depth, [...above, value]);
  /** @template T @param {string} open @param {T[]} items @param {(item: T) => string} each @param {string} close */
  const list = (open, items, each, close) => (items.length === 0 ? open + close
    : `${open} ${items.slice(0, MOST_ITEMS).map(each).join(', ')}${items.length > MOST_ITEMS ? ', ...' : ''} ${close}`);
  if (value instanceof Map || value instanceof Set) {
    const open = `${kind}(${value.size}) {`;
    return value instanceof Map ? list(open, [...value], (pair) => pair.map(inner).join(' => '), '}') : list(open, [...value], inner, '}');
  }
  /** @param {string} key */
  const member = (key) => `${/^[A-Za-z_]\w*$/.test(key) ? key : inner(key)}: ${inner(value[key])}`;
  return Array.isArray(value) || value instanceof Uint8Array ? list('[', [...value], inner, ']')
    : list(kind === 'Object' ? '{' : `${kind} {`, Object.keys(value), member, '}');
}

/** @param {unknown} value */
const inspect = (value, { depth = 2 } = {}) => show(value, depth ?? Infinity, []);
/** @param {unknown} value */
const plain = (value) => (typeof value === 'string' ? value : inspect(value));
/** @type {Record<string, Function>} */
const FORMS = { s: plain, d: Number, i: parseInt, f: parseFloat, j: JSON.stringify, o: inspect, O: inspect, c: () => '' };

/** @param {unknown[]} values */
function format(...values) {
  const [first, ...rest] = values;
  if (typeof first !== 'string' || rest.length === 0) {
    return values.map(plain).join(' ');
  }
  const text = first.replace(/%([sdifjoOc%])/g, (all, form) => (form === '%' ? '%' : rest.length > 0 ? FORMS[form](rest.shift()) : all));
  return [text, ...rest].map(plain).join(' ');
}

module.exports = {
  format,
  inspect,
  /** @param {Function} action */
  deprecate: (action) => action,
  /** @param {Function} child @param {Function} parent */
  inherits: (child, parent) => Object.setPrototypeOf(child.prototype, parent.prototype),
  /** @param {Function} action @returns {(this: unknown, ...args: unknown[]) => Promise<unknown>} */
  promisify: (action) => function promised(...args) {
    return new Promise((resolve, reject) => {
      /** @param {unknown} error @param {unknown} value */
      const done = (error, value) => (error ? reject(error) : resolve(value));
      action.call(this, ...args, done);
    });
  },
};
