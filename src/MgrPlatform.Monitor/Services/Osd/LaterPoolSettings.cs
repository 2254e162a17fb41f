using MgrPlatform.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The pool settings that need a minimum <c>require_osd_release</c>.</summary>
internal static class LaterPoolSettings
{
    private static readonly Dictionary<string, Release> Releases = new(StringComparer.Ordinal)
    {
        ["eio"] = Release.Quincy, ["read_ratio"] = Release.Squid, ["allow_ec_optimizations"] = Release.Tentacle,
        ["pct_update_delay"] = Release.Tentacle,
    };

    public static Release Since(string variable) => Releases.GetValueOrDefault(variable);

    /// <summary>
    /// Returns a command's declaration for clients, without the settings that the cluster's release does not allow yet.
    /// </summary>
    public static CommandDeclaration Offer(CommandDeclaration command, Release required) =>
        command.Signature.StartsWith("osd pool ", StringComparison.Ordinal)
            ? command with
            {
                Signature = Releases.Where(setting => setting.Value > required).Aggregate(
                    command.Signature, static (signature, setting) => signature.Replace($"|{setting.Key}", "", StringComparison.Ordinal)),
            }
            : command;
}
