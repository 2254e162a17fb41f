using System.Buffers.Text;

namespace MgrPlatform.Modules.Runs.Runtimes.Rpc;

/// <summary>
/// Handles unpaired surrogates in JSON, such as a lone <c>\ud83c</c>. JavaScript writes them when a string is cut inside an emoji. They are
/// valid JSON, but reading one from a JsonElement throws.
/// </summary>
internal static class LoneSurrogates
{
    private const int EscapeLength = 6;

    /// <summary>Puts U+FFFD in the place of each, as decoders of UTF-8 do.</summary>
    public static void Replace(Span<byte> json)
    {
        if (json.IndexOf(@"\ud"u8) < 0 && json.IndexOf(@"\uD"u8) < 0)
        {
            return;
        }

        for (int next; (next = json.IndexOf((byte)'\\')) >= 0;)
        {
            json = json[next..];
            if (Escaped(json) is not { } character || !char.IsSurrogate(character))
            {
                json = json[Math.Min(2, json.Length)..]; // Another escape; a second backslash belongs to it.
            }
            else if (char.IsHighSurrogate(character) && Escaped(json[EscapeLength..]) is { } second && char.IsLowSurrogate(second))
            {
                json = json[(2 * EscapeLength)..];
            }
            else
            {
                "fffd"u8.CopyTo(json[2..]);
                json = json[EscapeLength..];
            }
        }
    }

    /// <summary>Decodes a leading <c>\uXXXX</c> escape; null when there is none.</summary>
    private static char? Escaped(ReadOnlySpan<byte> json) =>
        json.Length >= EscapeLength && json.StartsWith(@"\u"u8)
        && Utf8Parser.TryParse(json[2..EscapeLength], out ushort code, out var digits, 'X') && digits == EscapeLength - 2
            ? (char)code
            : null;
}
