using System.Globalization;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Primitives;

/// <summary>A version of an object or log and the epoch it was made in. Printed as <c>epoch'version</c>.</summary>
public readonly record struct EVersion(ulong Version, uint Epoch) : IWireType<EVersion>
{
    /// <summary>Bytes that <see cref="Format"/> needs.</summary>
    public const int MaxTextLength = 31;

    public static int MinimumSize => 12;

    public static EVersion Decode(ref WireReader reader)
    {
        var version = reader.ReadUInt64();
        var epoch = reader.ReadUInt32();
        return new EVersion(version, epoch);
    }

    public void Encode(WireWriter writer)
    {
        writer.WriteUInt64(Version);
        writer.WriteUInt32(Epoch);
    }

    public override string ToString()
    {
        Span<byte> text = stackalloc byte[MaxTextLength];
        return System.Text.Encoding.ASCII.GetString(text[..Format(text)]);
    }

    /// <summary>Writes the text of <see cref="ToString"/> without allocating, and returns its length.</summary>
    public int Format(Span<byte> text)
    {
        Epoch.TryFormat(text, out var length, default, CultureInfo.InvariantCulture);
        text[length++] = (byte)'\'';
        Version.TryFormat(text[length..], out var digits, default, CultureInfo.InvariantCulture);
        return length + digits;
    }
}
