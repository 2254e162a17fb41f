using System.Text;

namespace MgrPlatform.Conformance.Tests.Replay;

/// <summary>The streams that a runner writes. An SDK chooses the size of its parts, so they are checked and joined here.</summary>
internal sealed class RunnerStreams
{
    private const int MaxPartBytes = 262_144;
    private const int MinCost = 16_384;

    private readonly Dictionary<uint, OpenStream> _open = [];

    public void NoteSent(WireItem item)
    {
        if (item.Kind is FrameKind.Credit or FrameKind.Cancel && _open.TryGetValue(item.Stream, out var stream))
        {
            // Credit after a cancel is not counted, so a runner that continues to write exceeds its credit.
            stream.IsCancelled |= item.Kind == FrameKind.Cancel;
            stream.Credit += stream.IsCancelled ? 0 : (long)item.ParseHead()!["bytes"]!;
        }
    }

    /// <summary>Returns the rule that the runner's item breaks, or null. Keeps the data of a part.</summary>
    public string? Check(WireItem item)
    {
        if (item is { Kind: FrameKind.Message, Stream: > 0 })
        {
            return item.Data.Length == 0 && _open.TryAdd(item.Stream, new()) ? null : $"stream {item.Stream} begins twice, or with data";
        }

        if (item.Kind is not (FrameKind.Part or FrameKind.End or FrameKind.Abort))
        {
            return null;
        }

        if (!_open.TryGetValue(item.Stream, out var stream))
        {
            return $"stream {item.Stream} is not open";
        }

        if (item.Kind != FrameKind.Part)
        {
            _open.Remove(item.Stream);
            var isExpected = item.Kind == FrameKind.Abort || stream.Data.Count == 0; // An abort can replace parts that were not sent yet.
            return isExpected ? null : $"stream {item.Stream} has {stream.Data.Count} unexpected bytes";
        }

        stream.Credit -= Math.Max(item.Data.Length, MinCost);
        stream.Data.AddRange(item.Data);
        return item.Data.Length is 0 or > MaxPartBytes ? $"stream {item.Stream} has a part of {item.Data.Length} bytes"
            : stream.Credit < 0 ? $"stream {item.Stream} has exceeded its credit by {-stream.Credit} bytes"
            : null;
    }

    /// <summary>Whether as many bytes have arrived as the text has.</summary>
    public bool Has(uint stream, string text) => _open[stream].Data.Count >= Encoding.UTF8.GetByteCount(text);

    public bool TryTake(uint stream, string text)
    {
        var (data, expected) = (_open[stream].Data, Encoding.UTF8.GetBytes(text));
        var isEqual = data.Take(expected.Length).SequenceEqual(expected);
        data.RemoveRange(0, expected.Length);
        return isEqual;
    }

    private sealed class OpenStream
    {
        public List<byte> Data { get; } = [];

        public long Credit { get; set; }

        public bool IsCancelled { get; set; }
    }
}
