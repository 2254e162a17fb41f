"""instrument.py PLUGINS TARGET: copies the bundled modules, and adds a probe to each that prints its live heap."""
import json
import shutil
import subprocess
import sys
from pathlib import Path

PROBES = Path(__file__).parent / 'probes'
HOOK = 'HeapProbe.dll'


def compile_hook(output: Path) -> None:
    """Calls the compiler directly, because a project would need a restore."""
    root = Path(shutil.which('dotnet') or sys.exit('dotnet is not in PATH')).resolve().parent
    compiler = max(root.glob('sdk/10.*/Roslyn/bincore/csc.dll'))
    framework = max(root.glob('packs/Microsoft.NETCore.App.Ref/11.*/ref/net11.0'))
    references = [f'-r:{framework}/System.{name}.dll' for name in ('Runtime', 'Console', 'Threading')]
    options = ['-nologo', '-nullable:enable', '-target:library', f'-out:{output}']
    subprocess.run(['dotnet', str(compiler), *options, *references, str(PROBES / 'StartupHook.cs')], check=True)


def append(file: Path, *lines: str) -> None:
    file.write_text('\n'.join([file.read_text(), *lines, '']))


def add_probe(module: Path, hook: Path) -> None:
    """The probe is in the module's directory, because the sandbox allows no other."""
    manifest = json.loads((module / 'plugin.json').read_text())
    name = manifest['name']
    if manifest['language'] == 'python':
        shutil.copy(PROBES / 'heap_probe.py', module)
        append(module / 'module.py', 'from . import heap_probe', f'heap_probe.start({name!r})')
    elif manifest['language'] == 'javascript':
        shutil.copy(PROBES / 'heap-probe.mjs', module)
        append(module / manifest['entry'], "import { startProbe } from './heap-probe.mjs';", f'startProbe({name!r});')
    else:
        shutil.copy(hook, module)
        file = module / f'{name}.runtimeconfig.json'
        config = json.loads(file.read_text())
        settings = config['runtimeOptions'].setdefault('configProperties', {})
        settings.update({'STARTUP_HOOKS': str(module / HOOK), 'System.StartupHookProvider.IsSupported': True, 'HeapProbe.Name': name})
        settings['System.GC.HighMemoryPercent'] = 1  # See steps.sh.
        file.write_text(json.dumps(config))


def main() -> None:
    source, target = (Path(argument).resolve() for argument in sys.argv[1:])
    shutil.copytree(source, target)
    compile_hook(target / HOOK)
    for manifest in target.glob('*/plugin.json'):
        add_probe(manifest.parent, target / HOOK)


if __name__ == '__main__':
    main()
