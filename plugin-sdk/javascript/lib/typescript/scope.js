'use strict';

/** @typedef {import('./source.js').Node} Node */

/** The values that a block or a function declares. They decide which imports are used, and which enum members are constants. */
class Scope {
  /** @type {Map<string, Node> | undefined} */
  #declarations;
  /** @type {Scope} */
  ofVars;

  /** @param {Scope} [parent] @param {boolean} [holdsVars] Whether `var` declares its names here. */
  constructor(parent, holdsVars = false) {
    this.parent = parent;
    this.ofVars = holdsVars || parent === undefined ? this : parent.ofVars;
  }

  /** @param {string} name @param {Node} declaration */
  add(name, declaration) {
    (this.#declarations ??= new Map()).set(name, declaration);
  }

  /** Adds the names that a pattern binds. @param {Node | null | undefined} pattern @param {Node} declaration */
  bind(pattern, declaration) {
    if (pattern?.type === 'Identifier') {
      this.add(pattern.name, declaration);
    } else if (pattern) {
      const parts = pattern.elements ?? pattern.properties ?? [pattern.left ?? pattern.argument ?? pattern.value ?? pattern.parameter];
      for (const part of parts) {
        this.bind(part, pattern);
      }
    }
  }

  /** @param {string} name */
  own(name) {
    return this.#declarations?.get(name);
  }

  /** The scope that declares a name. Names are hoisted, so call it after the whole file is read. @param {string} name */
  find(name) {
    /** @type {Scope | undefined} */
    let scope = this;
    while (scope !== undefined && scope.own(name) === undefined) {
      scope = scope.parent;
    }
    return scope;
  }
}

exports.Scope = Scope;
