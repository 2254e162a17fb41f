// The tables and notes that commands return.
import type { Limit } from './limits';

export type Cell = string | number | boolean | null;

/** The limits come from the page, and not from the command. */
export interface Column { key: string; title?: string; kind?: string; decimals?: number; limits?: Limit[] }

/** What a command returns for the format table-json. The total has the sums of some columns, by key. */
export interface Table { columns: Column[]; rows: Cell[][]; title?: string; total?: Record<string, Cell> }

export interface Note { title: string; severity: string; lines: { severity: string; text: string }[] }

export function isTable(output: unknown): output is Table {
  const { columns, rows } = (output ?? {}) as Partial<Table>;
  return Array.isArray(columns) && columns.length > 0 && columns.every((column) => typeof column?.key === 'string')
    && Array.isArray(rows) && rows.every(Array.isArray);
}

export function isTables(output: unknown): output is { tables: Table[] } {
  const { tables } = (output ?? {}) as { tables?: unknown };
  return Array.isArray(tables) && tables.length > 0 && tables.every(isTable);
}

/** The row that ends a table with a total. It is undefined if none of the table's columns has one. */
export function totalRow({ columns, total }: Table): Cell[] | undefined {
  const isSummed = ({ key }: Column) => Object.hasOwn(total ?? {}, key);
  const labelAt = columns.findIndex((column) => !isSummed(column));
  const cellOf = (column: Column, index: number) => (isSummed(column) ? total![column.key] : index === labelAt ? 'Total' : '');
  return columns.some(isSummed) ? columns.map(cellOf) : undefined;
}
