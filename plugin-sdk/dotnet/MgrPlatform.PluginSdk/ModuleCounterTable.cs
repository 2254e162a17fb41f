using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace MgrPlatform.PluginSdk;

/// <summary>The newest values of every daemon's counters, side by side. Dispose it: its memory serves the next one.</summary>
public sealed class ModuleCounterTable : IDisposable
{
    private readonly int _start;
    private readonly int _end;
    private byte[]? _bytes;

    internal ModuleCounterTable(Stream file)
    {
        _end = checked((int)file.Length);
        _bytes = ArrayPool<byte>.Shared.Rent(_end);
        file.ReadExactly(_bytes, 0, _end);
        _start = Array.IndexOf(_bytes, (byte)'\n') + 1;
        Groups = JsonElement.Parse(_bytes.AsSpan(0, _start));
    }

    /// <summary>Daemons with the same counters: <c>[{"type", "ids": […], "starts": […], "counters": [{"path", "type", …}]}]</c>.</summary>
    public JsonElement Groups { get; }

    /// <summary>From a daemon's start on a number for each counter of its group; for an average two, its sum and its count.</summary>
    public ReadOnlySpan<ulong> Values => MemoryMarshal.Cast<byte, ulong>(_bytes.AsSpan(_start.._end));

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _bytes, null) is { } bytes)
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }
}
