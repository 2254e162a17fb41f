using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Wire.Messages.Commands;

/// <summary>The client for which an mgrp monitor relays a command to the manager.</summary>
/// <param name="Caps">The client's mgr caps.</param>
/// <param name="Socket">The address from which the client has connected to the monitor.</param>
public sealed record RelayedCaller(string Caps, EntityAddress Socket);
