using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace MgrPlatform.Placement.Assessments;

/// <summary>What is known about the commands that change the cluster. One that is not listed here is never called safe.</summary>
internal static partial class CommandEffects
{
    private static readonly HashSet<string> Modelled =
    [
        "osd out", "osd in", "osd down", "osd stop", "osd rm", "osd purge", "osd purge-actual", "osd destroy", "osd destroy-actual",
        "osd reweight", "osd reweightn", "osd primary-affinity", "osd pause", "osd unpause", "osd create", "osd new",
        "osd add-noout", "osd rm-noout", "osd add-noin", "osd rm-noin",
        "osd set-full-ratio", "osd set-backfillfull-ratio", "osd set-nearfull-ratio",
        "osd pg-upmap", "osd pg-upmap-items", "osd pg-upmap-primary",
        "osd rm-pg-upmap", "osd rm-pg-upmap-items", "osd rm-pg-upmap-primary", "osd rm-pg-upmap-primary-all",
        "osd setcrushmap", "osd crush add", "osd crush set", "osd crush create-or-move", "osd crush add-bucket", "osd crush rename-bucket",
        "osd crush move", "osd crush link", "osd crush unlink", "osd crush swap-bucket", "osd crush rm", "osd crush remove",
        "osd crush reweight", "osd crush reweight-all", "osd crush reweight-subtree", "osd crush tunables", "osd crush set-tunable",
        "osd crush set-device-class", "osd crush rm-device-class", "osd crush class create", "osd crush class rename", "osd crush class rm",
        "osd crush rule create-simple", "osd crush rule create-replicated", "osd crush rule create-erasure",
        "osd crush rule rename", "osd crush rule rm",
        "osd crush weight-set create", "osd crush weight-set create-compat", "osd crush weight-set rm", "osd crush weight-set rm-compat",
        "osd crush weight-set reweight", "osd crush weight-set reweight-compat",
        "osd erasure-code-profile rm",
        "osd pool create", "osd pool delete", "osd pool rm", "osd pool rename", "osd pool set-quota", "osd pool application enable",
        "auth del", "auth rm",
    ];

    // Not noup, because the effect of unsetting it depends on which OSDs really run.
    private static readonly HashSet<string> ModelledFlags =
        ["pause", "full", "noout", "noin", "nodown", "nobackfill", "norebalance", "norecover", "noscrub", "nodeep-scrub", "nosnaptrim"];

    private static readonly HashSet<string> ModelledPoolSettings =
    [
        "size", "min_size", "crush_rule", "pg_num", "pgp_num", "hashpspool", "eio", "nodelete", "nopgchange", "nosizechange",
        "noscrub", "nodeep-scrub", "scrub_min_interval", "scrub_max_interval", "deep_scrub_interval", "scrub_priority",
        "recovery_priority", "recovery_op_priority", "fast_read",
    ];

    /// <summary>Whether the assessment covers all effects of a command that the simulation has run.</summary>
    public static bool AreModelled(string prefix, JsonObject command) => prefix switch
    {
        "osd set" when $"{command["key"]}" == "noup" => true,
        "osd set" or "osd unset" => ModelledFlags.Contains($"{command["key"]}"),
        "osd set-group" or "osd unset-group" => $"{command["flags"]}".Split(',').All(static flag => flag is "noout" or "noin"),
        "osd pool set" => ModelledPoolSettings.Contains($"{command["var"]}"),
        "osd erasure-code-profile set" => !command.ContainsKey("force"), // It could change the profile of a pool.
        _ => Modelled.Contains(prefix),
    };

    /// <summary>These change neither the placement nor what clients can do.</summary>
    public static bool IsHarmless(string[] words) => words
        is ["balancer", "on" or "off"] or ["crash", "archive" or "archive-all", ..] or ["device", "light", ..] or ["log", ..]
        or ["pg" or "osd", "scrub" or "deep-scrub", _] or ["auth", "get-or-create" or "get-or-create-key", ..]
        or ["orch", "apply", "osd", .., "--unmanaged" or "--unmanaged=true" or "--dry-run"] or ["orch", "set-unmanaged", _];

    /// <summary>Whether the simulation reads the option, or the option only changes the speed of background work.</summary>
    public static bool IsModelledOption(string name) => ModelledOption().IsMatch(name);

    /// <summary>Many commands succeed without their target, which hides a typo.</summary>
    /// <param name="reply">That of the simulated monitor.</param>
    public static Reason? FindMissingTarget(string reply) =>
        reply.Contains(" does not exist", StringComparison.Ordinal) || reply.Contains(" does not appear ", StringComparison.Ordinal)
            ? Reason.NoTarget($"A target of the command is missing: {reply.TrimEnd(' ', '.')}.")
            : null;

    /// <summary>The OSD map does not show which keys and client versions are in use.</summary>
    public static Reason? FindLockout(string prefix, JsonObject command)
    {
        if (prefix is "auth del" or "auth rm" && $"{command["entity"]}" == "client.admin")
        {
            return Reason.Unsafe("locks_out_admin", "The admin key is deleted, so the commands that could restore it no longer work.");
        }

        var text = prefix switch
        {
            "osd set" when $"{command["key"]}" == "nodown" => "While nodown is set, requests to an OSD that fails hang.",
            "osd set" when $"{command["key"]}" == "noup" => "While noup is set, an OSD that restarts stays down.",
            "osd pool rename" => $"Clients whose caps or configuration name pool '{command["srcpool"]}' lose access to it.",
            "osd pool application disable" or "osd pool application rm" or "osd pool application set" =>
                $"Clients whose caps match pool '{command["pool"]}' by its application tags can lose access to it.",
            "osd pg-upmap-primary" => "Kernel clients, and clients older than Ceph 18.2, do not support pg-upmap-primary and can hang.",
            "osd set-require-min-compat-client" => $"Clients older than {command["version"]} can be locked out.",
            "osd blocklist" or "osd blacklist" when $"{command["blocklistop"] ?? command["blacklistop"]}" == "add" =>
                $"Clients at {command["addr"]} lose access to the OSDs.",
            "auth del" or "auth rm" or "auth rotate" => $"Whatever uses the present key of {command["entity"]} can no longer authenticate.",
            "auth caps" => $"{command["entity"]} loses every capability that the command does not repeat.",
            _ => null,
        };
        return text is null ? null : Reason.Warning("locks_out_clients", text);
    }

    [GeneratedRegex("""
        ^( mon_allow_pool_(delete|size_one) | mon_max_pg_per_osd | osd_max_pg_per_osd_hard_ratio | mon_osd_down_out_(interval|subtree_limit)
         | osd_pool_default_(size|min_size|pg_num|pgp_num)
         | osd_max_(backfills|scrubs) | osd_recovery_(max_active|sleep|op_priority|max_single_start)(_hdd|_ssd|_hybrid)?
         | osd_mclock_(profile|override_recovery_settings) | debug_(osd|mon|mgr|mds|ms) )$
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ModelledOption();
}
