'use strict';

// The methods that other modules may call. Each is a handler, or an object with `handler` and `readOnly`.

/** @param {any} method @returns {unknown} A function, or in a class the name of a method. */
function handlerOfMethod(method) {
  return typeof method === 'object' ? method?.handler : method;
}

/**
 * @param {Record<string, any> | undefined} methods
 * @param {string[]} warnings Receives the unknown properties.
 * @returns {{ read_only_methods?: string[] }} The member for the result of `initialize`.
 */
function declareMethods(methods, warnings) {
  const described = Object.entries(methods ?? {}).filter(([, method]) => typeof method === 'object');
  for (const [name, method] of described) {
    for (const key of Object.keys(method).filter((other) => other !== 'handler' && other !== 'readOnly')) {
      warnings.push(`methods.${name} has no property "${key}": valid properties are handler, readOnly`);
    }
  }
  const names = described.filter(([, method]) => method.readOnly === true).map(([name]) => name);
  return names.length > 0 ? { read_only_methods: names } : {};
}

module.exports = { declareMethods, handlerOfMethod };
