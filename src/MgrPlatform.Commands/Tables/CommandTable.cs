using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MgrPlatform.Commands;

/// <summary>An immutable table of the available commands and their owners.</summary>
public sealed class CommandTable
{
    /// <summary>Owner of the host's own commands.</summary>
    public const string HostOwner = "";

    /// <summary>Owner of the monitors' commands. No module can have this name.</summary>
    public const string ClusterOwner = "<cluster>";

    /// <summary>Owner of the commands of a module that is missing on this manager.</summary>
    public const string MissingOwner = "<missing>";

    private readonly FrozenDictionary<string, CommandEntry> _byPrefix;

    public CommandTable(IEnumerable<CommandEntry> entries)
    {
        Entries = [.. entries.OrderBy(static entry => entry.Prefix, StringComparer.Ordinal)];
        _byPrefix = Entries.GroupBy(static entry => entry.Prefix, StringComparer.Ordinal)
            .ToFrozenDictionary(static group => group.Key, static group => group.First(), StringComparer.Ordinal);
    }

    public static CommandTable Empty { get; } = new([]);

    /// <summary>Sorted by prefix.</summary>
    public ImmutableArray<CommandEntry> Entries { get; }

    /// <summary>Returns the first command with exactly this prefix, or null. Ceph's monitors declare a few prefixes twice.</summary>
    public CommandEntry? Find(string prefix) => _byPrefix.GetValueOrDefault(prefix);

    /// <summary>Returns the command with which a command line begins, whatever its arguments are, or null.</summary>
    public CommandEntry? FindLongestPrefix(IReadOnlyList<string> words) =>
        Entries.LastOrDefault(entry => words.Take(entry.Signature.Words.Length).SequenceEqual(entry.Signature.Words));

    /// <summary>
    /// Replaces all commands of an owner. A command that is invalid or has another owner is refused, and the rest are added.
    /// </summary>
    public CommandTableChange With(string owner, IEnumerable<CommandDeclaration> declarations)
    {
        var refusals = ImmutableArray.CreateBuilder<CommandRefusal>();
        var prefixes = new HashSet<string>(StringComparer.Ordinal);
        List<CommandEntry> entries = [];
        foreach (var declaration in declarations)
        {
            if (!CommandSignature.TryParse(declaration.Signature, out var signature, out var error))
            {
                refusals.Add(new CommandRefusal(owner, declaration.Signature, error));
            }
            else if (!prefixes.Add(signature!.Prefix))
            {
                refusals.Add(new CommandRefusal(
                    owner, signature.Prefix, $"'{signature.Prefix}' is declared twice by {Describe(owner)}; only the first is used"));
            }
            else
            {
                entries.Add(new CommandEntry(owner, declaration, signature));
            }
        }

        var change = With(owner, new CommandTable(entries));
        return change with { Refusals = [.. refusals, .. change.Refusals] };
    }

    /// <summary>Replaces all commands of an owner by those of another table, for instance what a cluster's monitors describe.</summary>
    public CommandTableChange With(string owner, CommandTable commands)
    {
        var entries = Entries.Where(entry => entry.Owner != owner).ToList();
        var taken = entries.GroupBy(static entry => entry.Prefix, StringComparer.Ordinal)
            .ToDictionary(static group => group.Key, static group => group.First().Owner, StringComparer.Ordinal);
        var refusals = ImmutableArray.CreateBuilder<CommandRefusal>();
        foreach (var entry in commands.Entries)
        {
            if (taken.TryGetValue(entry.Prefix, out var holder))
            {
                refusals.Add(new CommandRefusal(
                    owner,
                    entry.Prefix,
                    $"'{entry.Prefix}' is already provided by {Describe(holder)}; {Describe(owner)} cannot provide it too"));
            }
            else
            {
                entries.Add(entry with { Owner = owner });
            }
        }

        return new CommandTableChange(new CommandTable(entries), refusals.ToImmutable());
    }

    /// <summary>Adds the commands of another table whose prefixes are not in this one.</summary>
    public CommandTable Or(CommandTable others) =>
        new(Entries.Concat(others.Entries.Where(entry => !_byPrefix.ContainsKey(entry.Prefix))));

    public bool Has(string owner) => Entries.Any(entry => entry.Owner == owner);

    public CommandTable Without(string owner) => new(Entries.Where(entry => entry.Owner != owner));

    /// <summary>Returns the visible commands that begin with these words. The last word may be incomplete.</summary>
    public ImmutableArray<CommandEntry> BeginningWith(IReadOnlyList<string> words) =>
        [.. Entries.Where(entry => entry.IsShown && Begins(entry.Signature.Words, words))];

    /// <summary>Returns the visible command that a mistyped one most likely means, or null if none is close.</summary>
    public CommandEntry? Nearest(IReadOnlyList<string> words) => NearestCommand.Find(Entries, words);

    private static bool Begins(ImmutableArray<string> command, IReadOnlyList<string> words)
    {
        if (words.Count > command.Length)
        {
            return false;
        }

        for (var i = 0; i < words.Count; i++)
        {
            var isLast = i == words.Count - 1;
            if (isLast ? !command[i].StartsWith(words[i], StringComparison.Ordinal) : command[i] != words[i])
            {
                return false;
            }
        }

        return true;
    }

    private static string Describe(string owner) => owner switch
    {
        HostOwner => "the manager itself",
        ClusterOwner => "the cluster's monitors",
        MissingOwner => "a module that is missing on this manager",
        _ => $"module {owner}",
    };
}
