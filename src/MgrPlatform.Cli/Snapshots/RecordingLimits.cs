using MgrPlatform.Snapshots;

namespace MgrPlatform.Cli.Snapshots;

/// <summary>Limits the memory of a recording. Not thread-safe.</summary>
internal sealed class RecordingLimits
{
    public const int MaxResultsPerRead = 100;
    public const long MaxCharacters = 64 * SnapshotFormat.Mebibyte;

    // With these costs, a file stays within a reader's limit on JSON tokens.
    private const long CharactersPerToken = (MaxCharacters / SnapshotFormat.MaxJsonTokens) + 1;
    private const int TokensPerResult = 20;

    private readonly Dictionary<string, int> _counts = [];
    private long _characters;
    private long _dropped;

    public string? Omission => _dropped == 0
        ? null
        : $"Replies beyond {MaxResultsPerRead} per command or document, or {MaxCharacters / SnapshotFormat.Mebibyte} MiB in all, "
            + $"were left out: {_dropped}.";

    /// <param name="key">The command with its arguments, or the document's name.</param>
    public bool TryReserve(string key, long characters)
    {
        var size = characters + ((TokensPerResult + key.Length) * CharactersPerToken);
        var count = _counts.GetValueOrDefault(key);
        if (count == MaxResultsPerRead || _characters + size > MaxCharacters)
        {
            _dropped++;
            return false;
        }

        _counts[key] = count + 1;
        _characters += size;
        return true;
    }
}
