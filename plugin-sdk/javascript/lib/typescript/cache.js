'use strict';

// Keeps the compiled code of each source file in MGRP_CACHE_DIR. An entry contains the whole source, and is used only if that is equal
// to the file's text, so it cannot be stale. A cache that is damaged, full or read-only only costs time.
const fs = require('node:fs');
const path = require('node:path');
const { version } = require('../../package.json');

/** @typedef {{compiler: string, file: string, text: string, code: string}} Entry */

const folder = process.env.MGRP_CACHE_DIR ? path.join(process.env.MGRP_CACHE_DIR, 'typescript') : undefined;
/** For V8's bytecode, which Node.js also keeps in one entry for each file and checks against the code. */
const bytecodeFolder = folder && `${folder}-bytecode`;
const compiler = folder === undefined ? '' : identifyCompiler();
let isPruned = false;

/** @param {string} text @param {string} file @param {() => string} compile */
function cached(text, file, compile) {
  if (folder === undefined) {
    return compile();
  }
  const found = read(path.join(folder, nameOf(file)));
  if (found?.text === text && found.compiler === compiler) {
    return found.code;
  }
  const code = compile();
  try {
    fs.mkdirSync(folder, { recursive: true });
    if (found === undefined && !isPruned) {
      isPruned = true;
      prune(folder);
    }
    write(path.join(folder, nameOf(file)), { compiler, file, text, code });
  } catch {
    // The next start compiles the file again.
  }
  return code;
}

/** The version alone does not tell two builds of a checkout apart. */
function identifyCompiler() {
  const files = [...fs.readdirSync(__dirname).sort(), '../../vendor/babel-parser.js'].map((name) => path.join(__dirname, name));
  return [version, ...files.filter(fs.existsSync).map((file) => fs.statSync(file).mtimeMs)].join();
}

/** Two paths with the same hash only replace each other's entry. Loading `node:crypto` would take longer than all reads. */
function nameOf(/** @type {string} */ file) {
  let hash = 0;
  for (let index = 0; index < file.length; index++) {
    hash = (hash * 131 + file.charCodeAt(index)) % 2 ** 45;
  }
  return `${hash.toString(16)}.json`;
}

/** @param {string} entry @returns {Entry | undefined} */
function read(entry) {
  try {
    return JSON.parse(fs.readFileSync(entry, 'utf8'));
  } catch {
    return undefined;
  }
}

/** Other threads and the next run may write the same entry at the same time. @param {string} entry @param {Entry} content */
function write(entry, content) {
  const partial = `${entry}.${Math.random().toString(16).slice(2)}`;
  try {
    fs.writeFileSync(partial, JSON.stringify(content), { flag: 'wx' });
    fs.renameSync(partial, entry);
  } finally {
    fs.rmSync(partial, { force: true });
  }
}

/** Runs before the number of entries grows, and leaves at most one for each existing source file. @param {string} entries */
function prune(entries) {
  for (const name of fs.readdirSync(entries)) {
    const file = read(path.join(entries, name))?.file;
    if (typeof file !== 'string' || nameOf(file) !== name || !fs.existsSync(file)) {
      fs.rmSync(path.join(entries, name), { force: true });
      fs.rmSync(`${bytecodeFolder}`, { force: true, recursive: true }); // Its entries do not name their files.
    }
  }
}

module.exports = { bytecodeFolder, cached };
