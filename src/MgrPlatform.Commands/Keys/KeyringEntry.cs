using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Commands.Keys;

/// <summary>One entity of a keyring.</summary>
/// <param name="Key">Null if the keyring has only caps for this entity.</param>
/// <param name="Caps">The caps by service. Only the monitors' own keyring needs them.</param>
public sealed record KeyringEntry(EntityName Name, CephxKey? Key, OrderedDictionary<string, string> Caps);
