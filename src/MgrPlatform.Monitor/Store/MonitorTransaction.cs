using System.Globalization;
using System.Text;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Quorum;

namespace MgrPlatform.Monitor.Store;

/// <summary>A list of store changes that are applied atomically and in order. Each Paxos value is one encoded transaction.</summary>
public sealed class MonitorTransaction
{
    // The versions, lengths and counters of the encoding. They are exact, so that a value of megabytes is copied only once.
    private const int TransactionFraming = 26;
    private const int OperationFraming = 23;

    private readonly List<StoreOperation> _operations = [];

    public IReadOnlyList<StoreOperation> Operations => _operations;

    public bool IsEmpty => _operations.Count == 0;

    /// <exception cref="WireFormatException">The bytes are not a valid transaction.</exception>
    public static MonitorTransaction Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var transaction = new MonitorTransaction();
        transaction._operations.AddRange(reader.Read<StoreTransaction>().Operations);
        return transaction;
    }

    public byte[] Encode()
    {
        var bytes = _operations.Sum(static operation =>
            (long)Encoding.UTF8.GetByteCount(operation.Prefix) + Encoding.UTF8.GetByteCount(operation.Key) + operation.Value.Length);
        var framing = _operations.Sum(static operation => (long)OperationFraming + Encoding.UTF8.GetByteCount(operation.EndKey));
        var writer = new WireWriter(capacity: checked((int)(TransactionFraming + framing + bytes)));
        writer.Write(new StoreTransaction(_operations, (ulong)bytes, (ulong)_operations.Count));
        return writer.FinishAsArray();
    }

    public MonitorTransaction Put(string prefix, string key, byte[] value)
    {
        _operations.Add(new StoreOperation(StoreOperationKind.Put, prefix, key, value, ""));
        return this;
    }

    /// <summary>Stores a number as eight little-endian bytes.</summary>
    public MonitorTransaction Put(string prefix, string key, ulong value)
    {
        var writer = new WireWriter(capacity: sizeof(ulong));
        writer.WriteUInt64(value);
        return Put(prefix, key, writer.ToArray());
    }

    public MonitorTransaction Put(string prefix, ulong version, byte[] value) => Put(prefix, Version(version), value);

    public MonitorTransaction Erase(string prefix, string key)
    {
        _operations.Add(new StoreOperation(StoreOperationKind.Erase, prefix, key, [], ""));
        return this;
    }

    public MonitorTransaction Erase(string prefix, ulong version) => Erase(prefix, Version(version));

    /// <summary>
    /// Erases the keys from <paramref name="first"/> (inclusive) to <paramref name="end"/> (exclusive). An empty
    /// <paramref name="end"/> erases to the end of the prefix.
    /// </summary>
    public MonitorTransaction EraseRange(string prefix, string first, string end)
    {
        _operations.Add(new StoreOperation(StoreOperationKind.EraseRange, prefix, first, [], end));
        return this;
    }

    public MonitorTransaction Append(IEnumerable<StoreOperation> operations)
    {
        _operations.AddRange(operations);
        return this;
    }

    /// <summary>Formats a version as a key. Like Ceph, it uses decimal without leading zeros, so keys do not sort numerically.</summary>
    public static string Version(ulong version) => version.ToString(CultureInfo.InvariantCulture);
}
