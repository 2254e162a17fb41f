"""What monitors/life.sh does beside work.py:  pin | s3 ADDRESS STOP | delete."""
import os
import random
import sys
import time

import boto3
import botocore.config
import cephfs
import rados
import rbd


def pin() -> None:
    with cephfs.LibCephFS(conffile='') as files:
        files.mkdirs('/pinned/files', 0o755)
        files.setxattr('/pinned', 'ceph.dir.pin', b'1', 0)


def s3(address: str, stop: str) -> None:
    patient = botocore.config.Config(retries={'max_attempts': 30, 'mode': 'standard'}, read_timeout=600, proxies={})
    client = boto3.client(
        's3', endpoint_url=address, aws_access_key_id='work', aws_secret_access_key='work', region_name='us-east-1', config=patient)
    client.create_bucket(Bucket='work')
    chance, written, rounds = random.Random('s3'), {}, 0

    def verify(key: str) -> None:
        assert client.get_object(Bucket='work', Key=key)['Body'].read() == written[key], f'{key} is not what was written'

    while not os.path.exists(stop):
        key = f'o{chance.randrange(200)}'
        if key in written:
            verify(key)
        written[key] = chance.randbytes(chance.randrange(100_000))
        client.put_object(Bucket='work', Key=key, Body=written[key])
        rounds += 1
        time.sleep(0.5)
    for key in written:
        verify(key)
        client.delete_object(Bucket='work', Key=key)
    print(f'S3: {rounds} objects were right')


def delete() -> None:
    with rados.Rados(conffile='') as cluster, cluster.open_ioctx('rbd') as pool:
        for name in sorted(rbd.RBD().list(pool), reverse=True):  # Clones first.
            with rbd.Image(pool, name) as image:
                for snapshot in list(image.list_snaps()):
                    image.remove_snap2(snapshot['name'], rbd.RBD_SNAP_REMOVE_UNPROTECT)
            rbd.RBD().remove(pool, name)
    with cephfs.LibCephFS(conffile='') as files:
        for folder, remove in ((b'/pinned/.snap/', files.rmdir), (b'/pinned/files/', files.unlink)):
            with files.opendir(folder) as listing:
                names = {entry.d_name for entry in iter(listing.readdir, None)} - {b'.', b'..'}
            for name in names:
                remove(folder + name)


{'pin': pin, 's3': s3, 'delete': delete}[sys.argv[1]](*sys.argv[2:])
