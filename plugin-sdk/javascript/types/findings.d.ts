import type { Table } from './tables.js';

export type FindingSeverity = 'critical' | 'warning' | 'info' | 'ok';

export interface Finding {
  severity: FindingSeverity;
  /** What was found. */
  text: string;
  /** The heading. A finding without one is listed below the headline. */
  title?: string;
  /** Such as a pool. Consecutive findings that have a subject and the same title share a paragraph. */
  subject?: string;
  evidence?: readonly string[];
  affects?: string;
  /** The next step in words. */
  advice?: string;
  link?: string;
  /** The next step as a shell command line. */
  fix?: string;
  /** What the fix will do. */
  effect?: string;
  /** A line about similar findings that were left out. */
  more?: string;
  /** The values for a page's row actions, by argument name. */
  args?: Readonly<Record<string, string>>;
}

/** Either lines of text or a table. An empty section is not shown. */
export interface FindingsSection {
  /** The heading on a page. */
  title?: string;
  lines?: readonly string[];
  table?: Pick<Table, 'columns' | 'rows'>;
  /** Shows the table as a chart, and only on pages. `usage` has the nearfull line. */
  chart?: 'bars' | 'usage';
}

export interface FindingsOptions {
  /** The first line, such as a verdict. */
  headline?: string;
  /** Colors the headline. The default is the severity of the worst finding. */
  severity?: FindingSeverity;
  /** Lines below the headline. */
  context?: readonly string[];
  sections?: readonly FindingsSection[];
  /** The last lines. A page shows them at the top. */
  summary?: readonly string[];
  /** Why findings may be missing. */
  incomplete?: string;
  /** The lowest severity that fails the command with ECANCELED. An incomplete result then fails too. */
  failOn?: string;
  /** The start of the error message if a finding fails the command. */
  failure?: string;
  /** Replaces the manager's output in the structured formats. */
  stdout?: string;
}

/**
 * What a command has found. The manager renders it for terminals and pages.
 *
 *     new Findings([{ severity: 'warning', text: 'Pool rbd has no quota.' }], { failOn: 'warning' })
 */
export class Findings {
  constructor(items?: Iterable<Finding>, options?: FindingsOptions);
  readonly items: readonly Finding[];
  readonly options: FindingsOptions;
}
