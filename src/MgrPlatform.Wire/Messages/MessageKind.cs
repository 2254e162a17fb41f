namespace MgrPlatform.Wire.Messages;

/// <summary>The type and encoding versions in a message's header.</summary>
/// <param name="Version">The newest encoding version that mgrp supports, which is also the one that it writes.</param>
/// <param name="OldestReader">Ceph's <c>compat_version</c>. A receiver that supports only older versions must reject the message.</param>
public readonly record struct MessageKind(MessageType Type, ushort Version, ushort OldestReader = 1);
