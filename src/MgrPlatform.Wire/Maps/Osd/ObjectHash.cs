using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>The rjenkins hash of an object's name, which determines the object's PG.</summary>
public static class ObjectHash
{
    private const uint Golden = 0x9e3779b9;
    private const int Block = 12;
    private const char Separator = '\u001f';

    /// <param name="objectNamespace">The object's namespace; empty for the default namespace.</param>
    public static uint Of(string objectNamespace, string name) =>
        Of(System.Text.Encoding.UTF8.GetBytes(objectNamespace.Length > 0 ? $"{objectNamespace}{Separator}{name}" : name));

    private static uint Of(ReadOnlySpan<byte> text)
    {
        var a = Golden;
        var b = Golden;
        var c = 0u;
        var length = (uint)text.Length;
        while (text.Length >= Block)
        {
            a += Word(text);
            b += Word(text[4..]);
            c += Word(text[8..]);
            CrushHash.Mix(ref a, ref b, ref c);
            text = text[Block..];
        }

        a += Word(text);
        b += text.Length > 4 ? Word(text[4..]) : 0;
        c += length + (text.Length > 8 ? Word(text[8..]) << 8 : 0); // The lowest byte of c is reserved for the length.
        CrushHash.Mix(ref a, ref b, ref c);
        return c;
    }

    // Reads a little-endian 32-bit word. Missing bytes count as zero.
    private static uint Word(ReadOnlySpan<byte> text)
    {
        var word = 0u;
        for (var i = 0; i < Math.Min(4, text.Length); i++)
        {
            word |= (uint)text[i] << (8 * i);
        }

        return word;
    }
}
