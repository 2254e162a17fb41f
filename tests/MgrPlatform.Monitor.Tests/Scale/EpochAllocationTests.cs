using System.Buffers;
using System.Text;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Scale;

/// <summary>Bounds the copies of a full OSD map in each epoch, and the buffer requests for each line of plain output.</summary>
public sealed class EpochAllocationTests
{
    private const int Osds = 2000;

    [Fact]
    public void Encoding_another_epoch_allocates_nothing_per_OSD()
    {
        var client = new OsdMapClientPart
        {
            OsdStates = new uint[Osds],
            ClientAddresses = Enumerable.Range(0, Osds).Select(ManyOsds.AddressOf).ToArray(),
        };
        var reader = new WireReader(WireWriter.Encode(new OsdMap(client, new OsdMapDaemonPart(), 0)));
        var first = reader.Read<OsdMap>();
        var second = first with { Client = first.Client with { Epoch = 1 } };
        var encoder = new OsdMapEncoder();
        encoder.Encode(first, Features.Default);

        var before = Allocations.OfThisThread();
        var encoded = encoder.Encode(second, Features.Default);
        var allocated = Allocations.OfThisThread() - before;

        Assert.InRange(allocated, 0, Osds);
        Assert.Equal(WireWriter.Encode(second), encoded.ToArray());
        Assert.Equal(WireWriter.Encode(second, Features.ServerLuminous), encoder.Encode(second, Features.ServerLuminous).ToArray());
    }

    [Fact]
    public void Encoding_a_transaction_copies_a_full_map_once()
    {
        var full = new byte[100_000];
        var transaction = new MonitorTransaction().Put("osdmap", "full_2", full).Erase("osdmap", "größe").EraseRange("logm", "a", "zé");
        transaction.Encode();

        var before = Allocations.OfThisThread();
        var encoded = transaction.Encode();
        var allocated = Allocations.OfThisThread() - before;

        Assert.InRange(allocated, full.Length, full.Length + 2000);
        Assert.Equal(encoded, MonitorTransaction.Decode(encoded).Encode());
    }

    [Fact]
    public void A_line_of_plain_output_requests_one_buffer()
    {
        var output = new CountingWriter(4096);

        output.Append($"osd.{7} up_from {12} up_thru {13} {"größe"} {Guid.Empty}\n");

        Assert.Equal($"osd.7 up_from 12 up_thru 13 größe {Guid.Empty}\n", output.Text);
        Assert.Equal(1, output.Requests);
    }

    [Fact]
    public void Plain_output_continues_in_the_next_buffer()
    {
        var output = new CountingWriter(1);
        var name = new string('é', 100);
        var addresses = ManyOsds.AddressOf(3);
        var pg = new PgId(1, 255);

        output.Append($"{name} {long.MinValue} {addresses} {pg} {name}{""}.");

        Assert.Equal($"{name} -9223372036854775808 {addresses} {pg} {name}.", output.Text);
    }

    /// <summary>Returns a new buffer for every request, so a write to an earlier buffer is lost.</summary>
    private sealed class CountingWriter(int minimumSize) : IBufferWriter<byte>
    {
        private readonly List<byte> _written = [];
        private byte[] _buffer = [];

        public int Requests { get; private set; }

        public string Text => Encoding.UTF8.GetString(_written.ToArray());

        public void Advance(int count)
        {
            _written.AddRange(_buffer.Take(count));
            _buffer = [];
        }

        public Memory<byte> GetMemory(int sizeHint = 0)
        {
            Requests++;
            _buffer = new byte[Math.Max(sizeHint, minimumSize)];
            return _buffer;
        }

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
    }
}
