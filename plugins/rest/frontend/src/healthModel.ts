// Health checks as the REST API returns them.
export type Severity = 'HEALTH_OK' | 'HEALTH_WARN' | 'HEALTH_ERR';

export interface Check {
  severity: Severity; summary: { message: string }; detail?: { message: string }[]; muted?: boolean; explanation: string; command: string;
  /** Only if the advice comes from the module that raised the check. */
  remedy?: string;
  module?: string;
}

export const MOODS = { HEALTH_OK: 'good', HEALTH_WARN: 'warn', HEALTH_ERR: 'bad' };

/** Ceph reports some of these only as warnings. */
const BLOCKING = ['PG_AVAILABILITY', 'OSD_FULL', 'POOL_FULL', 'OBJECT_UNFOUND', 'MDS_ALL_DOWN', 'FS_DEGRADED', 'MDS_READ_ONLY'];

export const blocksIo = (code: string, check: Check): boolean => (
  BLOCKING.includes(code) || (code === 'OSDMAP_FLAGS' && /pause(rd|wr)/.test(check.summary.message)));

const CLEAN_PARTS = ['active', 'clean', 'scrubbing', 'deep', 'snaptrim', 'snaptrim_wait'];
/** I/O is blocked, data is damaged, or the state is no longer known. */
const BAD_PARTS = [
  'stale', 'down', 'incomplete', 'laggy', 'wait', 'inconsistent', 'failed_repair', 'snaptrim_error', 'recovery_unfound', 'backfill_unfound',
];

/** The worst part of a PG's state, such as stale+active+clean, decides. A part that is not listed is never good. */
export function moodOfPgState(state: string): 'good' | 'warn' | 'bad' {
  const parts = state.split('+');
  if (!parts.includes('active') || parts.some((part) => BAD_PARTS.includes(part))) {
    return 'bad';
  }
  return parts.includes('clean') && parts.every((part) => CLEAN_PARTS.includes(part)) ? 'good' : 'warn';
}

function rankOf([code, check]: [string, Check]): number {
  if (check.muted) {
    return 3;
  }
  if (blocksIo(code, check)) {
    return 0;
  }
  return check.severity === 'HEALTH_ERR' ? 1 : 2;
}

/** A direction override in a summary would also reverse the text that the console shows after it. */
const withoutOverrides = ([code, check]: [string, Check]): [string, Check] => (
  [code, { ...check, summary: { message: check.summary.message.replace(/[\u202a-\u202e\u2066-\u2069]/g, '\ufffd') } }]);

/** Blocked I/O comes first, then errors, warnings and muted checks. */
export const sortedChecks = (checks: Record<string, Check>): [string, Check][] => (
  Object.entries(checks).map(withoutOverrides).sort((one, other) => rankOf(one) - rankOf(other)));
