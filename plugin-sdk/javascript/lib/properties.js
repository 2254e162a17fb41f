'use strict';

/**
 * The members of a declaration that report the properties that this SDK does not read. The manager decides which are misspellings.
 * @param {unknown} declared
 * @param {string[]} valid
 */
function unknownProperties(declared, valid) {
  const entries = typeof declared === 'object' && declared !== null ? Object.entries(declared) : [];
  const unknown = entries.filter(([name, value]) => !valid.includes(name) && value !== undefined);
  if (unknown.length === 0) {
    return {};
  }
  const values = unknown.map(([name, value]) => [name, Array.isArray(value) ? value.map(scalar) : scalar(value)]);
  return { unknown_properties: Object.fromEntries(values), valid_properties: valid };
}

/** A value may be anything, such as a circular object, and must not fail the load. @param {unknown} value */
function scalar(value) {
  return typeof value === 'string' ? value.slice(0, 200) : Boolean(value);
}

module.exports = { unknownProperties };
