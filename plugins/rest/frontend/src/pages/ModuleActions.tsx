import { dateTime } from '../format';
import { useLive } from '../hooks';
import { LongList } from '../parts/LongList';
import { Problem } from '../parts/Notes';

interface Action { number: number; time: string; trigger: string; command: string; result: string; code: number; message: string }

const MOODS: Record<string, string> = { ok: 'good', observed: 'info', failed: 'bad', denied: 'warn' };

function Row({ action }: { action: Action }) {
  return (
    <div class="row" role="row">
      <span role="cell">{dateTime(action.time)}</span>
      <span role="cell" title={action.trigger}>{action.trigger}</span>
      <span role="cell">
        <span class={`badge ${MOODS[action.result] ?? ''}`}>{action.result}{action.result === 'failed' && ` (${action.code})`}</span>
      </span>
      <span role="cell" title={`${action.command}\n${action.message}`}>
        <code>{action.command}</code> <span class="faint">{action.message}</span>
      </span>
    </div>
  );
}

function List({ module }: { module: string }) {
  const [actions, problem] = useLive<Action[]>(`module/${module}/action`, 2, ['changed']);
  return (
    <>
      <Problem text={problem} />
      {actions?.length === 0 && <p class="faint">The module has sent no changing commands.</p>}
      {!!actions?.length && <LongList label="Actions" class="actions" heads={['Time', 'Trigger', 'Result', 'Command']}
        items={[...actions].reverse()} rowHeight={34} row={(action) => <Row key={action.number} action={action} />} />}
    </>
  );
}

export function ModuleActions({ module, isReadOnly }: { module: string; isReadOnly: boolean }) {
  return (
    <section class="card">
      <h2>Actions <small class="faint">newest first</small></h2>
      {isReadOnly ? <p class="faint">The action log requires a full API key.</p> : <List module={module} />}
    </section>
  );
}
