// The host's assessment of a change, as the confirmation shows it.
import { useContext, useState } from 'preact/hooks';
import { post, type Values } from './api';
import { plainTextOf, type Signature } from './commandModel';
import { bytes, count, percent } from './format';
import { ClusterContext, useRepeat } from './hooks';
import { HostContext, isBuiltIn, isForHost } from './moduleHost';
import { explainRefusal } from './outcome';
import type { Note, Table } from './outputModel';

const TIMEOUT_SECONDS = 60;
const REFRESH_SECONDS = 30;

interface State { inactive_pgs: number; degraded_pgs: number; fullest: number | null; fullest_osd: number | null }

interface Assessment {
  verdict: 'safe' | 'warning' | 'unsafe';
  complete: boolean;
  conditions: string[];
  reasons: { severity: string; code: string; text: string; remedy: string | null }[];
  shards_moved: number;
  shards_pending: number;
  shards_cancelled: number;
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

function comparisonOf({ before, after, conditions, shards_pending: pending, shards_cancelled: cancelled }: Assessment): Table | undefined {
  // Both states are those after all backfill. While Ceph has data to copy, the first is not the present one.
  const isCopying = conditions.length > 0 && pending + cancelled > 0;
  const [later, ...titles] = isCopying ? [' after backfill', 'WITHOUT THE CHANGE', 'WITH THE CHANGE'] : [''];
  const row = (title: string, describe: (state: State) => string) => [title, describe(before), describe(after)];
  const rows = [
    row('Inactive PGs', (state) => count(state.inactive_pgs)),
    row(`Degraded PGs${later}`, (state) => count(state.degraded_pgs)),
    row(`Fullest OSD${later}`, ({ fullest, fullest_osd: osd }) => (
      fullest === null ? 'unknown' : `${percent(fullest)} (osd.${osd})`)),
  ];
  const columns = [{ key: 'metric', title: '' }, { key: 'before', title: titles[0] }, { key: 'after', title: titles[1] }];
  return rows.some(([, one, other]) => one !== other) ? { columns, rows } : undefined;
}

function overrideOf({ verdict, complete, reasons }: Assessment, removes: boolean): Review['override'] {
  if (verdict === 'unsafe') {
    const codes = reasons.filter(({ severity }) => severity === 'unsafe').map(({ code }) => code);
    return { key: `unsafe ${codes}`, text: 'Run it although it is unsafe' };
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

/** Assesses a command, and again when the cluster changes, because the dialog can stay open for long. */
export function useReview(command: Signature, values: Values, removes: boolean): Review {
  const host = useContext(HostContext);
  const { problem } = useContext(ClusterContext);
  const text = plainTextOf(command, values);
  const [review, setReview] = useState(PENDING);
  const failure = useRepeat(`${text} ${problem !== ''}`, async () => {
    if (problem) {
      setReview(PENDING); // The verdict from before the outage must not return after it.
    } else if (!isBuiltIn(host, text)) {
      // The commands of some of Ceph's modules are simulated.
      const { inbuf, ...given } = values;
      const body = { command: { ...given, prefix: command.prefix }, inbuf };
      const assessment = await post<Assessment>('cluster/assessment', body, TIMEOUT_SECONDS);
      const isUnknown = !assessment.complete && assessment.reasons.every(({ code }) => code === 'not_simulated');
      const found = reviewOf(assessment, removes);
      setReview(isUnknown && isForHost(host, text) ? { ...found, ...NOT_SIMULATED } : found);
    }
  }, REFRESH_SECONDS, ['osd_map', 'mon_map', 'fs_map']);
  if (isBuiltIn(host, text)) {
    return NOT_SIMULATED;
  }
  // The manager goes on assessing with its last maps while it cannot reach the monitors.
  return failure || problem ? reviewOfFailure(failure || problem) : review;
}
