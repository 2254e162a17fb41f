using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Actions;

/// <summary>
/// The keys in which the managers keep modes, action logs, trusted keys and packages. A module that could write them could leave observe
/// mode, erase its record or install code, so no capability allows it.
/// </summary>
internal static class ProtectedState
{
    private static readonly string[] Prefixes = ["mgr/.", "mgrp/"];

    /// <returns>Why a changing command is refused, or null.</returns>
    public static string? FindRefusal(CommandRequest request)
    {
        if (!request.Prefix.TrimStart().StartsWith("config-key", StringComparison.Ordinal))
        {
            return null;
        }

        // Monitors differ in what they make of a key that is not a string.
        var isOrdinary = request.Command["key"] is JsonValue value && value.TryGetValue<string>(out var key)
            && !Prefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal));
        return isOrdinary
            ? null
            : "the 'key' must be a string that does not begin with 'mgr/.' or 'mgrp/'; those keys belong to the managers";
    }
}
