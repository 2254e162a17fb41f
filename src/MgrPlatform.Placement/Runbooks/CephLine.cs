using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Placement.Shell;

namespace MgrPlatform.Placement.Runbooks;

/// <summary>Reads the arguments of Ceph's CLI.</summary>
internal static class CephLine
{
    private const int MaxTypos = 2;

    private static readonly string[] ClientOptions = [.. ConnectionFlags.Spellings, "-f", "--format", "-o", "--out-file"];

    private static readonly string[] Targets = [CephCommandTable.Cluster, CephCommandTable.Module];
    private static readonly string[] DaemonTypes = ["osd", "mon", "mds", "mgr"];

    private static string[][] Prefixes => field ??=
    [
        .. Targets.SelectMany(CephCommandTable.PrefixesOf)
            .Union(CommandCatalog.Monitor.Table.Or(CommandCatalog.Manager.Table).Entries.Select(static entry => entry.Prefix))
            .Select(static prefix => prefix.Split(' ')),
    ];

    /// <summary>Whether Ceph has commands that start with the word.</summary>
    public static bool IsGroup(string word) =>
        word == "tell" || word.StartsWith('-') || Array.Exists(Prefixes, prefix => prefix[0] == word);

    public static bool IsCheck(string[] words) =>
        words is ["osd", "safe-to-destroy", ..] || (words is [_, var verb, ..] && verb.StartsWith("ok-", StringComparison.Ordinal));

    public static string[] RemoveClientOptions(IEnumerable<string> arguments)
    {
        List<string> words = [];
        var isValue = false;
        foreach (var word in arguments)
        {
            if (!isValue && !ClientOptions.Contains(word.Split('=')[0]))
            {
                words.Add(word);
            }

            isValue = !isValue && ClientOptions.Contains(word);
        }

        return [.. words];
    }

    /// <exception cref="CommandException">No release of Ceph has the command.</exception>
    public static Operation[] Translate(string[] words) => words switch
    {
        [] or ["-s" or "--status" or "-w" or "--watch" or "-W" or "-v" or "--version", ..] or [.., "-h" or "--help"] => [],
        ["tell" or "daemon", var who, "config", "set", var name, var value] => [SetOption(who, name, value)],
        ["tell", var who, "injectargs", .. var rest] when ReadOptions(rest) is { } options =>
            [.. options.Select(option => SetOption(who, option[0], option[1]))],
        ["tell" or "daemon", _, .. var rest] => OnlyReads(DaemonTypes, rest) ? [] : [Operation.Ceph(words)],
        ["pg", var id, .. var rest] when IsPgId(id) => OnlyReads(["osd"], rest) ? [] : [Operation.Ceph(words)],
        _ when !Array.Exists(Prefixes, prefix => Matches(prefix, words)) => throw Unknown(words),
        _ => OnlyReads(Targets, words) && !IsCheck(words) ? [] : [Operation.Ceph(words)],
    };

    /// <summary>A PG's ID starts with its pool's number. A value that is not known yet may be one too.</summary>
    private static bool IsPgId(string word) => word.Length > 0 && (char.IsAsciiDigit(word[0]) || word[0] == UnknownValue.Mark);

    /// <summary>The orchestrator declares its actions as arguments, so these two prefixes would match any typo.</summary>
    private static bool Matches(string[] prefix, string[] words) => words.AsSpan().StartsWith(prefix)
        && (prefix is not (["orch"] or ["orch", "daemon"])
            || words.ElementAtOrDefault(prefix.Length) is "start" or "stop" or "restart" or "redeploy" or "reconfig" or "rotate-key");

    private static bool OnlyReads(string[] targets, string[] words)
    {
        const int MaxPrefixWords = 8;
        for (var length = Math.Min(words.Length, MaxPrefixWords); length > 0; length--)
        {
            var prefix = string.Join(' ', words[..length]);
            if (targets.Select(target => CephCommandTable.Find(target, prefix)).FirstOrDefault(static row => row is not null) is { } row)
            {
                // Some commands read only without certain arguments, and any word could be one of them.
                var given = length < words.Length ? row.Signature.Arguments : [];
                return row.OnlyReads(new JsonObject(given.Select(static argument => KeyValuePair.Create(argument.Name, (JsonNode?)"?"))));
            }
        }

        return false;
    }

    private static Operation SetOption(string who, string name, string value) =>
        Operation.Ceph("config", "set", who.EndsWith(".*", StringComparison.Ordinal) ? who[..^2] : who, name.TrimStart('-'), value);

    private static string[][]? ReadOptions(string[] arguments)
    {
        var words = string.Join(' ', arguments).Split([' ', '='], StringSplitOptions.RemoveEmptyEntries);
        string[][] pairs = [.. words.Where(static word => word != "--").Chunk(2)];
        return Array.TrueForAll(pairs, IsOptionWithValue) ? pairs : null;

        static bool IsOptionWithValue(string[] pair) => pair is [var name, var value] && name.StartsWith('-') && !value.StartsWith('-');
    }

    private static Exception Unknown(string[] words)
    {
        if (UnknownValue.Explain(words) is { } reason)
        {
            return new NotSimulatedException(reason);
        }

        var nearest = Prefixes
            .Select(prefix => (Known: string.Join(' ', prefix), Typed: string.Join(' ', words.Take(prefix.Length))))
            .Where(static pair => pair.Known != pair.Typed && Math.Abs(pair.Known.Length - pair.Typed.Length) <= MaxTypos)
            .Select(static pair => (pair.Known, pair.Typed, Typos: EditDistance.Between(pair.Typed, pair.Known)))
            .Where(static pair => pair.Typos <= MaxTypos)
            .OrderBy(static pair => (pair.Typos, pair.Typed.Except(pair.Known).Count(), -pair.Known.Length))
            .Select(static pair => $"; did you mean '{pair.Known}'?")
            .FirstOrDefault();
        return nearest is null && (words[0].StartsWith('-') || !IsGroup(words[0]))
            ? new NotSimulatedException("it is not a known command of Ceph or of its modules")
            : new CommandException(Errno.Invalid, $"Ceph has no command '{string.Join(' ', words)}'{nearest}");
    }
}
