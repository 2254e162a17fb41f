namespace MgrPlatform.Consensus.Store;

/// <summary>
/// The store with the current step's writes overlaid, because the driver applies those only after the step. Only point reads see
/// the overlay, so a step must not scan keys that it has written.
/// </summary>
internal sealed class StoreView(IQuorumStore store, IQuorumCodec codec)
{
    private readonly Dictionary<(string Prefix, string Key), byte[]?> _written = [];
    private readonly HashSet<string> _cleared = [];

    /// <summary>Clears the overlay. The driver has applied the previous step's writes by now.</summary>
    public void BeginStep()
    {
        if (_written.Count > 0)
        {
            _written.Clear();
        }

        if (_cleared.Count > 0)
        {
            _cleared.Clear();
        }
    }

    public byte[]? Get(string prefix, string key)
    {
        if (_written.TryGetValue((prefix, key), out var value))
        {
            return value;
        }

        return _cleared.Contains(prefix) ? null : store.Get(prefix, key);
    }

    /// <summary>Returns the stored number, or 0 if the key is absent or its value is not a number.</summary>
    public ulong GetNumber(string prefix, string key) =>
        Get(prefix, key) is { } bytes && codec.TryDecodeNumber(bytes, out var number) ? number : 0;

    public IEnumerable<KeyValuePair<string, byte[]>> Scan(string prefix, string after, int limit) => store.Scan(prefix, after, limit);

    public void Remember(StoreTransaction transaction)
    {
        foreach (var operation in transaction.Operations)
        {
            switch (operation.Kind)
            {
                case StoreOperationKind.Put:
                    _written[(operation.Prefix, operation.Key)] = operation.Value;
                    break;
                case StoreOperationKind.Erase:
                    _written[(operation.Prefix, operation.Key)] = null;
                    break;
                case StoreOperationKind.EraseRange:
                    ForgetRange(operation);
                    break;
                default:
                    break; // Compaction does not affect reads.
            }
        }
    }

    private void ForgetRange(StoreOperation range)
    {
        foreach (var written in _written.Keys.Where(written => written.Prefix == range.Prefix && Covers(range, written.Key)).ToList())
        {
            _written[written] = null;
        }

        if (range.Key.Length == 0 && range.EndKey.Length == 0)
        {
            _cleared.Add(range.Prefix);
            return;
        }

        var after = range.Key;
        if (store.Get(range.Prefix, range.Key) is not null)
        {
            _written[(range.Prefix, range.Key)] = null;
        }

        foreach (var (key, _) in store.Scan(range.Prefix, after, int.MaxValue).TakeWhile(pair => Covers(range, pair.Key)))
        {
            _written[(range.Prefix, key)] = null;
        }
    }

    private static bool Covers(StoreOperation range, string key) =>
        string.CompareOrdinal(key, range.Key) >= 0 && (range.EndKey.Length == 0 || string.CompareOrdinal(key, range.EndKey) < 0);
}
