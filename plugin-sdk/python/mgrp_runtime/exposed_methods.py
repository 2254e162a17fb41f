"""The methods of `MgrModule` that Ceph's `cli_api` module offers as `ceph mgr cli METHOD`."""

from .names import API

_BY_PERMISSION = {
    "r": """
        db_ready get get_ceph_conf_path get_ceph_option get_counter get_daemon_status get_foreign_ceph_option get_hostname
        get_latest get_latest_avg get_latest_counter get_localized_store get_mgr_ip get_osd_perf_counters get_perf_schema get_server
        get_store get_store_prefix get_unlabeled_perf_counters have_enough_osds have_mon_connection list_servers lookup_release_name
        pool_exists""",
    "w": """
        appify_pool clear_all_progress_events complete_progress_event create_pool remove_mds_perf_query remove_osd_perf_query
        rename_pool reregister_mds_perf_queries set_device_wear_level set_localized_module_option set_localized_store set_store set_uri""",
}


def expose_methods(cls: type) -> None:
    for permission, names in _BY_PERMISSION.items():
        for name in names.split():
            API.expose(API.perm(permission)(getattr(cls, name)))
