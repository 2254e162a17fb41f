import { useContext } from 'preact/hooks';
import type { History } from '../api';
import { SessionContext, useLive } from '../hooks';
import { useChange } from '../parts/Change';
import { Problem } from '../parts/Notes';
import { Spark } from '../parts/Plot';
import { TimeRange, useHistory } from '../parts/TimeRange';
import type { ModuleStatus } from '../replies';
import { ModuleActions } from './ModuleActions';
import { changesOf } from './moduleChanges';
import { ModuleInterfaces, type ModuleDetails } from './ModuleInterfaces';
import { ModuleJobs } from './ModuleJobs';
import { ModuleLog } from './ModuleLog';
import { ModuleMetrics } from './ModuleMetrics';
import { FIGURES, problemOf, State, valueOf } from './Modules';
import { ModuleSchedules } from './ModuleSchedules';
import { ModuleTrust } from './ModuleTrust';
import { Options } from './Options';

export function Module({ name }: { name: string }) {
  const [modules, problem] = useLive<ModuleStatus[]>('module', 2, ['changed']);
  const [info] = useLive<ModuleDetails>(`module/${name}`, 5, ['changed']);
  const [history, range] = useHistory<History>(`module/${name}/history`);
  const [ask, dialog] = useChange();
  const { read_only: isReadOnly } = useContext(SessionContext);
  const module = modules?.find((one) => one.name === name);
  if (!module) {
    return <Problem text={problem || (modules && `Module ${name} was not found.`)} />;
  }

  return (
    <div class="stack">
      <div class="bar">
        <h1>{name}</h1><State module={module} /><span class="faint grow">{module.language} {module.version}</span>
        <TimeRange />
        {Object.entries(changesOf(ask, module, info?.package)).map(([title, start]) => (
          <button disabled={isReadOnly} onClick={start}>{title}</button>
        ))}
      </div>
      {info?.description && <p>{info.description}</p>}
      <Problem text={problem || problemOf(module)} />
      {module.source_note && <p>Note: {module.source_note}</p>}
      <div class="tiles five">
        {FIGURES.map(([figure, title, format, floor]) => (
          <section class="card tile">
            <h2 class="minor">{title}</h2><b>{format(valueOf(module, figure, history))}</b>
            <Spark time={history?.time} values={history?.series[figure]} range={range} floor={floor} format={format} />
          </section>
        ))}
      </div>
      <ModuleJobs module={name} />
      <ModuleMetrics module={name} />
      <ModuleSchedules module={name} isRunning={module.state === 'running'} onChange={ask} />
      {info && <ModuleInterfaces module={name} info={info} />}
      {info && (
        <ModuleTrust info={info} mode={module.mode} isReadOnly={isReadOnly} onMode={(mode) => ask('module mode', { module: name, mode })} />
      )}
      <ModuleActions module={name} isReadOnly={isReadOnly} />
      <section class="card"><h2>Log</h2><ModuleLog module={name} /></section>
      <Options module={name} onChange={ask} />
      {dialog}
    </div>
  );
}
