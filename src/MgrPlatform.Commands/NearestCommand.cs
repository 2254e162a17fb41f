using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MgrPlatform.Commands;

/// <summary>
/// Finds the command that is fewest typing mistakes away from what was typed. One that changes the cluster is never
/// proposed: people follow such a hint without looking, and what they meant may not be there at all.
/// </summary>
internal static class NearestCommand
{
    private const int MaxTypedLength = 200;

    // Admin sockets declare no permissions, and some modules the wrong ones.
    private static readonly FrozenSet<string> Harmful = FrozenSet.Create(
        StringComparer.Ordinal,
        "abort", "blacklist", "blocklist", "cancel", "clear", "deactivate", "deauthorize", "del", "delete", "destroy", "disable", "down",
        "drain", "erase", "evict", "exit", "expire", "fail", "force", "format", "freeze", "injectargs", "kill", "lost", "newfs", "out",
        "pause", "prune", "purge", "reboot", "redeploy", "remove", "reset", "restart", "revoke", "rm", "rmfailed", "rmsnap", "shutdown",
        "stop", "swap", "terminate", "trash", "unlink", "unprotect", "unset", "wipe", "zap");

    internal static CommandEntry? Find(ImmutableArray<CommandEntry> entries, IReadOnlyList<string> words)
    {
        if (words is ["module", "restart", ..] && entries.FirstOrDefault(static entry => entry.Prefix == "module reload") is { } reload)
        {
            return reload; // Another word for what was asked for, and no guess.
        }

        CommandEntry? nearest = null;
        var minCount = int.MaxValue;
        foreach (var entry in entries)
        {
            if (!entry.IsShown || entry.Declaration.Permission.Contains('w', StringComparison.Ordinal) || IsHarmful(entry.Signature))
            {
                continue;
            }

            var distance = Distance(entry.Signature, words);
            // As many mistakes as a third of the letters, but always one and never more than four.
            var allowed = Math.Clamp(entry.Prefix.Length / 3, 1, 4);
            if (distance <= allowed && distance < minCount)
            {
                nearest = entry;
                minCount = distance;
            }
        }

        return nearest;
    }

    private static bool IsHarmful(CommandSignature signature) =>
        signature.Words.Any(static word => word.Split('-', '_').Any(Harmful.Contains));

    /// <summary>Compares as many words as the command has, for the rest are arguments; also one more or fewer, for a blank.</summary>
    private static int Distance(CommandSignature signature, IReadOnlyList<string> words)
    {
        var minCount = int.MaxValue;
        for (var count = signature.Words.Length - 1; count <= signature.Words.Length + 1; count++)
        {
            if (count >= 1 && count <= words.Count)
            {
                var typed = string.Join(' ', words.Take(count));
                typed = typed.Length > MaxTypedLength ? typed[..MaxTypedLength] : typed;
                minCount = Math.Min(minCount, EditDistance.Between(typed, signature.Prefix));
            }
        }

        return minCount;
    }
}
