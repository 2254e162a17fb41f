"""By its name, a use of each method whose result is the same whichever manager runs it, and whenever."""
import json
import os
import time

from mgr_module import CommandResult, MgrModule

OSD_QUERY = {'key_descriptor': [{'type': 'object_name', 'regex': '^(pro)(be)$'}],
             'performance_counter_descriptors': ['write_ops', 'write_latency', 'write_bytes']}
MDS_QUERY = {'key_descriptor': [{'type': 'mds_rank', 'regex': '^(.*)$'}], 'performance_counter_descriptors': ['cap_hit']}
LABELLED = ('osd', '0', 'osd_scrub_dp_repl', 'successful_scrubs_elapsed', [('level', 'deep'), ('pooltype', 'replicated')])


def outcome(call):
    try:
        return repr(call())
    except Exception as error:
        return 'raises ' + next(kind.__name__ for kind in type(error).__mro__ if not kind.__module__.startswith('mgrp'))


def each(method, *argument_lists):
    return [outcome(lambda: method(*arguments)) for arguments in argument_lists]


def shape(value):
    """Without the figures, which move."""
    if isinstance(value, dict):
        return {key: shape(value[key]) for key in sorted(value)}
    if isinstance(value, (list, tuple)):
        return type(value).__name__, sorted({repr(shape(item)) for item in value})
    return type(value).__name__


def soon(look):
    end = time.monotonic() + 40
    while not (seen := look()) and time.monotonic() < end:
        time.sleep(0.2)
    return seen


def ask(m, prefix, **arguments):
    return m.check_mon_command(dict(arguments, prefix=prefix, format='json'))[1]


def standby_calls_of(m):
    return {
        'serve': lambda: 'runs',
        'log': lambda: m.log.info('hello'),
        'get': lambda: sorted(m.get('mgr_ips')),
        'get_active_uri': lambda: m.get_active_uri(),
        'get_mgr_id': lambda: m.get_mgr_id() in 'xy',
        'get_mgr_ip': lambda: m.get_mgr_ip().startswith('127.'),
        'get_hostname': lambda: m.get_hostname(),
        'get_ceph_option': lambda: m.get_ceph_option('osd_pool_default_size'),
        'get_module_option': lambda: each(m.get_module_option, ['count'], ['text']),
        'get_localized_module_option': lambda: m.get_localized_module_option('count'),
        'get_store': lambda: each(m.get_store, ['given'], ['none']),
        'get_localized_store': lambda: each(m.get_localized_store, ['given'], ['none', 'else']),
    }


def calls_of(m):
    return {**standby_calls_of(m), **identity(m), **settings(m), **counters(m), **commands(m), **telling(m), **queries(m), **database(m)}


def identity(m):
    def server(host):
        return sorted(host), host['ceph_version'], [service for service in host['services'] if service['type'] != 'mgr']

    return {
        'version': lambda: m.version,
        'release_name': lambda: m.release_name,
        'lookup_release_name': lambda: each(m.lookup_release_name, [16], [10], [99]),
        'get_context': lambda: type(m.get_context()).__name__,
        'get_ceph_conf_path': lambda: os.path.isfile(m.get_ceph_conf_path()),
        'get_rocksdb_version': lambda: m.get_rocksdb_version(),
        'have_mon_connection': m.have_mon_connection,
        'can_run': m.can_run,
        'self_test': m.self_test,
        'get': lambda: (m.get('mon_map')['fsid'], m.get('nothing')),
        'get_osdmap': lambda: (m.get_osdmap().get_require_osd_release(), m.get_osdmap().get_crush().find_takes()),
        'get_metadata': lambda: (sorted(soon(lambda: m.get_metadata('osd', '0')).items()), m.get_metadata('osd', '99')),
        'get_server': lambda: (server(m.get_server(m.get_metadata('osd', '0')['hostname'])), m.get_server('nowhere')),
        'list_servers': lambda: [server(host) for host in m.list_servers() if host['hostname']],
        'get_daemon_status': lambda: each(m.get_daemon_status, ['osd', '0'], ['rgw', 'none']),
        'get_daemon_health_metrics': lambda: shape(soon(lambda: m.get_daemon_health_metrics().get('osd.0'))),
        'to_pretty_iec': lambda: m.to_pretty_iec(123456),
        'get_pretty_row': lambda: m.get_pretty_row(['a'], 9),
        'get_pretty_header': lambda: m.get_pretty_header(['a'], 9),
    }


