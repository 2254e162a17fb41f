using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MgrPlatform.Commands;

/// <summary>
/// Finds the command with the smallest edit distance to a mistyped one. A command that changes the cluster is never suggested,
/// because users follow such hints without checking, and the intended command may not exist at all. <c>module install</c> and
/// <c>module reload</c> are the exceptions.
/// </summary>
public static class NearestCommand
{
    private const int MaxTypedLength = 200;

    // Words that mark a command as harmful. The declared permission is not enough: admin sockets declare none, and some modules
    // declare the wrong one.
    private static readonly FrozenSet<string> Harmful = FrozenSet.Create(
        StringComparer.Ordinal,
        "abort", "blacklist", "blocklist", "cancel", "clear", "deactivate", "deauthorize", "del", "delete", "destroy", "disable", "down",
        "drain", "erase", "evict", "exit", "expire", "fail", "force", "format", "freeze", "injectargs", "kill", "lost", "newfs", "out",
        "pause", "prune", "purge", "reboot", "redeploy", "remove", "reset", "restart", "revoke", "rm", "rmfailed", "rmsnap", "shutdown",
        "stop", "swap", "terminate", "trash", "unlink", "unprotect", "unset", "wipe", "zap");

    /// <summary>Returns the subcommand or option that a word most likely means, or null if none is close.</summary>
    public static string? Among(IEnumerable<string> names, string typed) => names
        .Where(name => typed.Length <= MaxTypedLength && name != typed)
        .Select(name => (Name: name, Distance: EditDistance.Between(typed, name)))
        .Where(static known => known.Distance <= AllowedMistakes(known.Name.TrimStart('-')))
        .OrderBy(static known => known.Distance)
        .FirstOrDefault().Name;

    internal static CommandEntry? Find(ImmutableArray<CommandEntry> entries, IReadOnlyList<string> words)
    {
        if (words is ["module", "restart", ..] && entries.FirstOrDefault(static entry => entry.Prefix == "module reload") is { } reload)
        {
            return reload; // A known synonym and not a guess, so it is safe to suggest.
        }

        // It needs a package, so following the hint changes nothing. Two edits would also match 'uninstall'.
        if (entries.FirstOrDefault(static entry => entry.Prefix == "module install") is { } install
            && Distance(install.Signature, words) == 1)
        {
            return install;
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
            if (distance <= AllowedMistakes(entry.Prefix) && distance < minCount)
            {
                nearest = entry;
                minCount = distance;
            }
        }

        return nearest;
    }

    private static int AllowedMistakes(string name) => Math.Clamp(name.Length / 3, 1, 4);

    private static bool IsHarmful(CommandSignature signature) =>
        signature.Words.Any(static word => word.Split('-', '_').Any(Harmful.Contains));

    /// <summary>
    /// Compares only as many words as the prefix has, because the rest are arguments. Also tries one word more or fewer, to catch
    /// an extra or missing space.
    /// </summary>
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
