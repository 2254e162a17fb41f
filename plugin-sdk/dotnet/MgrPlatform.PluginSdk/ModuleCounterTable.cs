using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace MgrPlatform.PluginSdk;

/// <summary>The newest values of all daemons' counters in a compact form. Dispose it, so that its memory can be reused.</summary>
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

    /// <summary>
    /// A daemon's values begin at its index in <c>starts</c>. Each counter has one value, but an average has two: sum and count.
    /// </summary>
    public ReadOnlySpan<ulong> Values => MemoryMarshal.Cast<byte, ulong>(_bytes.AsSpan(_start.._end));

    /// <summary>Releases the table's memory.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _bytes, null) is { } bytes)
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }
}
