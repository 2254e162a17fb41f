import { useContext } from 'preact/hooks';
import { dateTime, duration } from '../format';
import { SessionContext, useLive } from '../hooks';
import type { Ask } from '../parts/Change';

interface Schedule {
  name: string; desc: string; schedule: string; state: string;
  last_run: string | null; last_duration_s: number | null; last_error: string | null; next_run: string | null;
}

const MOODS: Record<string, string> = { waiting: 'good', running: 'info', paused: 'warn', failing: 'bad' };

interface Props { module: string; isRunning: boolean; onChange: Ask }

function Row({ module, isRunning, schedule, onChange }: Props & { schedule: Schedule }) {
  const { read_only: isReadOnly } = useContext(SessionContext);
  const { name, state, last_run: last, last_duration_s: seconds, next_run: next } = schedule;
  const actions = state === 'paused' ? { Run: 'run', Resume: 'resume' } : { Run: 'run', Pause: 'pause' };
  return (
    <div class="schedule" role="listitem">
      <div><b>{name}</b> <span class={`badge ${MOODS[state] ?? ''}`}>{state}</span><p class="faint">{schedule.desc}</p></div>
      <div><small class="faint">Schedule</small><p>{schedule.schedule}</p></div>
      <div>
        <small class="faint">Last run</small>
        <p>{last ? dateTime(last) : 'never'}{last && typeof seconds === 'number' && <span class="faint"> ({duration(seconds)})</span>}</p>
      </div>
      <div><small class="faint">Next run</small><p>{next ? dateTime(next) : '–'}</p></div>
      <div class="bar end">
        {Object.entries(actions).map(([title, action]) => (
          <button disabled={isReadOnly || (action === 'run' && !isRunning)} aria-label={`${title} ${name}`}
            onClick={() => onChange(`module schedule ${action}`, { module, schedule: name })}>{title}</button>
        ))}
      </div>
      {schedule.last_error && <p class="note bad">{schedule.last_error}</p>}
    </div>
  );
}

export function ModuleSchedules(props: Props) {
  const [schedules = []] = useLive<Schedule[]>(`module/${props.module}/schedule`, 2, ['changed']);
  return schedules.length === 0 ? null : (
    <section class="card">
      <h2>Schedules</h2>
      <div role="list" aria-label="Schedules" class="stack">
        {schedules.map((schedule) => <Row key={schedule.name} schedule={schedule} {...props} />)}
      </div>
    </section>
  );
}
