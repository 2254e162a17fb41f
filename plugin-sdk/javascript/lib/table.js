'use strict';

const KINDS = ['text', 'number', 'bytes', 'percent', 'duration', 'time'];

/** @typedef {{key: string, title: string, kind: string, decimals?: number, total?: boolean}} Column */
/** @typedef {string | {kind?: string, title?: string, decimals?: number, total?: boolean}} ColumnDeclaration */
/** @typedef {string | number | boolean | null} Cell */

/** A command's result as rows. The manager renders it in the format that the caller requested. */
class Table {
  /**
   * @param {Record<string, ColumnDeclaration>} columns
   * @param {Iterable<Record<string, unknown>>} rows
   * @param {{title?: string}} settings
   */
  constructor(columns, rows = [], { title } = {}) {
    if (columns === null || typeof columns !== 'object' || Array.isArray(columns) || Object.keys(columns).length === 0) {
      throw new TypeError("a table needs columns by key: new Table({ name: 'text', used: 'bytes' }, rows)");
    }
    if (title !== undefined) {
      this.title = title;
    }
    /** @type {Column[]} */
    this.columns = Object.entries(columns).map(([key, column]) => declareColumn(key, column));
    /** @type {Cell[][]} */
    this.rows = [];
    for (const row of rows) {
      this.add(row);
    }
  }

  /** @param {Record<string, unknown>} row */
  add(row) {
    if (row === null || typeof row !== 'object' || Array.isArray(row)) {
      throw new TypeError(`a row of a table must be an object with the keys ${this.columns.map((column) => column.key).join(', ')}`);
    }
    this.rows.push(this.columns.map((column) => cellOf(column, row[column.key])));
    return this;
  }

  /** The rows as objects, so that a route or a method can return a table too. */
  toJSON() {
    return rowsAsObjects(this);
  }
}

/** Several tables in one reply, by their keys in JSON. */
class Tables {
  /** @param {Record<string, Table>} tables */
  constructor(tables) {
    const wrong = Object.keys(tables ?? {}).find((key) => !(tables[key] instanceof Table));
    if (tables === null || typeof tables !== 'object' || Array.isArray(tables) || wrong !== undefined) {
      throw new TypeError('Tables needs an object with a Table for each key: new Tables({ ranks, pools })');
    }
    this.tables = { ...tables };
  }

  toJSON() {
    return this.tables;
  }
}

/** The member of a handler's result that the manager renders. @param {Table | Tables} result */
function tableMembers(result) {
  const wire = (/** @type {Table} */ { title, columns, rows }) => ({ ...(title && { title }), columns, rows });
  return result instanceof Table
    ? { table: wire(result) }
    : { tables: Object.entries(result.tables).map(([key, table]) => ({ key, ...wire(table) })) };
}

/** Whether its JSON is more than its rows, because the manager adds totals and rounds. @param {Table | Tables} result */
function needsRendering(result) {
  const tables = result instanceof Table ? [result] : Object.values(result.tables);
  return tables.some(({ columns }) => columns.some(({ total, decimals }) => total || decimals !== undefined));
}

/** @param {{columns: Column[], rows: Cell[][]}} table @returns {Record<string, Cell>[]} */
function rowsAsObjects({ columns, rows }) {
  return rows.map((row) => Object.fromEntries(columns.map((column, index) => [column.key, row[index]])));
}

/** @param {string} key @param {ColumnDeclaration} column @returns {Column} */
function declareColumn(key, column) {
  const { kind = 'text', title = key.toUpperCase(), decimals, total } = typeof column === 'string' ? { kind: column } : column;
  if (!KINDS.includes(kind)) {
    throw new TypeError(`column "${key}": kind "${kind}" is not one of ${KINDS.join(', ')}`);
  }
  return { key, title, kind, ...(decimals !== undefined && { decimals }), ...(total && { total }) };
}

/** @param {Column} column @param {unknown} value @returns {Cell} */
function cellOf({ key, kind }, value) {
  const cell = kind === 'time' && value instanceof Date ? value.getTime() / 1000 : value;
  if (cell === undefined || cell === null) {
    return null;
  }
  if (typeof cell === 'number') {
    return Number.isFinite(cell) ? cell : null; // For example the usage of an empty pool, 0 / 0.
  }
  if (kind === 'text' && (typeof cell === 'string' || typeof cell === 'boolean')) {
    return cell;
  }
  const expected = { text: 'a string', time: 'a Date or a number' }[kind] ?? 'a number';
  throw new TypeError(`column "${key}" is of kind ${kind}, so a value must be ${expected} or null, not of type ${typeof cell}`);
}

module.exports = { Table, Tables, needsRendering, tableMembers };
