using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Runs.Secrets;

namespace MgrPlatform.Modules.Features.Actions;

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

    /// <summary>Keeps the secret options of all modules out of what <c>config-key get</c> and <c>dump</c> return to a module.</summary>
    public static CommandResult HideSecrets(CommandRequest request, CommandResult result)
    {
        static bool IsSecret(string key) => key.StartsWith(ModuleSecrets.Prefix, StringComparison.Ordinal);
        var prefix = request.Prefix.Trim();
        if (prefix == "config-key get" && $"{request.Command["key"]}".Contains(ModuleSecrets.Prefix, StringComparison.Ordinal))
        {
            return CommandResult.Failure(Errno.AccessDenied, $"a module cannot read the keys below '{ModuleSecrets.Prefix}'");
        }

        if (prefix != "config-key dump" || !result.IsSuccess || result.Output.Span.IndexOf(".secrets"u8) < 0)
        {
            return result;
        }

        var keys = JsonNode.Parse(result.Output.Span)!.AsObject();
        foreach (var key in keys.Select(static pair => pair.Key).Where(IsSecret).ToList())
        {
            keys[key] = SecretArguments.Mask;
        }

        return result with { Output = JsonBytes.Write(writer => keys.WriteTo(writer), isPretty: true, endsLine: true) };
    }
}
