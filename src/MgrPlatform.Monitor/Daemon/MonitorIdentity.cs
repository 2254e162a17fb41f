using MgrPlatform.Consensus.Members;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>The identity of this monitor.</summary>
/// <param name="Name">The monitor's name in the monmap. The monmap, not the configuration, determines where it listens.</param>
/// <param name="Metadata">What <c>mon metadata</c> shows, such as the version and the host name.</param>
public sealed record MonitorIdentity(Guid Fsid, string Name, EntityAddressVector Addresses, IReadOnlyDictionary<string, string> Metadata)
{
    internal QuorumIdentity ToQuorum() => new(
        Fsid,
        Name,
        Addresses.ToString(),
        new MemberTraits(
            (ulong)Features.Default, (ulong)QuorumFormat.Supported, (byte)Release.Pacific, Metadata),
        []);
}
