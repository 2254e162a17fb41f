using System.Buffers;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Frames;
using MgrPlatform.Wire.Legacy;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Auth;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Legacy;

/// <summary>What rados of 16.2.15 sent to a port of messenger v1.</summary>
public sealed class LegacyMessageTests
{
    private static readonly byte[] Greeting = Convert.FromHexString(
        "63657068207630323700000000ec23ebb0000200007f0000010000000000000000000000000000000000000000000000000000000000000000000000"
        + "000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000"
        + "00000000000000000000000000000000000000000000000000fffffdffbdcf013f0800000001000000000000000f000000000000000000000000");

    private static readonly byte[] Login = Convert.FromHexString(
        "070100000000000000000000000000000011007f000100400000000000000000000000000008ffffffffffffffff01000000937746ba000000000000"
        + "0000ffff0000000000000000000000002200000001020000000200000001000000080000000500000061646d696e000000000000000000000000d76e"
        + "5bef0000000000000000000000000000000001");

    [Fact]
    public void A_greeting_is_parsed_only_when_it_is_complete()
    {
        var greeting = LegacyGreeting.Read(Greeting)!;

        Assert.Equal((Features.Pacific, EntityType.Client, 15u), (greeting.Features, greeting.Type, greeting.ProtocolVersion));
        Assert.All(Enumerable.Range(0, Greeting.Length), static length => Assert.Null(LegacyGreeting.Read(Greeting.AsSpan(0, length))));
        Assert.Throws<WireFormatException>(static () => LegacyGreeting.Read("ceph v2\n"u8));
    }

    [Fact]
    public void An_auth_message_round_trips_byte_for_byte()
    {
        var message = Read(Login)!;
        var written = new ArrayBufferWriter<byte>();
        message.Write(written, new EntityInstance(EntityType.Client, -1));

        Assert.Equal(Login, written.WrittenSpan);
        var request = (MAuth)MessageCodec.Decode(message.Header, message.Front, message.Middle, message.Data);
        Assert.Equal("client.admin", LegacyLogin.Read(request.Payload).Login.Name.ToString());
    }

    [Fact]
    public void A_partial_message_waits_for_more_data_and_a_corrupt_or_oversized_one_is_refused()
    {
        Assert.Throws<WireFormatException>(static () => Read(Login[..60], limit: 10));
        for (var at = 1; at < Login.Length - 9; at++) // The signature and the flags have no checksum.
        {
            Assert.Null(Read(Login[..at]));
            Assert.Throws<WireFormatException>(() => Read([.. Login[..at], (byte)~Login[at], .. Login[(at + 1)..]]));
        }
    }

    private static LegacyMessage? Read(byte[] bytes, int limit = 1000)
    {
        var input = new ReadOnlySequence<byte>(bytes);
        return LegacyMessage.Read(ref input, new FrameLimits(limit));
    }
}
