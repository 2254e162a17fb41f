using MgrPlatform.Commands.Caps;
using static MgrPlatform.Commands.Caps.CapPermissions;

namespace MgrPlatform.Monitor.Caps;

/// <summary>Ceph's mon cap profiles, such as <c>profile osd</c>, and the grants that each one stands for.</summary>
internal static class CapProfiles
{
    // All patterns are static, because a profile's grants are built for each message, and a pattern takes milliseconds to compile.
    private static readonly ArgumentConstraint Capacity = ArgumentConstraint.Fits("osd_mclock_max_capacity_iops_(hdd|ssd)");
    private static readonly ArgumentConstraint MirrorKey = ArgumentConstraint.Fits("rbd/mirror/[^/]+");
    private static readonly ArgumentConstraint AddressWithNonce = ArgumentConstraint.Fits("[^/]+/[0-9]+");

    // Under mClock, an OSD reverts changes of these options by removing them.
    private static readonly ArgumentConstraint MClockOption =
        ArgumentConstraint.Fits("osd_(max_backfills|recovery_max_active.*|mclock_scheduler_.*)");

    // The OSD caps that an RBD bootstrap key may request for a new client.
    private static readonly ArgumentConstraint RbdOsdCaps =
        ArgumentConstraint.Fits(@"([ ,]*profile(=|[ ]+)['""]?rbd[^ ,'""]*['""]?([ ]+pool(=|[ ]+)['""]?[^,'""]+['""]?)?)+");

    /// <summary>Returns the profile's grants that can apply to the request. An unknown profile has none.</summary>
    public static IEnumerable<CapGrant> Grants(string profile, CapRequest request) => profile switch
    {
        "mon" => [Of("mon", All), Of("log", All), .. Private(request)],
        "osd" =>
        [
            Of("osd", All), Of("mon", Read), Of("pg", Read | Write), Of("log", Write),
            CapGrant.ForCommand("config set", ("who", ArgumentConstraint.BeginsWith("osd.")), ("name", Capacity)),
            CapGrant.ForCommand("config rm", ("name", MClockOption)),
            .. Private(request),
        ],
        "mds" =>
        [
            Of("mds", All), Of("mon", Read), Of("osd", Read), CapGrant.ForCommand("osd pool rmsnap"),
            CapGrant.ForCommand("osd blacklist"), CapGrant.ForCommand("osd blocklist"), Of("log", Write), .. Private(request),
        ],
        "mgr" =>
        [
            Of("mgr", All), Of("log", Read | Write), Of("mon", Read | Write), Of("mds", Read | Write), Of("fs", Read | Write),
            Of("osd", Read | Write), Of("auth", All), Of("config-key", Read | Write), Of("config", Read | Write),
            CapGrant.ForCommand("osd blocklist"), .. Private(request),
            CapGrant.ForCommand("config show"), CapGrant.ForCommand("config diff"), // Tell commands, for 'ceph config show mon.X'.
        ],
        "bootstrap-osd" =>
        [
            Of("mon", Read), Of("osd", Read), CapGrant.ForCommand("mon getmap"), CapGrant.ForCommand("osd new"),
            CapGrant.ForCommand("osd purge-new"),
        ],
        "bootstrap-mds" => [Of("osd", Read), .. Bootstrap(
            "mds.", "allow profile mds", ("caps_osd", ArgumentConstraint.Is("allow rwx")), ("caps_mds", ArgumentConstraint.Is("allow")))],
        "bootstrap-mgr" => [Of("osd", Read), .. Bootstrap("mgr.", "allow profile mgr")],
        "bootstrap-rgw" => [Of("osd", Read), .. Bootstrap("client.rgw.", "allow rw", ("caps_osd", ArgumentConstraint.Is("allow rwx")))],
        "bootstrap-rbd" => [.. Bootstrap("client.", "profile rbd", ("caps_osd", RbdOsdCaps))],
        "bootstrap-rbd-mirror" => [.. Bootstrap("client.", "profile rbd-mirror", ("caps_osd", RbdOsdCaps))],
        "fs-client" => [Of("mon", Read), Of("mds", Read), Of("osd", Read), Of("pg", Read)],
        "cephfs-mirror" =>
        [
            Of("mon", Read), Of("mds", Read), Of("osd", Read), Of("pg", Read),
            CapGrant.ForCommand("config-key get", ("key", ArgumentConstraint.BeginsWith("cephfs/mirror/peer/"))),
        ],
        "simple-rados-client" => [Of("mon", Read), Of("osd", Read), Of("pg", Read)],
        "simple-rados-client-with-blocklist" => // Blocklisting lets a client break the lock of a dead client.
            [Of("mon", Read), Of("osd", Read), Of("pg", Read), Blocklisting("blocklist", "blocklistop")],
        "rbd-mirror" =>
            [.. Rbd(), CapGrant.ForCommand("config-key get", ("key", ArgumentConstraint.BeginsWith("rbd/mirror/")))],
        "rbd-mirror-peer" =>
        [
            .. Rbd(),
            CapGrant.ForCommand("config-key get", ("key", MirrorKey)),
            CapGrant.ForCommand("config-key set", ("key", ArgumentConstraint.BeginsWith("rbd/mirror/peer/"))),
        ],
        _ when profile.StartsWith("rbd", StringComparison.Ordinal) => [.. Rbd()], // This includes rbd-read-only, which also breaks locks.
        "crash" => [Of("mon", Read)],
        "role-definer" => [Of("mon", Read), Of("auth", All)],
        "read-only" => [new CapGrant("", "", "", Read)],
        "read-write" => [new CapGrant("", "", "", Read | Write)],
        _ => [],
    };

    private static CapGrant Of(string service, CapPermissions permissions) => CapGrant.ForService(service, permissions);

    /// <summary>Grants a daemon access to its own <c>daemon-private/NAME/</c> keys in the config-key store.</summary>
    private static IEnumerable<CapGrant> Private(CapRequest request)
    {
        if (!request.Command.StartsWith("config-key ", StringComparison.Ordinal))
        {
            return []; // Avoid building these grants for every message of every daemon.
        }

        var ownKeys = ("key", ArgumentConstraint.BeginsWith($"daemon-private/{request.Name}/"));
        return ((string[])["get", "put", "set", "exists", "delete"])
            .Select(subcommand => CapGrant.ForCommand("config-key " + subcommand, ownKeys));
    }

    private static IEnumerable<CapGrant> Bootstrap(
        string entities, string monCaps, params (string Argument, ArgumentConstraint Constraint)[] others) =>
    [
        Of("mon", Read),
        CapGrant.ForCommand("mon getmap"),
        CapGrant.ForCommand(
            "auth get-or-create",
            [("entity", ArgumentConstraint.BeginsWith(entities)), ("caps_mon", ArgumentConstraint.Is(monCaps)), .. others]),
    ];

    private static IEnumerable<CapGrant> Rbd() =>
    [
        Of("mon", Read), Of("osd", Read), Of("pg", Read),
        Blocklisting("blacklist", "blacklistop"), Blocklisting("blocklist", "blocklistop"),
    ];

    // Allows blocklisting one address with its nonce, but never a whole host. That is enough to break a dead client's lock.
    private static CapGrant Blocklisting(string command, string operation) => CapGrant.ForCommand(
        "osd " + command, (operation, ArgumentConstraint.Is("add")), ("addr", AddressWithNonce));
}