def settings(m):
    def written(write, read, *key, value):
        write(*key, value)
        seen = soon(lambda: read(*key))
        write(*key, None)
        return seen

    def option(key, value):
        return written(m.set_module_option, m.get_module_option, key, value=value)

    return {
        'get_ceph_option': lambda: each(m.get_ceph_option, *zip([
            'mgr_tick_period', 'osd_memory_target', 'mon_allow_pool_delete', 'mon_osd_full_ratio', 'mon_max_pg_per_osd', 'mgr_pool',
            'osd_op_queue', 'nonsense'])),
        'get_foreign_ceph_option': lambda: each(
            m.get_foreign_ceph_option, ['osd.0', 'osd_memory_target'], ['mds', 'mds_max_snaps_per_dir'], ['mon', 'nonsense']),
        'get_module_option': lambda: each(m.get_module_option, ['count'], ['pause'], ['flag'], ['text'], ['none']),
        'set_module_option': lambda: each(option, ['count', 4], ['pause', 60], ['flag', True], ['none', 1]),
        'set_localized_module_option': lambda: written(m.set_localized_module_option, m.get_localized_module_option, 'flag', value=True),
        'get_module_option_ex': lambda: each(m.get_module_option_ex, ['alerts', 'smtp_port'], ['alerts', 'smtp_port', 1]),
        'set_module_option_ex': lambda: (m.set_module_option_ex('alerts', 'smtp_port', 25), m.get_module_option_ex('alerts', 'smtp_port'),
                                         ask(m, 'config rm', who='mgr', name='mgr/alerts/smtp_port')),
        'config_notify': lambda: (ask(m, 'config set', who='mgr', name='mgr/methods/text', value='new'), m.configured.wait(40),
                                  ask(m, 'config rm', who='mgr', name='mgr/methods/text')),
        'set_store': lambda: written(m.set_store, m.get_store, 'key', value='värde'),
        'set_localized_store': lambda: written(m.set_localized_store, m.get_localized_store, 'key', value='mine'),
        'get_store_prefix': lambda: m.get_store_prefix('giv'),
    }


def counters(m):
    def of_paths(name):
        return lambda: each(lambda *whose: shape(getattr(m, name)(*whose)),
                            ['osd', '0', 'osd.op_w'], ['osd', '0', 'osd.op_latency'], ['osd', '0', 'osd.none'], ['osd', '99', 'osd.op_w'])

    def of_osds(by_name):
        """Of counters that other daemons have too, ceph-mgr shows the declaration of whichever came first."""
        return {name: value for name, value in by_name.items() if name.split('.')[0] == 'osd'}

    def schema(name):
        return lambda: json.dumps(of_osds(soon(lambda: getattr(m, name)('osd', '0').get('osd.0'))), sort_keys=True)

    calls = {name: schema(name) for name in ('get_perf_schema', 'get_unlabeled_perf_schema')}
    for name in ('get_counter', 'get_latest_counter', 'get_latest', 'get_latest_avg', 'get_unlabeled_counter',
                 'get_latest_unlabeled_counter', 'get_unlabeled_counter_latest', 'get_unlabeled_counter_latest_avg'):
        calls[name] = of_paths(name)
    for name in ('get_all_perf_counters', 'get_unlabeled_perf_counters', 'get_perf_counters'):
        calls[name] = lambda name=name: shape(of_osds(getattr(m, name)()['osd.0']))
    for name in ('get_latest_counter', 'get_counter_latest', 'get_counter_latest_avg') if hasattr(m, 'get_counter_latest') else ():
        calls[name] = lambda name=name: each(
            lambda *whose: shape(getattr(m, name)(*whose)), LABELLED, ['osd', '0', 'osd', 'op_latency', []])
    return calls


def commands(m):
    def sent(kind, name, prefix):
        result = CommandResult('tagged')
        m.send_command(result, kind, name, json.dumps({'prefix': prefix}), 'tagged')
        return result.wait()[:2]

    def flag_is_seen_at_once(word):
        m.mon_command({'prefix': 'osd ' + word, 'key': 'noscrub'})
        return 'noscrub' in m.get('osd_map')['flags']

    return {
        'handle_command': lambda: 'runs',
        'send_command': lambda: each(sent, ['mon', '', 'fsid'], ['osd', '0', 'version'], ['mon', '', 'nonsense']),
        'notify': lambda: m.notified.wait(40),
        'mon_command': lambda: each(flag_is_seen_at_once, ['set'], ['unset']),
        'check_mon_command': lambda: each(m.check_mon_command, [{'prefix': 'fsid'}], [{'prefix': 'nonsense'}]),
        'osd_command': lambda: m.osd_command({'prefix': 'version', 'id': '0'}),
        'tell_command': lambda: m.tell_command('osd', '1', {'prefix': 'version'}),
        'get_quiesce_leader_gid': lambda: m.get_quiesce_leader_gid(1),
        'tell_quiesce_leader': lambda: m.tell_quiesce_leader(m.get_quiesce_leader_gid(1), {'prefix': 'quiesce db', 'query': True})[0],
        'tool_exec': lambda: m.tool_exec(['rados', '-p', 'fsdata', 'lssnap'], 60)[:2],
        'send_rgwadmin_command': lambda: m.send_rgwadmin_command(['--version'], False)[:2],
        'remote': lambda: each(m.remote, ['methods', 'echo', (1, b'x')], ['methods', 'echo'], ['methods', 'none'], ['none', 'echo']),
        'is_authorized': lambda: m.allowed,
        'rados': lambda: m.rados.get_fsid(),
        'cephfs': lambda: m.cephfs.state,
    }


