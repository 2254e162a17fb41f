using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Mkfs;

/// <summary>The inputs for creating a monitor's store.</summary>
/// <param name="Name">The monitor's name. It must be in the monmap, unless the monitor will join a running quorum.</param>
/// <param name="Map">The monmap of the initial monitors, or of the running cluster.</param>
/// <param name="Keyring">
/// The keyring text, with the <c>mon.</c> key and the first client keys. All monitors of a cluster need the same one.
/// </param>
public sealed record MkfsRequest(string Name, MonMap Map, string Keyring);
