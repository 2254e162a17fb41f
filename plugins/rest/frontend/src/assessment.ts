// The host's assessment of a change, as the confirmation shows it.
import { useContext, useState } from 'preact/hooks';
import { NoReplyError, post, sentence, type Reply, type Values } from './api';
import { ClusterContext } from './clusterState';
import { plainTextOf, withoutSecrets, type Signature } from './commandModel';
import { bytes, count, percent } from './format';
import { useRepeat } from './hooks';
import { HostContext, isBuiltIn, isForHost, isHeld, type ModuleHost } from './moduleHost';
import { changesOption, checkOption, maskedIf } from './optionCheck';
import { explainRefusal } from './outcome';
import type { Note, Table } from './outputModel';

const TIMEOUT_SECONDS = 60;
const REFRESH_SECONDS = 30;
const ROLLBACK = 'module rollback';
const RUN_UNSAFE = 'Run it although it is unsafe';

interface State { inactive_pgs: number; degraded_pgs: number; fullest: number | null; fullest_osd: number | null }

interface Assessment {
  verdict: 'safe' | 'warning' | 'unsafe';
  complete: boolean;
  conditions: string[];
  reasons: { severity: string; code: string; text: string; remedy: string | null }[];
  shards_moved: number;
  bytes_moved: number | null;
  before: State;
  after: State;
}

export interface Review {
  note: Note;
  comparison?: Table;
  /** What the user must agree to before the change can run. The agreement holds only while the key stays the same. */
  override?: { key: string; text: string };
  /** No override helps. */
  isRefused?: boolean;
}

const plain = (text: string) => ({ severity: '', text });

const PENDING: Review = {
  note: { title: 'Assessing the change…', severity: 'unknown', lines: [] },
  override: { key: 'pending', text: 'Run it without waiting for the assessment' },
};

const NOT_SIMULATED: Review = {
  note: { title: 'Not assessed', severity: 'unknown', lines: [plain('What a module does to the cluster is not simulated.')] },
};

function reviewOfFailure(failure: string): Review {
  return {
    note: { title: 'The assessment failed', severity: 'warning', lines: [plain(failure), plain('The effect of this change is unknown.')] },
    override: { key: 'failed', text: 'Run it without an assessment' },
  };
}

/** Both states are those after all backfill, so the first is not the present one while Ceph has data to copy. */
function comparisonOf({ before, after }: Assessment): Table | undefined {
  const row = (title: string, describe: (state: State) => string) => [title, describe(before), describe(after)];
  const rows = [
    row('Inactive PGs', (state) => count(state.inactive_pgs)),
    row('Degraded PGs after backfill', (state) => count(state.degraded_pgs)),
    row('Fullest OSD after backfill', ({ fullest, fullest_osd: osd }) => (
      fullest === null ? 'unknown' : `${percent(fullest)} (osd.${osd})`)),
  ];
  const columns = [
    { key: 'metric', title: '' }, { key: 'before', title: 'WITHOUT THE CHANGE' }, { key: 'after', title: 'WITH THE CHANGE' },
  ];
  return rows.some(([, one, other]) => one !== other) ? { columns, rows } : undefined;
}

function overrideOf({ verdict, complete, reasons }: Assessment, removes: boolean): Review['override'] {
  if (verdict === 'unsafe') {
    const codes = reasons.filter(({ severity }) => severity === 'unsafe').map(({ code }) => code);
    return { key: `unsafe ${codes}`, text: RUN_UNSAFE };
  }
  // Many routine commands are not simulated. Asking for each would teach the user to agree without reading.
  const isRisky = !complete && (removes || reasons.some(({ code }) => code === 'unknown_sizes'));
  return isRisky ? { key: 'incomplete', text: 'Run it although the assessment is incomplete' } : undefined;
}

