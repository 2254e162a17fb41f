using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Tests.Maps;

public sealed class OldKernelTests
{
    private const Features Kernel = (Features)0x27018fb87aa42a9a;

    [Fact]
    public void The_monmap_for_an_old_kernel_matches_that_of_ceph_mon() => Assert.Equal(
        Vectors.Bytes("kernel/monmap-first-form.bin"),
        WireWriter.Encode(new WireReader(Vectors.Bytes("kernel/monmap.bin")).Read<MonMap>(), Kernel));

    [Theory]
    [MemberData(nameof(OsdMapTests.Maps), MemberType = typeof(OsdMapTests))]
    public void An_old_kernel_gets_only_the_v1_addresses_of_OSDs(string file)
    {
        var stored = (MOSDMap)CapturedMessage.Of(file).Decode();

        var sent = new WireReader(MessageCodec.EncodeFront(stored, Kernel));

        Assert.Equal(
            Addresses(stored).Select(static all => all.Legacy.ToAddressAndNonce()),
            Addresses(MOSDMap.Decode(ref sent, stored.Kind.Version)).Select(static one => one.Addresses.Single().ToAddressAndNonce()));
    }

    private static IEnumerable<EntityAddressVector> Addresses(MOSDMap message) =>
    [
        .. message.Maps.Values.SelectMany(static bytes => new WireReader(bytes).Read<OsdMap>().Client.ClientAddresses),
        .. message.Incrementals.Values.SelectMany(
            static bytes => new WireReader(bytes).Read<OsdMapIncremental>().Client.NewUpClient.Values),
    ];
}
