// The worst findings of the module diagnose, for the first page.
import { count, dateTime } from '../format';
import type { Check } from '../healthModel';
import { isTable } from '../outputModel';
import { Problem } from '../parts/Notes';
import { List, withColumns } from '../parts/TableViews';
import { HealthChecks } from './HealthChecks';
import { useOutputs } from './PageOutput';

const CALL = { prefix: 'diagnose findings', values: {}, line: 'ceph diagnose findings', missing: [] };
const COLUMNS = ['finding', 'severity', 'reason', 'affects', 'advice', 'fix', 'effect'];
const SHOWN_FINDINGS = 3;
const INCIDENT_SECONDS = 30;
/** Clients can be refused without any health check. */
const HEALTHY_SECONDS = 300;

/** Blocked I/O comes before the health checks, because Ceph raises its own check for inactive PGs only after a minute. */
export function DiagnosedChecks({ checks }: { checks: Record<string, Check> }) {
  const codes = Object.keys(checks).filter((code) => !checks[code].muted).sort().join();
  // A second host that stops can block I/O without raising another health check.
  const symptoms = codes + (checks.OSD_DOWN?.summary.message ?? '');
  const { reply, time, failure } = useOutputs([CALL], codes ? INCIDENT_SECONDS : HEALTHY_SECONDS, symptoms).get(CALL.line) ?? {};
  // After a failure, the last fixes may no longer be safe.
  const { columns, rows: all } = !failure && isTable(reply?.output) ? withColumns(reply.output, COLUMNS) : { columns: [], rows: [] };
  // An all-clear can be older than the health checks next to it.
  const rows = all.filter(([, severity]) => severity !== 'ok' && (codes || severity !== 'info'));
  const blocking = rows.filter(([, severity]) => severity === 'critical');
  const shown = (blocking.length > 0 ? blocking : rows).slice(0, SHOWN_FINDINGS);
  const link = rows.length > shown.length ? `All ${count(rows.length)} results` : 'Details';
  const diagnosis = Boolean(codes || failure || rows.length > 0) && (
    <section key="diagnosis" class="card" aria-label="Diagnosis">
      <div class="bar apart"><h2>Diagnosis</h2><a href="#pages/diagnose">{link}</a></div>
      <Problem text={failure} />
      {rows.length === 0 ? !failure && <p class="faint">Looking for the cause…</p> : (
        <>
          <List label="Causes" table={{ columns, rows: shown }} />
          <small class="faint">As of {dateTime(time!)}</small>
        </>
      )}
    </section>
  );
  const health = <HealthChecks key="checks" checks={checks} isCompact />;
  return <>{blocking.length > 0 ? [diagnosis, health] : [health, diagnosis]}</>;
}
