'use strict';

const KINDS = ['text', 'number', 'bytes', 'percent', 'duration', 'time'];

/** @typedef {{key: string, title: string, kind: string}} Column */
/** @typedef {string | number | boolean | null} Cell */

/** A command's result as rows. The manager renders it in the format that the caller requested. */
class Table {
  /**
   * @param {Record<string, string | {kind?: string, title?: string}>} columns
   * @param {Iterable<Record<string, unknown>>} rows
   */
  constructor(columns, rows = []) {
    if (columns === null || typeof columns !== 'object' || Array.isArray(columns) || Object.keys(columns).length === 0) {
      throw new TypeError("a table needs columns by key: new Table({ name: 'text', used: 'bytes' }, rows)");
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

/** @param {{columns: Column[], rows: Cell[][]}} table @returns {Record<string, Cell>[]} */
function rowsAsObjects({ columns, rows }) {
  return rows.map((row) => Object.fromEntries(columns.map((column, index) => [column.key, row[index]])));
}

/** @param {string} key @param {string | {kind?: string, title?: string}} column @returns {Column} */
function declareColumn(key, column) {
  const { kind = 'text', title = key.toUpperCase() } = typeof column === 'string' ? { kind: column } : column;
  if (!KINDS.includes(kind)) {
    throw new TypeError(`column "${key}": kind "${kind}" is not one of ${KINDS.join(', ')}`);
  }
  return { key, title, kind };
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

module.exports = { Table, rowsAsObjects };
