using MgrPlatform.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The settings of a pool that wait for <c>require_osd_release</c>.</summary>
internal static class LaterPoolSettings
{
    private static readonly Dictionary<string, Release> Releases = new(StringComparer.Ordinal)
    {
        ["eio"] = Release.Quincy, ["read_ratio"] = Release.Squid, ["allow_ec_optimizations"] = Release.Tentacle,
        ["pct_update_delay"] = Release.Tentacle,
    };

    public static Release Since(string variable) => Releases.GetValueOrDefault(variable);

    /// <summary>A command as clients are told of it: without the choices that the cluster would refuse.</summary>
    public static CommandDeclaration Offer(CommandDeclaration command, Release required) =>
        command.Signature.StartsWith("osd pool ", StringComparison.Ordinal)
            ? command with
            {
                Signature = Releases.Where(setting => setting.Value > required).Aggregate(
                    command.Signature, static (signature, setting) => signature.Replace($"|{setting.Key}", "", StringComparison.Ordinal)),
            }
            : command;
}