function reviewOf(assessment: Assessment, removes: boolean): Review {
  const { verdict, complete, conditions, reasons, shards_moved: shards, bytes_moved: size } = assessment;
  const refusal = reasons.find(({ code }) => code === 'refused');
  if (refusal) {
    const lines = [plain(explainRefusal(refusal.text))];
    return { note: { title: 'Ceph would refuse this', severity: 'warning', lines }, isRefused: true };
  }
  const remedies = new Set(reasons.flatMap(({ remedy }) => remedy ?? []));
  const movement = shards > 0 && complete && size !== null ? [`Data to move: ${bytes(size)}.`] : [];
  return {
    note: {
      title: `Verdict: ${verdict}${complete ? '' : ' (incomplete)'}`,
      severity: verdict,
      lines: [...conditions.map((text) => plain(`Now: ${text}`)), ...reasons, ...[...movement, ...remedies].map(plain)],
    },
    comparison: complete ? comparisonOf(assessment) : undefined,
    override: overrideOf(assessment, removes),
  };
}

async function assess(host: ModuleHost, command: Signature, values: Values, removes: boolean): Promise<Review> {
  const text = plainTextOf(command, values);
  if (isBuiltIn(host, text)) {
    return NOT_SIMULATED;
  }
  // The commands of some of Ceph's modules are simulated.
  const { inbuf, ...given } = withoutSecrets(command, values);
  const body = { command: { ...given, prefix: command.prefix }, inbuf };
  const assessment = await post<Assessment>('cluster/assessment', body, TIMEOUT_SECONDS);
  const isUnknown = !assessment.complete && assessment.reasons.every(({ code }) => code === 'not_simulated');
  const found = reviewOf(assessment, removes);
  return isUnknown && isForHost(host, text) ? { ...found, ...NOT_SIMULATED } : found;
}

async function assessOption(host: ModuleHost, command: Signature, values: Values, removes: boolean): Promise<Review> {
  const { sensitive, reasons } = await checkOption(values);
  if (reasons.length === 0) {
    return assess(host, maskedIf(sensitive, command), values, removes);
  }
  const verdict = reasons.some(({ severity }) => severity === 'unsafe') ? 'unsafe' : 'warning';
  return {
    note: { title: `Verdict: ${verdict}`, severity: verdict, lines: reasons },
    override: verdict === 'unsafe' ? { key: 'unsafe option', text: RUN_UNSAFE } : undefined,
  };
}

async function tryRollback(values: Values): Promise<Review> {
  const linesOf = (text: string) => text.split('\n').filter(Boolean).map(plain);
  const command = { ...values, prefix: ROLLBACK, dry_run: true, format: 'plain' };
  try {
    const { stdout, stderr } = await post<Reply>('cluster/command', command, TIMEOUT_SECONDS);
    const severity = /^warning:/m.test(stderr) ? 'warning' : 'info';
    return { note: { title: 'The dry run passed', severity, lines: linesOf(`${stdout}\n${stderr}`) } };
  } catch (error) {
    if (error instanceof NoReplyError) {
      throw error;
    }
    return { note: { title: 'The manager would refuse this', severity: 'warning', lines: linesOf(sentence(error)) }, isRefused: true };
  }
}

/** Assesses a command, and again when the cluster changes, because the dialog can stay open for long. */
export function useReview(command: Signature, values: Values, removes: boolean, needsShell: boolean): Review {
  const host = useContext(HostContext);
  const { problem } = useContext(ClusterContext);
  const text = plainTextOf(command, values);
  // Observe mode counts a dry run as a change.
  const hasDryRun = command.prefix === ROLLBACK && !needsShell && !isHeld(host, 'rest');
  const isKnown = !hasDryRun && !changesOption(command.prefix) && isBuiltIn(host, text);
  const [review, setReview] = useState(PENDING);
  const failure = useRepeat(`${text} ${problem !== ''}`, async () => {
    if (problem) {
      setReview(PENDING); // The verdict from before the outage must not return after it.
    } else if (hasDryRun) {
      setReview(await tryRollback(values));
    } else {
      setReview(await (changesOption(command.prefix) ? assessOption : assess)(host, command, values, removes));
    }
  }, REFRESH_SECONDS, hasDryRun ? [] : ['osd_map', 'mon_map', 'fs_map']); // A dry run starts a process, and depends on no map.
  if (isKnown) {
    return NOT_SIMULATED;
  }
  // The manager goes on assessing with its last maps while it cannot reach the monitors.
  return failure || problem ? reviewOfFailure(failure || problem) : review;
}
