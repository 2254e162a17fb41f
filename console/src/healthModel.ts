// Health checks as the REST API returns them.
export type Severity = 'HEALTH_OK' | 'HEALTH_WARN' | 'HEALTH_ERR';

export interface Check {
  severity: Severity; summary: { message: string }; detail?: { message: string }[]; muted?: boolean; explanation: string; command: string;
  /** Only if the advice comes from the module that raised the check. */
  remedy?: string;
  module?: string;
}

export const MOODS = { HEALTH_OK: 'good', HEALTH_WARN: 'warn', HEALTH_ERR: 'bad' };

const rankOf = (check: Check) => (check.muted ? 2 : check.severity === 'HEALTH_ERR' ? 0 : 1);

/** Errors come first and muted checks last. */
export const sortedChecks = (checks: Record<string, Check>): [string, Check][] => (
  Object.entries(checks).sort(([, one], [, other]) => rankOf(one) - rankOf(other)));
