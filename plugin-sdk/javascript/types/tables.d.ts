/** How the manager formats a column. `percent` takes a fraction, `duration` seconds, and `time` a Date or seconds since 1970. */
export type ColumnKind = 'text' | 'number' | 'bytes' | 'percent' | 'duration' | 'time';

/** The default kind is `text`, and the default title is the key in upper case. */
export type ColumnDeclaration = ColumnKind | {
  readonly kind?: ColumnKind;
  readonly title?: string;
  /** Rounds a `number` or `percent` column to a fixed number of digits. */
  readonly decimals?: number;
  /** The table ends with the sum of this column. */
  readonly total?: boolean;
};

export type TableColumns = Readonly<Record<string, ColumnDeclaration>>;

type KindOf<D> = D extends ColumnKind ? D : D extends { readonly kind: infer K } ? K : 'text';

type CellOf<K> = K extends 'text' ? string | number | boolean : K extends 'time' ? Date | number : number;

/** A row has a value for every column. Null, undefined and numbers that are not finite are empty cells. Other properties are ignored. */
export type TableRow<C extends TableColumns> = { readonly [K in keyof C]: CellOf<KindOf<C[K]>> | null | undefined };

export type TableCell = string | number | boolean | null;

/**
 * A command's result as rows, which the manager renders as plain text, JSON, YAML or XML.
 *
 *     new Table({ pool: 'text', used: { kind: 'bytes', title: 'STORED' } }, [{ pool: 'rbd', used: 4096 }])
 */
export class Table<const C extends TableColumns = TableColumns> {
  constructor(columns: C, rows?: Iterable<NoInfer<TableRow<C>>>, settings?: { title?: string });
  /** The line above the table. */
  readonly title?: string;
  readonly columns: readonly { readonly key: string; readonly title: string; readonly kind: ColumnKind }[];
  readonly rows: readonly (readonly TableCell[])[];
  add(row: TableRow<C>): this;
  /** The rows as objects, so that a route or a method can return a table too. */
  toJSON(): Record<keyof C, TableCell>[];
}

/** Several tables in one reply, by their keys in JSON: `new Tables({ ranks, pools })`. A table's default title is its key. */
export class Tables {
  constructor(tables: Readonly<Record<string, Pick<Table, 'columns' | 'rows'>>>);
  readonly tables: Readonly<Record<string, Table>>;
}

export {};
