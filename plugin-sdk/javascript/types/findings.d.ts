import type { Finding, FindingsOptions } from './records.js';

export type FindingSeverity = 'critical' | 'warning' | 'info' | 'ok';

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
