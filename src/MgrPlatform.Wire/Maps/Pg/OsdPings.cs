using System.Buffers;
using System.Runtime.CompilerServices;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Pg;

/// <summary>
/// An OSD's heartbeat times to its peers, in the order of its report. The manager keeps them for thousands of OSDs with dozens of peers
/// each. The values are similar, so they are stored as differences, which needs a third of the memory.
/// </summary>
[CollectionBuilder(typeof(OsdPings), nameof(Of))]
public sealed class OsdPings
{
    private const int MaxPingSize = (2 + (2 * PingTimes.Count)) * ShortNumbers.MaxLength;

    public static readonly OsdPings None = new([], 0, 0);

    private readonly byte[] _packed;

    private OsdPings(byte[] packed, int count, uint maxAverage) => (_packed, Count, MaxAverage) = (packed, count, maxAverage);

    public int Count { get; }

    /// <summary>
    /// The largest average of all peers, periods and networks, in microseconds. It lets a search for slow pings skip the OSD.
    /// </summary>
    public uint MaxAverage { get; }

    public static OsdPings Of(ReadOnlySpan<OsdPing> pings)
    {
        if (pings.Length == 0)
        {
            return None;
        }

        var packer = new Packer(pings.Length);
        foreach (var ping in pings)
        {
            packer.Add(ping);
        }

        return packer.Finish(pings.Length);
    }

    public Enumerator GetEnumerator() => new(this);

    internal static OsdPings Decode(ref WireReader reader)
    {
        var count = reader.ReadCount(OsdPing.MinimumSize);
        if (count == 0)
        {
            return None;
        }

        var packer = new Packer(count);
        for (var i = 0; i < count; i++)
        {
            packer.Add(OsdPing.Decode(ref reader)); // Cannot throw, because ReadCount has checked the length.
        }

        return packer.Finish(count);
    }

    internal void Encode(WireWriter writer)
    {
        writer.WriteUInt32((uint)Count);
        foreach (var ping in this)
        {
            ping.Encode(writer);
        }
    }

    /// <summary>Decodes the pings in order. Not thread-safe.</summary>
    public struct Enumerator(OsdPings pings)
    {
        private readonly byte[] _packed = pings._packed;
        private int _at;
        private OsdPing _current;

        public readonly OsdPing Current => _current;

        public bool MoveNext()
        {
            if (_at == _packed.Length)
            {
                return false;
            }

            var osd = Next((uint)_current.Osd);
            var lastUpdate = Next(_current.LastUpdate);
            Span<uint> times = stackalloc uint[2 * PingTimes.Count];
            var before = 0u;
            foreach (ref var time in times)
            {
                time = before = Next(before);
            }

            _current = new OsdPing((int)osd, lastUpdate, new PingTimes(times[..PingTimes.Count]), new PingTimes(times[PingTimes.Count..]));
            return true;
        }

        private uint Next(uint before) => unchecked((uint)(before + ShortNumbers.FromZigzag(ShortNumbers.Read(_packed, ref _at))));
    }

    /// <summary>
    /// Stores each time as its difference from the previous time, and each ID and stamp as that from the previous ping's.
    /// </summary>
    private ref struct Packer(int count)
    {
        private readonly byte[] _buffer = ArrayPool<byte>.Shared.Rent(count * MaxPingSize);
        private int _used;
        private uint _osd;
        private uint _lastUpdate;
        private uint _maxAverage;

        public void Add(in OsdPing ping)
        {
            Write((uint)ping.Osd, ref _osd);
            Write(ping.LastUpdate, ref _lastUpdate);
            Span<uint> times = stackalloc uint[2 * PingTimes.Count];
            ping.Back.CopyTo(times);
            ping.Front.CopyTo(times[PingTimes.Count..]);
            _maxAverage = Math.Max(_maxAverage, Math.Max(ping.Back.MaxAverage, ping.Front.MaxAverage));
            var before = 0u;
            foreach (var time in times)
            {
                Write(time, ref before);
            }
        }

        public readonly OsdPings Finish(int pings)
        {
            var packed = _buffer.AsSpan(0, _used).ToArray();
            ArrayPool<byte>.Shared.Return(_buffer);
            return new OsdPings(packed, pings, _maxAverage);
        }

        private void Write(uint number, ref uint before)
        {
            _used = ShortNumbers.Write(_buffer, _used, ShortNumbers.ToZigzag((long)number - before));
            before = number;
        }
    }
}
