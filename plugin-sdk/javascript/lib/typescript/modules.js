'use strict';

const { quote } = require('./source.js');

/** @typedef {import('./source.js').Node} Node */
/** @typedef {import('./source.js').Source} Source */
/** @typedef {import('./scope.js').Scope} Scope */
/** @typedef {import('./transform.js').Transform} Transform */

const TYPES = new Set(['TSInterfaceDeclaration', 'TSTypeAliasDeclaration', 'TSDeclareFunction', 'TSNamespaceExportDeclaration']);

/** Whether tsc emits no code for a statement, whatever the rest of the file is. @param {Node} node @returns {boolean} */
function hasNoCode(node) {
  if (TYPES.has(node.type) || node.declare || node.importKind === 'type' || node.exportKind === 'type') {
    return true;
  }
  return node.type === 'TSModuleDeclaration' ? hasOnlyTypes(node) : Boolean(node.declaration) && hasNoCode(node.declaration);
}

/** Even a `declare const` makes a namespace an object. @param {Node} node @returns {boolean} */
function hasOnlyTypes(node) {
  switch (node.type) {
    case 'TSModuleDeclaration':
      return node.body?.body.every(hasOnlyTypes) ?? true;
    case 'ExportNamedDeclaration':
      return Boolean(node.declaration) && hasOnlyTypes(node.declaration);
    default:
      return ['TSInterfaceDeclaration', 'TSTypeAliasDeclaration', 'TSImportEqualsDeclaration'].includes(node.type);
  }
}

/**
 * The imports and exports of a file. As with tsc, an import remains only if the code uses it as a value, and an export only if it names
 * a value. Both are known only after the whole file is read.
 */
class ImportsAndExports {
  /** @type {Map<string, Scope[]>} The scopes in which the code mentions each imported name. */
  #mentions = new Map();
  /** @type {Node[]} */
  #imports = [];
  /** @type {Node[]} */
  #exports = [];
  /** @type {Set<string>} */
  #types = new Set();
  #transform;
  #scope;

  /** @param {Transform} transform @param {Node} program @param {Scope} scope */
  constructor(transform, program, scope) {
    this.#transform = transform;
    this.#scope = scope;
    for (const statement of program.body) {
      const node = statement.declaration ?? statement;
      const isImport = node.type === 'ImportDeclaration' || node.type === 'TSImportEqualsDeclaration';
      for (const named of node.type === 'ImportDeclaration' ? node.specifiers : [node]) {
        const name = (named.local ?? named.id?.left ?? named.id)?.name;
        if (hasNoCode(statement) || named.importKind === 'type') {
          this.#types.add(name);
        } else if (isImport) {
          this.#mentions.set(name, []);
          scope.add(name, named);
        }
      }
    }
  }

  /** @param {string} name @param {Scope} scope */
  mention(name, scope) {
    this.#mentions.get(name)?.push(scope);
  }

  /** @param {Node} statement An import, or an export without a declaration. */
  add(statement) {
    (statement.type.startsWith('Export') ? this.#exports : this.#imports).push(statement);
  }

  finish() {
    this.#exports.forEach((statement) => this.#compileExport(statement));
    // `import B = A.B` uses an earlier import only if B is used.
    this.#imports.reverse().forEach((statement) => this.#compileImport(statement));
  }

  /** @param {string} name @param {Node} declaration */
  #isUsed(name, declaration) {
    return this.#scope.own(name) === declaration && (this.#mentions.get(name) ?? []).some((scope) => scope.find(name) === this.#scope);
  }

  /** @param {Node} node */
  #isType(node) {
    return this.#types.has(node.name) && this.#scope.own(node.name) === undefined;
  }

  /** @param {Node} statement */
  #compileExport(statement) {
    const { source } = this.#transform;
    if (statement.type === 'ExportDefaultDeclaration') {
      if (this.#isType(statement.declaration)) {
        source.remove(statement);
      } else {
        this.mention(statement.declaration.name, this.#scope);
      }
      return;
    }
    /** @type {Node[]} */
    const specifiers = statement.specifiers;
    const kept = specifiers.filter((one) => one.exportKind !== 'type' && (statement.source || !this.#isType(one.local)));
    if (!statement.source) {
      kept.forEach((one) => this.mention(one.local.name, this.#scope));
    }
    keepSpecifiers(source, statement, kept);
  }

  /** @param {Node} statement */
  #compileImport(statement) {
    const { source } = this.#transform;
    if (statement.type === 'TSImportEqualsDeclaration') {
      if (this.#isUsed(statement.id.name, statement)) {
        compileAlias(this.#transform, statement, this.#scope);
      } else {
        source.remove(statement);
      }
    } else if (statement.specifiers.length > 0 || source.find('{', statement.start, statement.source.start) !== -1) {
      keepSpecifiers(source, statement, statement.specifiers.filter((/** @type {Node} */ one) => this.#isUsed(one.local.name, one)));
    }
  }
}

/** @param {Source} source @param {Node} statement @param {Node[]} kept */
function keepSpecifiers(source, statement, kept) {
  if (kept.length === 0) {
    source.remove(statement);
    return;
  }
  /** @type {Node[]} */
  const all = statement.specifiers;
  all.forEach((specifier, index) => {
    const isDropped = !kept.includes(specifier);
    if (isDropped) {
      source.erase(specifier.start, specifier.end);
    }
    // A comma may end a list in braces, but must not follow the default import if `* as all` is dropped.
    if (isDropped || (all[index + 1]?.type === 'ImportNamespaceSpecifier' && !kept.includes(all[index + 1]))) {
      source.eraseToken(',', specifier.end, all[index + 1]?.start ?? statement.source?.start ?? statement.end);
    }
  });
}

/** Compiles `import a = b.c` and `import a = require('b')`. @param {Transform} transform @param {Node} node @param {Scope} scope */
function compileAlias(transform, node, scope) {
  const { source } = transform;
  const target = node.moduleReference;
  source.replace(node.start, node.start + 'import'.length, 'const');
  if (target.type === 'TSExternalModuleReference') {
    const create = `${source.freeName('require')}${node.start}`;
    source.replace(target.start, target.end, `${create}(import.meta.url)(${quote(target.expression.value)});`);
    source.insert(source.text.length, `\nimport { createRequire as ${create} } from 'node:module';`);
    return;
  }
  let root = target;
  while (root.type === 'TSQualifiedName') {
    root = root.left;
  }
  transform.visit(root, scope);
  source.insert(target.end, ';');
}

module.exports = { ImportsAndExports, compileAlias, hasNoCode };
