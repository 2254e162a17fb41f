'use strict';

const fs = require('node:fs');
const path = require('node:path');
const { fileURLToPath } = require('node:url');
const { LEVELS, LEVEL_OF_RULE } = require('./levels.js');

const FILE = 'plugin.json';

/** The test host does not convert a request's charset, so it cannot apply `request_charset`. */
const APPLIED_RULES = ['command_results'];

/** The entry of `capabilities.documents` that each reading call other than `get` needs. @type {Record<string, string>} */
const DOCUMENT_OF_CALL = {
  get_counters: 'counters', get_counter_table: 'counters', get_counter: 'counters', get_perf_schema: 'counters',
  get_server: 'servers', get_metadata: 'metadata', get_daemon_status: 'metadata',
  get_placement: 'osd_map', get_upmaps: 'osd_map', perf_query_add: 'perf_queries',
};

/** @type {Record<string, [flag: string, what: string]>} */
const FLAG_OF_CALL = {
  set_health_checks: ['health', 'raise health checks'],
  progress_update: ['progress', 'report progress'],
  progress_complete: ['progress', 'report progress'],
  progress_clear: ['progress', 'report progress'],
  cluster_log: ['cluster_log', 'write to the cluster log'],
  get_rados: ['rados', 'connect to the cluster with librados'],
  call_route: ['call_routes', 'call the routes of modules'],
};

/**
 * @typedef {{name?: string, entry?: string, level?: string, capabilities?: Record<string, any>, limits?: Record<string, number>}} Manifest
 */
/** @typedef {{what: string, add: string}} Denial */

/**
 * @param {string | URL | Manifest | undefined} given A manifest, its file or its directory.
 * @param {string | undefined} folder The plugin's directory, if the test has named it.
 * @returns {{manifest: Manifest, folder?: string}}
 */
function readManifest(given, folder) {
  if (typeof given === 'object' && !(given instanceof URL)) {
    return { manifest: given };
  }
  const place = path.resolve(given instanceof URL ? fileURLToPath(given) : given ?? folder ?? findPlugin());
  const file = fs.statSync(place, { throwIfNoEntry: false })?.isDirectory() ? path.join(place, FILE) : place;
  try {
    const manifest = JSON.parse(withoutComments(fs.readFileSync(file, 'utf8')));
    for (const [name, value] of Object.entries(manifest.limits ?? {})) {
      if (typeof value !== 'number') {
        throw new Error(`limits.${name} must be a number, without quotes`);
      }
    }
    return { manifest, folder: path.dirname(file) };
  } catch (error) {
    throw new Error(`cannot read the manifest ${file}: ${/** @type {Error} */ (error).message}`, { cause: error });
  }
}

/**
 * The rules of the manifest's level that the test host applies. It takes the parameters of `readManifest`.
 * @param {string | URL | Manifest | undefined} given @param {string | undefined} folder
 * @returns {string[]}
 */
function levelRules(given, folder) {
  let level;
  try {
    level = readManifest(given, folder).manifest.level;
  } catch {
    return []; // Only a strict test needs a valid manifest.
  }
  const rank = LEVELS.indexOf(String(level));
  return APPLIED_RULES.filter((rule) => rank >= LEVELS.indexOf(LEVEL_OF_RULE[rule]));
}

/** The nearest directory with a manifest, above the test file or else above the working directory. */
function findPlugin() {
  for (const start of [path.dirname(process.argv[1] ?? '.'), process.cwd()]) {
    for (let folder = path.resolve(start); folder !== path.dirname(folder); folder = path.dirname(folder)) {
      if (fs.existsSync(path.join(folder, FILE))) {
        return folder;
      }
    }
  }
  throw new Error(`a strict test host needs ${FILE}, and none is above the test file: pass its path as { manifest }`);
}

/** Like the manager, this accepts a byte order mark, comments and trailing commas. @param {string} text */
function withoutComments(text) {
  const keepStrings = (/** @type {string} */ match) => (match.startsWith('"') ? match : '');
  return text.replace(/^\uFEFF/, '')
    .replace(/"(?:[^"\\]|\\.)*"|\/\/.*|\/\*[^]*?\*\//g, keepStrings)
    .replace(/"(?:[^"\\]|\\.)*"|,(?=\s*[\]}])/g, keepStrings);
}

/**
 * Why the manager would refuse a call, or undefined if the capabilities allow it.
 * @param {Record<string, any>} capabilities @param {string} module @param {string} method @param {Record<string, any>} params
 * @returns {Denial | undefined}
 */
function findDenial(capabilities, module, method, params) {
  /** @param {string} list @param {string} name @param {string} what @param {(entry: string) => boolean} [covers] */
  const needs = (list, name, what, covers = () => false) => {
    const isAllowed = (capabilities[list] ?? []).some((/** @type {string} */ entry) => entry === '*' || entry === name || covers(entry));
    return isAllowed ? undefined : { what, add: `"${list}": ["${name}"]` };
  };
  if (method in FLAG_OF_CALL) {
    const [flag, what] = FLAG_OF_CALL[method];
    return capabilities[flag] === true ? undefined : { what, add: `"${flag}": true` };
  }
  if (method === 'get' || method in DOCUMENT_OF_CALL) {
    const name = DOCUMENT_OF_CALL[method] ?? params.name.replace(/^pg_stats .*/, 'pg_stats');
    return needs('documents', name, `read '${name}'`,
      (entry) => ['device', 'daemon_options'].includes(entry) && name.startsWith(`${entry} `));
  }
  switch (method) {
    case 'send_command': {
      const prefix = String(params.cmd.prefix);
      return needs('commands', prefix, `send '${prefix}'`, (entry) => prefix.startsWith(`${entry} `));
    }
    case 'set_store': {
      const key = params.key.replace(/^x\//, ''); // A key for this manager alone starts with its ID.
      return needs('store', key, `write the key '${params.key}'`, (entry) => key.startsWith(entry));
    }
    case 'remote': {
      const name = `${params.module}.${params.method}`;
      return needs('remote', name, `call ${name}`, (entry) => entry === `${params.module}.*`);
    }
    case 'get_module_option':
    case 'set_module_option': {
      const verb = method === 'get_module_option' ? 'read' : 'change';
      return params.module === module ? undefined : needs('options', params.module, `${verb} options of module '${params.module}'`);
    }
    default:
      return undefined;
  }
}

module.exports = { readManifest, levelRules, findDenial };
