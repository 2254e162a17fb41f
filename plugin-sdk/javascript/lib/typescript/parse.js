'use strict';

/** @typedef {import('./source.js').Node} Node */
/** @typedef {SyntaxError & {pos?: number, reasonCode: string, syntaxPlugin?: string}} ParseError */

const OPTIONS = {
  sourceType: 'module',
  plugins: ['typescript', 'decorators', 'decoratorAutoAccessors', 'deferredImportEvaluation', 'sourcePhaseImports'],
  attachComment: false,
  createParenthesizedExpressions: true,
  errorRecovery: true,
  locations: false,
};

// These depend on which names are types. The engine reports them if they remain in the compiled code.
const LEFT_TO_THE_ENGINE = ['VarRedeclaration', 'DuplicateExport', 'DuplicateDefaultExport', 'ModuleExportUndefined'];

/** @param {import('./source.js').Source} source @returns {Node} The program. */
function parse(source) {
  const parser = loadParser();
  try {
    const { program, errors } = parser.parse(source.text, OPTIONS);
    // A broken rule of TypeScript, such as `override` without a base class, is a type error and does not stop a module.
    const fatal = errors.find(({ syntaxPlugin, reasonCode }) => syntaxPlugin !== 'typescript' && !LEFT_TO_THE_ENGINE.includes(reasonCode));
    if (fatal !== undefined) {
      throw fatal;
    }
    return program;
  } catch (error) {
    const { message, pos } = /** @type {ParseError} */ (error);
    throw pos === undefined ? error : source.error(message.replace(/\.? \(\d+:\d+\)$/, ''), pos);
  }
}

/** @returns {{parse: (text: string, options: object) => {program: Node, errors: ParseError[]}}} */
function loadParser() {
  const bundle = '../../vendor/babel-parser.js'; // Generated, so a type checker must not look for it.
  try {
    return require(bundle);
  } catch (error) {
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'MODULE_NOT_FOUND') {
      throw error;
    }
    const remedy = 'install Node.js 26 or later and npm, and build mgrp again, or use compiled files';
    throw new Error(`this build of mgrp cannot run TypeScript: ${remedy}`, { cause: error });
  }
}

module.exports = { parse };
