#!/usr/bin/python3
"""static_pod.py MANIFEST OBJECTS: prints the pod of a manifest's Deployment in a form that a kubelet runs without an API server.

Only references to API objects are replaced. A secret is the directory OBJECTS/secrets/NAME with a file for each key, and a claim is
OBJECTS/claims/NAME. Both become hostPath volumes, whose owner and mode this script sets, because a kubelet does not for that type.
"""
import json
import os
import stat
import sys
from pathlib import Path
from typing import Any

import yaml

Json = dict[str, Any]


def apply_fs_group(directory: Path, group: int, file_bits: int) -> None:
    for path in [directory, *directory.rglob('*')]:
        os.chown(path, -1, group, follow_symlinks=False)
        if not path.is_symlink():
            directory_bits = stat.S_ISGID | 0o110 if path.is_dir() else 0
            path.chmod(path.stat().st_mode | file_bits | directory_bits)


def project_secret(secret: Json, objects: Path, group: int) -> Path:
    directory = objects / 'projected' / secret['secretName']
    directory.mkdir(parents=True, exist_ok=True)
    for item in secret['items']:
        file = directory / item['path']
        file.write_bytes((objects / 'secrets' / secret['secretName'] / item['key']).read_bytes())
        file.chmod(secret['defaultMode'])
    apply_fs_group(directory, group, 0o440)
    return directory


def replace_volume(volume: Json, claims: list[str], objects: Path, group: int) -> Json:
    if 'secret' in volume:
        directory = project_secret(volume['secret'], objects, group)
    elif 'persistentVolumeClaim' in volume:
        name = volume['persistentVolumeClaim']['claimName']
        if name not in claims:
            sys.exit(f'the manifest has no claim {name}')
        directory = objects / 'claims' / name
        directory.mkdir(parents=True, exist_ok=True)
        apply_fs_group(directory, group, 0o660)
    else:
        return volume
    return {'name': volume['name'], 'hostPath': {'path': str(directory), 'type': 'Directory'}}


def replace_variable(variable: Json, objects: Path) -> Json:
    reference = variable.get('valueFrom', {}).get('secretKeyRef')
    if reference is None:
        return variable
    return {'name': variable['name'], 'value': (objects / 'secrets' / reference['name'] / reference['key']).read_text()}


def main(manifest: Path, objects: Path) -> None:
    documents = list(yaml.safe_load_all(manifest.read_text()))
    claims = [document['metadata']['name'] for document in documents if document['kind'] == 'PersistentVolumeClaim']
    [deployment] = [document for document in documents if document['kind'] == 'Deployment']
    template = deployment['spec']['template']
    spec = template['spec']
    spec['volumes'] = [replace_volume(volume, claims, objects, spec['securityContext']['fsGroup']) for volume in spec['volumes']]
    for container in spec['containers']:
        container['env'] = [replace_variable(variable, objects) for variable in container['env']]
    print(json.dumps({'apiVersion': 'v1', 'kind': 'Pod', 'metadata': deployment['metadata'] | template['metadata'], 'spec': spec}))


if __name__ == '__main__':
    main(Path(sys.argv[1]), Path(sys.argv[2]))
