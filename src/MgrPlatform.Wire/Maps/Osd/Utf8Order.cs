namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// Orders names as Ceph's maps do, by their UTF-8 bytes. <see cref="StringComparer.Ordinal"/> differs for characters above
/// U+FFFF, and a different order would change the CRC of an OSD map.
/// </summary>
public sealed class Utf8Order : IComparer<string>
{
    public static readonly Utf8Order Instance = new();

    private Utf8Order()
    {
    }

    public int Compare(string? x, string? y)
    {
        ReadOnlySpan<char> left = x;
        ReadOnlySpan<char> right = y;
        var common = left.CommonPrefixLength(right);
        return common == left.Length || common == right.Length ? left.Length - right.Length : Rank(left[common]) - Rank(right[common]);
    }

    private static int Rank(char unit) => char.IsSurrogate(unit) ? unit + char.MaxValue : unit;
}
