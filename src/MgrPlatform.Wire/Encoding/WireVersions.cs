namespace MgrPlatform.Wire.Encoding;

/// <summary>Rejects structure versions from before Pacific, which no supported peer writes.</summary>
public static class WireVersions
{
    /// <summary>Like <see cref="WireReader.BeginStruct(byte)"/>, but rejects versions before <paramref name="oldest"/>.</summary>
    public static StructScope BeginStruct(ref this WireReader reader, byte oldest, byte newest)
    {
        var scope = reader.BeginStruct(newest);
        if (scope.Version < oldest)
        {
            throw new WireFormatException($"encoding version {scope.Version} is too old; mgrp needs {oldest} or newer", reader.Position);
        }

        return scope;
    }
}
