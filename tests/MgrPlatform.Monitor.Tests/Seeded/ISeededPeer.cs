using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>A client or daemon that connects to the monitors of a <see cref="SeededCluster"/>.</summary>
internal interface ISeededPeer
{
    EntityName Name { get; }

    ulong GlobalId { get; }

    /// <summary>A monitor has sent a message to this peer.</summary>
    void Expect(long connection, Message message, ulong transaction);

    /// <summary>The monitor has closed the connection, or was killed.</summary>
    void Lost(long connection);

    /// <summary>Drops the current connection.</summary>
    void Break();
}
