// The worst findings of the module diagnose, for the first page.
import { count, dateTime } from '../format';
import type { Check } from '../healthModel';
import { isTable } from '../outputModel';
import { Problem } from '../parts/Notes';
import { List, withColumns } from '../parts/TableViews';
import { useOutputs } from './PageOutput';

const CALL = { prefix: 'diagnose findings', values: {}, line: 'ceph diagnose findings', missing: [] };
const COLUMNS = ['finding', 'severity', 'reason', 'affects', 'advice', 'fix', 'effect'];
const SHOWN_FINDINGS = 3;
const INCIDENT_SECONDS = 30;
/** Clients can be refused without any health check. */
const HEALTHY_SECONDS = 300;

export function Diagnosis({ checks }: { checks: Record<string, Check> }) {
  const codes = Object.keys(checks).filter((code) => !checks[code].muted).sort().join();
  const { reply, time, failure } = useOutputs([CALL], codes ? INCIDENT_SECONDS : HEALTHY_SECONDS, codes).get(CALL.line) ?? {};
  // After a failure, the last fixes may no longer be safe.
  const { columns, rows: all } = !failure && isTable(reply?.output) ? withColumns(reply.output, COLUMNS) : { columns: [], rows: [] };
  // An all-clear can be older than the health checks next to it.
  const rows = all.filter(([, severity]) => severity !== 'ok' && (codes || severity !== 'info'));
  if (!codes && !failure && rows.length === 0) {
    return null;
  }
  const link = rows.length > SHOWN_FINDINGS ? `All ${count(rows.length)} results` : 'Details';
  return (
    <section class="card" aria-label="Diagnosis">
      <div class="bar apart"><h2>Diagnosis</h2><a href="#pages/diagnose">{link}</a></div>
      <Problem text={failure} />
      {rows.length === 0 ? !failure && <p class="faint">Looking for the cause…</p> : (
        <>
          <List label="Causes" table={{ columns, rows: rows.slice(0, SHOWN_FINDINGS) }} />
          <small class="faint">As of {dateTime(time!)}</small>
        </>
      )}
    </section>
  );
}
