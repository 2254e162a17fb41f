using System.Collections.ObjectModel;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Maps.Mgr;

/// <summary>Modules that are encoded only once. Every beacon repeats their options, whose encoding is the same for all peers.</summary>
public sealed class MgrModuleCollection(IEnumerable<MgrModule> modules) : ReadOnlyCollection<MgrModule>([.. modules])
{
    internal byte[] Bytes => field ??= Encode();

    private byte[] Encode()
    {
        var writer = new WireWriter();
        writer.WriteList<MgrModule>(this);
        return writer.ToArray();
    }
}
