// The tables and notes that commands return.
import type { Limit } from './limits';

export type Cell = string | number | boolean | null;

/** The limits come from the page, and not from the command. */
export interface Column { key: string; title?: string; kind?: string; limits?: Limit[] }

/** What a command returns for the format table-json. */
export interface Table { columns: Column[]; rows: Cell[][] }

export interface Note { title: string; severity: string; lines: { severity: string; text: string }[] }

export function isTable(output: unknown): output is Table {
  const { columns, rows } = (output ?? {}) as Partial<Table>;
  return Array.isArray(columns) && columns.length > 0 && columns.every((column) => typeof column?.key === 'string')
    && Array.isArray(rows) && rows.every(Array.isArray);
}
