'use strict';

const { unknownProperties } = require('./properties.js');

const PROPERTIES = ['type', 'default', 'desc', 'longDesc', 'min', 'max', 'enumAllowed', 'tags', 'seeAlso', 'runtime', 'secret'];
const TRUE = new Set(['true', '1', 'yes', 'on']);
const FALSE = new Set(['false', '0', 'no', 'off']);
const TYPES = new Set(['uint', 'int', 'str', 'float', 'bool', 'addr', 'addrvec', 'uuid', 'size', 'secs', 'millisecs']);
const SIZE_POWERS = { '': 0, b: 0, k: 1, m: 2, g: 3, t: 4, p: 5, e: 6 };
const SECONDS = { '': 1, s: 1, sec: 1, second: 1, m: 60, min: 60, minute: 60, h: 3600, hr: 3600, hour: 3600, d: 86400, day: 86400, w: 604800, week: 604800 };

/**
 * The value of a text, or undefined when the text is not of the type. The host normalizes what Ceph accepts; the units here are for
 * declared defaults and for texts that Ceph rejects, such as "yes".
 */
function parseOption(type, text) {
  switch (type) {
    case 'int': return integer(text);
    case 'uint':
    case 'millisecs': {
      const value = integer(text);
      return value >= 0 ? value : undefined;
    }
    case 'float': {
      const value = text.trim() === '' ? NaN : Number(text);
      return Number.isFinite(value) ? value : undefined;
    }
    case 'bool': {
      const word = text.trim().toLowerCase();
      return TRUE.has(word) ? true : FALSE.has(word) ? false : undefined;
    }
    case 'size': return size(text);
    case 'secs': return seconds(text);
    default: return text;
  }
}

function integer(text) {
  return /^\s*[+-]?\d+\s*$/.test(text) ? Number(text) : undefined;
}

// As Ceph reads sizes: K and Ki are both 1024.
function size(text) {
  const match = /^\s*(\d+(?:\.\d+)?)\s*([bkmgtpe]?)i?b?\s*$/i.exec(text);
  return match ? Math.round(Number(match[1]) * 1024 ** SIZE_POWERS[match[2].toLowerCase()]) : undefined;
}

// "90", "1h30m", "2 days"
function seconds(text) {
  let total = 0;
  let rest = text.trim().toLowerCase();
  if (rest === '' || /[\d\s]ms/.test(rest)) { // "ms" is not the plural of "m".
    return undefined;
  }
  while (rest !== '') {
    const match = /^(\d+)\s*([a-z]*?)s?(?=$|[\d\s])\s*/.exec(rest);
    const unit = match && (SECONDS[match[2]] ?? SECONDS[`${match[2]}s`]);
    if (!unit) {
      return undefined;
    }
    total += Number(match[1]) * unit;
    rest = rest.slice(match[0].length);
  }
  return total;
}

/** Checks a module's option table and gives what `initialize` answers. */
function declareOptions(options) {
  return Object.entries(options ?? {}).map(([name, option]) => {
    if (!/^[A-Za-z][\w.-]*$/.test(name)) {
      throw new TypeError(`option "${name}": a name must start with a letter and contain only letters, digits, "_", "-" and "."`);
    }
    const type = option.type ?? 'str';
    if (!TYPES.has(type)) {
      throw new TypeError(`option "${name}": type "${type}" is not one of ${[...TYPES].join(', ')}`);
    }
    return {
      name,
      type,
      default: option.default ?? null,
      desc: option.desc ?? '',
      long_desc: option.longDesc ?? '',
      min: option.min ?? null,
      max: option.max ?? null,
      enum_allowed: option.enumAllowed ?? [],
      tags: option.tags ?? [],
      see_also: option.seeAlso ?? [],
      runtime: option.runtime ?? true,
      ...(option.secret && { secret: true }),
      ...unknownProperties(option, PROPERTIES),
    };
  });
}

/** The stored options of one module, read as their declared types. Reads cost nothing; the host pushes each change. */
class Options {
  #stored;
  #normalized;
  #declared = [];
  #mgrId;
  #module;
  /** By key: the host's message for a value that the declaration does not allow. */
  #invalid = new Map();
  #values = Object.freeze({});

  constructor(stored, mgrId, module, normalized) {
    this.#stored = new Map(Object.entries(stored ?? {}));
    this.#normalized = new Map(Object.entries(normalized ?? {}));
    this.#mgrId = mgrId;
    this.#module = module;
  }

  declare(declarations) {
    this.#declared = declarations;
    this.#values = this.#read();
  }

  /** All declared options, as one frozen object. Reading one whose stored value is invalid throws. */
  get values() {
    return this.#values;
  }

  stored(name) {
    return this.#stored.get(name);
  }

  /** @param {string} name */
  isSecret(name) {
    return this.#declared.some((option) => option.name === name && option.secret);
  }

  /** The value that this manager alone has (`x/interval`), or the common one. */
  localized(name) {
    const declaration = this.#declared.find((option) => option.name === name);
    const key = `${this.#mgrId}/${name}`;
    return declaration === undefined || !this.#stored.has(key) ? this.#values[name] : this.#typed(declaration, key);
  }

  /** @returns the names that changed, localized ones without their manager. */
  apply({ set = {}, removed = [], normalized = {}, invalid = {} }) {
    for (const [key, value] of Object.entries(set)) {
      this.#stored.set(key, value);
      this.#normalized.set(key, normalized[key]);
      this.#invalid.set(key, Object.hasOwn(invalid, key) ? invalid[key] : undefined);
    }
    for (const key of removed) {
      this.#stored.delete(key);
      this.#normalized.delete(key);
      this.#invalid.delete(key);
    }
    this.#values = this.#read();
    const prefix = `${this.#mgrId}/`;
    return [...Object.keys(set), ...removed].map((key) => key.startsWith(prefix) ? key.slice(prefix.length) : key);
  }

  #read() {
    const values = {};
    for (const declaration of this.#declared) {
      const { name } = declaration;
      try {
        values[name] = this.#stored.has(name) ? this.#typed(declaration, name) : defaultOf(declaration);
      } catch ({ message }) {
        // A new error for each read has the stack of the code that reads the option.
        Object.defineProperty(values, name, { enumerable: true, get() { throw new Error(message); } });
      }
    }
    return Object.freeze(values);
  }

  #typed(declaration, key) {
    if (this.#invalid.get(key) !== undefined) {
      throw new Error(this.#invalid.get(key));
    }
    const text = this.#stored.get(key);
    const value = parseOption(declaration.type, this.#normalized.get(key)?.[declaration.type] ?? text);
    if (value === undefined) {
      // The host checks the values only after the module has loaded.
      const fullKey = `mgr/${this.#module}/${key}`;
      const remedy = declaration.secret ? `module secret set ${this.#module} ${key} -i FILE` : `config set mgr ${fullKey} VALUE --force`;
      const problem = `the option ${fullKey} has an invalid value; expected the type ${declaration.type}`;
      throw new Error(`${problem}; correct it with 'ceph ${remedy}'`);
    }
    return value;
  }
}

function defaultOf({ type, default: value }) {
  return typeof value === 'string' ? parseOption(type, value) ?? value : value;
}

module.exports = { Options, declareOptions };
