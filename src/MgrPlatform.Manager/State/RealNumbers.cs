using System.Buffers;
using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.State;

/// <summary>
/// Ceph's JSON prints the real number 1 as <c>1</c>, but ceph-mgr gives its modules <c>1.0</c>: Python tells them apart. This puts the
/// difference into a document while it is written.
/// </summary>
internal sealed class RealNumbers : IBufferWriter<byte>
{
    private const int MaxNameLength = 64;
    private const int ChunkSize = 32 * 1024;

    private static readonly FrozenSet<string> Names = new[]
    {
        "weight", "primary_affinity", "reweight", "crush_weight", "laggy_probability", "pg_autoscale_bias", "full_ratio",
        "backfillfull_ratio",
        "nearfull_ratio", "target_size_ratio", "percent_used", "commit_latency_ms", "apply_latency_ms", "degraded_ratio", "misplaced_ratio",
        "unfound_ratio", "total_used_raw_ratio", "1min", "5min", "15min", "last", "scrub_duration", "snaptrim_duration", "score_acting",
        "score_stable", "raw_score_acting", "raw_score_stable",
        "optimal_score", "primary_affinity_weighted", "average_primary_affinity", "average_primary_affinity_weighted",
    }.ToFrozenSet(StringComparer.Ordinal);

    private readonly IBufferWriter<byte> _output;
    private byte[] _chunk = ArrayPool<byte>.Shared.Rent(ChunkSize);
    private int _pending; // The start of a token that the next chunk completes.
    private JsonReaderState _state;
    private bool _isReal;
    private bool _inPoolWeights; // Its members are named after pools, and hold only weights.

    private RealNumbers(IBufferWriter<byte> output) => _output = output;

    public static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> write) => OutputBuffer.Collect(output => WriteTo(output, write));

    /// <param name="write">Writes one object or array.</param>
    public static void WriteTo(IBufferWriter<byte> output, Action<Utf8JsonWriter> write)
    {
        var filter = new RealNumbers(output);
        JsonBytes.WriteTo(filter, write);
        ArrayPool<byte>.Shared.Return(filter._chunk);
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_pending + sizeHint >= _chunk.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(_pending + sizeHint + ChunkSize);
            _chunk.AsSpan(0, _pending).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_chunk);
            _chunk = larger;
        }

        return _chunk.AsMemory(_pending);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public void Advance(int count)
    {
        var json = _chunk.AsSpan(0, _pending + count);
        var reader = new Utf8JsonReader(json, isFinalBlock: false, _state);
        var copied = 0;
        var names = Names.GetAlternateLookup<ReadOnlySpan<char>>();
        Span<char> name = stackalloc char[MaxNameLength];
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                _isReal = Ascii.ToUtf16(reader.ValueSpan, name, out var length) == OperationStatus.Done && names.Contains(name[..length]);
                _inPoolWeights |= reader.ValueSpan.SequenceEqual("pool_weights"u8);
            }
            else if (reader.TokenType == JsonTokenType.EndObject)
            {
                _inPoolWeights = false;
            }
            else if ((_isReal || _inPoolWeights) && reader.TokenType == JsonTokenType.Number && reader.ValueSpan.IndexOfAny(".eE"u8) < 0)
            {
                var end = (int)reader.TokenStartIndex + reader.ValueSpan.Length;
                _output.Write(json[copied..end]);
                _output.Write(".0"u8);
                copied = end;
            }
        }

        var consumed = (int)reader.BytesConsumed;
        _output.Write(json[copied..consumed]);
        json[consumed..].CopyTo(_chunk);
        _pending = json.Length - consumed;
        _state = reader.CurrentState;
    }
}