def telling(m):
    def shown(text, prefix, there=True, **arguments):
        return soon(lambda: (text in ask(m, prefix, **arguments)) == there)

    def progress(name):
        return m.update_progress_event(name, name, 0.5, True), shown(name, 'status')

    word = 'probe_' + m.get_mgr_id()
    check = {'severity': 'warning', 'summary': word, 'count': 1, 'detail': ['why']}
    return {
        'cluster_log': lambda: (m.cluster_log('cluster', m.ClusterLogPrio.WARN, word), shown(word, 'log last', num=99)),
        'set_health_checks': lambda: (m.set_health_checks({'PROBE': check}), shown(word, 'health'), m.set_health_checks({})),
        'set_uri': lambda: shown('active', 'mgr services'),
        'update_progress_event': lambda: progress('first_event'),
        'complete_progress_event': lambda: (m.complete_progress_event('first_event'), shown('first_event', 'status', False)),
        'clear_all_progress_events': lambda: (progress('next_event'), m.clear_all_progress_events(), shown('next_event', 'status', False)),
        'set_device_wear_level': lambda: (m.set_device_wear_level('disk', 0.25), ask(m, 'config-key get', key='device/disk').count('0.25'),
                                          soon(lambda: m.get('device disk')['device'].get('wear_level'))),
    }


def queries(m):
    numbers = {}

    def added(kind, add, query):
        numbers[kind] = add(query)
        return shape(numbers[kind]), add({}), add(dict(query, key_descriptor=[{'type': 'client_id', 'regex': 'no group'}]))

    def written():
        with m.rados.open_ioctx('fsdata') as pool:
            row, = soon(lambda: (pool.write_full('probe', b'x' * 100), m.get_osd_perf_counters(numbers['osd'])['counters'])[1])
        (operations, unused), (_, timed), (size, _) = row['c']
        return row['k'], unused, timed / operations, size / operations

    return {
        'add_osd_perf_query': lambda: added('osd', m.add_osd_perf_query, OSD_QUERY),
        'get_osd_perf_counters': written,
        'remove_osd_perf_query': lambda: (m.remove_osd_perf_query(numbers['osd']), m.get_osd_perf_counters(numbers['osd'])),
        'add_mds_perf_query': lambda: added('mds', m.add_mds_perf_query, MDS_QUERY),
        'reregister_mds_perf_queries': m.reregister_mds_perf_queries,
        'get_mds_perf_counters': lambda: shape(m.get_mds_perf_counters(numbers['mds'])['metrics'][::2]),
        'remove_mds_perf_query': lambda: (m.remove_mds_perf_query(numbers['mds']), m.get_mds_perf_counters(numbers['mds'])),
    }


def database(m):
    def inside(context):
        with context() as handle:
            return type(handle).__name__

    def locked(call):
        def run():
            with m._db_lock:
                return call()
        return run

    pool = 'made_by_' + m.get_mgr_id()
    m.SCHEMA = ['CREATE TABLE Probe (a)'] if m.release_name != 'pacific' else None
    m.SCHEMA_VERSIONED = [m.SCHEMA]
    return {
        'have_enough_osds': lambda: m.have_enough_osds(),
        'create_pool': lambda: m.create_pool(pool),
        'appify_pool': lambda: m.appify_pool(pool, 'mgr'),
        'rename_pool': lambda: m.rename_pool(pool, pool + '2'),
        'pool_exists': lambda: each(m.pool_exists, [pool], [pool + '2']),
        'create_mgr_pool': lambda: m.create_mgr_pool(),
        'db_ready': lambda: m.db_ready(),
        'db': locked(lambda: type(m.db).__name__),
        'set_kv': lambda: m.set_kv('key', 5),
        'get_kv': lambda: m.get_kv('key'),
        'exclusive_db_access': lambda: inside(m.exclusive_db_access),
        'exclusive_db_cursor': lambda: inside(m.exclusive_db_cursor),
        'configure_db': locked(lambda: m.configure_db(m.db)),
        'load_schema': locked(lambda: m.load_schema(m.db)),
        'create_skeleton_schema': locked(lambda: m.create_skeleton_schema(m.db)),
        'maybe_upgrade': locked(lambda: m.maybe_upgrade(m.db, 1)),
        'update_schema_version': locked(lambda: m.update_schema_version(m.db, 1)),
        'close_db': lambda: m.close_db(),
        'open_db': lambda: m.open_db().close(),
        'shutdown': lambda: MgrModule.shutdown(m),
    }
