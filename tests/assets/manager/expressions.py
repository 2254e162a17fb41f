"""expressions.py THEIRS OURS ROOT: evaluates every expression of Ceph's dashboards and alert rules on two scrapes.

THEIRS and OURS are /metrics of Ceph's module and of the bundled one, from the same cluster. ROOT is where the
packages ceph-grafana-dashboards and ceph-prometheus-alerts are unpacked. Needs prometheus, promtool and PyYAML.
Fails if an expression has other results with the bundled module, or needs a metric that only Ceph's module has
and that plugins/prometheus/README.md does not name.
"""
import contextlib
import json
import re
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.parse
import urllib.request
from collections import Counter
from pathlib import Path
from typing import Any, Iterator, Union

import yaml

DOCUMENTED_GAPS = re.compile(r'ceph_hardware_|ceph_cephadm_daemon_status$')
SAMPLE = re.compile(r'([\w:]+)(?:\{(.*)\})? (\S+)$')
VARIABLE = r'(?:\$\{[^}]*\}|\$[A-Za-z_]\w*|\[\[\w+\]\])'
STEPS, STEP_SECONDS = 12, 25
NOW = int(time.time())
WEB = urllib.request.build_opener(urllib.request.ProxyHandler({}))

# The label names of each series in a result, or an error message.
Result = Union[list[list[str]], str]


def find_expressions(node: Any) -> Iterator[str]:
    if isinstance(node, list):
        for item in node:
            yield from find_expressions(item)
    elif isinstance(node, dict):
        if node.get('expr'):
            yield node['expr']
        # A dashboard's variable: label_values(SELECTOR, LABEL) or query_result(EXPRESSION).
        found = re.fullmatch(r'label_values\((.*),\s*\w+\s*\)|query_result\((.*)\)', str(node.get('query')).strip(), re.S)
        if found:
            yield found[1] or found[2]
        yield from find_expressions(list(node.values()))


def without_variables(expression: str) -> str:
    """As Grafana would send it with 'All' selected everywhere."""
    expression = re.sub(rf'\[{VARIABLE}s?(?=[:\]])', '[5m', expression.replace('$matchers', ''))
    expression = re.sub(rf'''(?<=\w)\s*=~?\s*(["'])[^"']*{VARIABLE}[^"']*\1''', '=~".*"', expression)
    return re.sub(VARIABLE, '10', expression)


def history_of(page: str) -> Iterator[str]:
    """Five minutes of the scrape in OpenMetrics, with rising counters and the labels that cephadm's Prometheus adds."""
    rises = False
    for line in page.splitlines():
        if line.startswith('# TYPE'):
            rises = line.endswith(' counter')
        elif sample := SAMPLE.match(line):
            labels = [sample[2]] if sample[2] else []
            labels += [f'{name}="ceph"' for name in ('job', 'cluster', 'instance') if not re.search(rf'[{{,]{name}="', line)]
            for step in range(STEPS):
                value = float(sample[3]) + step * rises
                yield f'{sample[1]}{{{",".join(labels)}}} {value} {NOW - (STEPS - 1 - step) * STEP_SECONDS}\n'
    yield '# EOF\n'


@contextlib.contextmanager
def prometheus_with(page: str) -> Iterator[str]:
    with tempfile.TemporaryDirectory() as work, socket.socket() as probe:
        Path(work, 'history').write_text(''.join(history_of(page)))
        Path(work, 'prometheus.yml').touch()
        subprocess.run(['promtool', 'tsdb', 'create-blocks-from', 'openmetrics', '-q', 'history', 'data'], cwd=work, check=True)
        probe.bind(('127.0.0.1', 0))
        address = f'127.0.0.1:{probe.getsockname()[1]}'
        probe.close()
        options = ['--config.file=prometheus.yml', '--storage.tsdb.path=data', f'--web.listen-address={address}']
        with subprocess.Popen(['prometheus', *options], cwd=work, stderr=subprocess.PIPE, text=True) as server:
            try:
                assert server.stderr and any('Server is ready' in line for line in server.stderr), 'prometheus did not start'
                yield address
            finally:
                server.terminate()


def evaluate(address: str, expression: str) -> Result:
    form = urllib.parse.urlencode({'query': without_variables(expression), 'time': NOW}).encode()
    try:
        data = json.load(WEB.open(f'http://{address}/api/v1/query', form))['data']
    except urllib.error.HTTPError as error:
        return str(json.load(error)['error'])
    return [[]] if data['resultType'] == 'scalar' else sorted(sorted(series['metric']) for series in data['result'])


def judge(expression: str, theirs: Result, ours: Result, only_theirs: set[str]) -> str:
    missing = only_theirs.intersection(re.findall(r'\bceph_\w+', expression))
    if missing:
        return 'documented gap' if all(map(DOCUMENTED_GAPS.match, missing)) else f'WRONG: lacks {sorted(missing)}'
    if isinstance(theirs, str) and isinstance(ours, str):
        return 'an error with both'
    if theirs != ours:
        return f'WRONG: {str(ours)[:200]} instead of {str(theirs)[:200]}'
    return 'the same series' if ours else 'empty with both'


def main(their_file: str, our_file: str, root: str) -> int:
    pages = [Path(name).read_text() for name in (their_file, our_file)]
    their_names, our_names = (set(re.findall(r'^# TYPE (\S+)', page, re.M)) for page in pages)
    files = [*Path(root, 'etc/grafana').rglob('*.json'), *Path(root, 'etc/prometheus/ceph').glob('*.yml')]
    totals: Counter[str] = Counter()
    with prometheus_with(pages[0]) as theirs, prometheus_with(pages[1]) as ours:
        for file in sorted(files):
            content = json.loads(file.read_text()) if file.suffix == '.json' else yaml.safe_load(file.read_text())
            verdicts: Counter[str] = Counter()
            for expression in sorted(set(find_expressions(content))):
                result = evaluate(ours, expression)
                verdict = judge(expression, evaluate(theirs, expression), result, their_names - our_names)
                verdicts[verdict.split(':')[0]] += 1
                if verdict.startswith(('WRONG', 'an error')):
                    print(f'  {verdict}: {" ".join(expression.split())[:300]}', result if isinstance(result, str) else '')
            print(file.name, dict(verdicts))
            totals += verdicts
    print(f'{sum(totals.values())} expressions in {len(files)} files:', dict(totals))
    return int(totals['WRONG'] > 0 or totals['the same series'] == 0)


if __name__ == '__main__':
    sys.exit(main(*sys.argv[1:]))
