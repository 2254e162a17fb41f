namespace MgrPlatform.CephTool;

/// <summary>The help text of <c>mgrp ceph</c> itself. The cluster's commands are appended if a cluster is reachable.</summary>
internal static class CephUsage
{
    public const string Text = """
        Description:
          Send a command to a running cluster, as Ceph's ceph CLI does. Without an option that selects a
          cluster, mgrp uses the dev cluster (.mgrp) in this directory or a parent, or the cluster of an
          'mgrp module dev' that was started in this directory. Otherwise it uses the file named by
          CEPH_CONF, then /etc/ceph/ceph.conf.

          Output goes to stdout and status messages go to stderr. The exit code is the command's errno.

        Usage:
          mgrp ceph [options] COMMAND...
          mgrp ceph [options] < FILE       Run the commands in FILE, one per line

        Options:
          -c, --conf <file>        Path of ceph.conf
          --cluster <name>         Cluster name, for /etc/ceph/NAME.conf [default: ceph]
          -n, --name <name>        Client name [default: client.admin]; --id admin means client.admin
          -k, --keyring <file>     Keyring with the client's key
          -m, --mon-host <addr>    Monitor addresses
          --connect-timeout <s>    Seconds to wait for a monitor [default: client_mount_timeout, 300]
          --NAME <value>           Any other ceph.conf option, such as --keyfile or --rados-mon-op-timeout
          --dir <dir>              Use the dev cluster or the sidecar in this directory
          --admin-daemon <path>    Send the command to this admin socket; also --admin-socket
          -f, --format <format>    json, json-pretty, yaml, xml, xml-pretty, plain or scriban=TEXT|@FILE
          -i, --in-file <file>     Send this file as the command's input; - for stdin
          -o, --out-file <file>    Write the output to this file; - for stdout
          --setuser <user>         Make this user the owner of the output file; also --setgroup
          -s, --status             Same as the status command
          -w, --watch              Show the status, then follow the cluster log
          --watch-debug            Follow the log from this level; also --watch-info, -sec, -warn, -error
          -W, --watch-channel <c>  Log channel: cluster, audit, cephadm or * for all [default: cluster]
          -p, --period <secs>      Interval of a polling command such as iostat; 0 for once [default: 1]
          --verbose                Print the command that is sent
          -v, --version            Show the version
          -h, --help [PREFIX]      Show this help, or the help of the commands that start with PREFIX

          Options can be anywhere on the line and in CEPH_ARGS, but --dir and --admin-socket must come before
          the command. Any other option after the start of the command is passed to the command.

        Commands for a single daemon:
          tell NAME COMMAND...     Send a command to osd.3, mon.a, mds.m, mgr, a PG, or all of a type (osd.*)
          ping mon.NAME            Check that a monitor is running, whether or not it is in quorum
          daemon NAME COMMAND...   Send a command to a local daemon's admin socket; NAME can be its path

        Examples:
          mgrp ceph -s
          mgrp ceph fs status
          mgrp ceph osd tree -f json-pretty
          mgrp ceph osd dump -f 'scriban={{ for p in pools }}{{ p.pool_name }} {{ end }}'
          mgrp ceph osd pool create x --pg_num 8
          mgrp ceph -h module
          mgrp ceph -c /etc/ceph/ceph.conf tell osd.0 version
        """;
}
