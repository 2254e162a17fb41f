import type { ComponentChildren } from 'preact';
import type { ModuleCapabilities, ModuleInfo, ModuleSandbox } from '../replies';

const CAPABILITIES: Record<string, string> = {
  documents: 'Reads', commands: 'Sends', store: 'Stores keys', remote: 'Calls', options: 'Uses the options of',
  health: 'Raises health checks', progress: 'Reports progress', cluster_log: 'Writes to the cluster log',
  call_routes: "Calls other modules' routes",
  rados: "Connects with librados, using the manager's key unless it is sandboxed, observed or has its own key",
  rados_write: 'Writes with librados, using its own key for the pools and paths that the operator has chosen',
} satisfies Record<keyof ModuleCapabilities, string>;

function Fact({ title, children }: { title: string; children: ComponentChildren }) {
  return <><dt>{title}</dt><dd>{children}</dd></>;
}

function signerOf({ package: installed }: ModuleInfo): string {
  if (!installed) {
    return 'None: the module is a directory, not a package';
  }
  if (installed.signer) {
    return installed.signer;
  }
  return installed.signed === false ? 'None: the package is not signed' : 'Unknown: no trusted key verifies the package';
}

function Granted({ capabilities }: { capabilities: ModuleCapabilities | string }) {
  if (typeof capabilities === 'string') {
    return <span class="badge warn">unrestricted: it has no manifest</span>;
  }
  const granted = Object.entries(capabilities).filter(([, value]) => (Array.isArray(value) ? value.length > 0 : value));
  return granted.length === 0 ? <>None</> : <>{granted.map(([name, value]) => (
    <p>{CAPABILITIES[name] ?? name} {Array.isArray(value) && value.map((one) => <code>{one === '*' ? '* (all)' : one}</code>)}</p>
  ))}</>;
}

function Sandbox({ sandbox }: { sandbox: ModuleSandbox }) {
  return (
    <>
      <span class={`badge ${sandbox.confined && sandbox.not_enforced.length === 0 ? 'good' : 'warn'}`}>{sandbox.summary}</span>
      {sandbox.grants.map((grant) => <p>May {grant}</p>)}
      {sandbox.not_enforced.map((gap) => <p class="faint">Not enforced: {gap}</p>)}
    </>
  );
}

interface Props { info: ModuleInfo; mode: string; isReadOnly: boolean; onMode: (mode: string) => void }

export function ModuleTrust({ info, mode, isReadOnly, onMode }: Props) {
  const isObserved = mode === 'observe';
  return (
    <section class="card" aria-label="Trust">
      <h2>Trust</h2>
      <dl class="facts">
        <Fact title="Mode">
          <div class="bar">
            <span class="grow">{isObserved ? 'Observe: its changes are recorded and not sent' : 'Act: its changes are sent'}</span>
            <button disabled={isReadOnly} onClick={() => onMode(isObserved ? 'act' : 'observe')}>
              Switch to {isObserved ? 'act' : 'observe'}
            </button>
          </div>
        </Fact>
        <Fact title="Signer">{signerOf(info)}</Fact>
        {info.capabilities && <Fact title="Capabilities"><Granted capabilities={info.capabilities} /></Fact>}
        {info.sandbox && <Fact title="Sandbox"><Sandbox sandbox={info.sandbox} /></Fact>}
      </dl>
    </section>
  );
}
