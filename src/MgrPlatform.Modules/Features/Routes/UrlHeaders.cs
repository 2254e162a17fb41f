namespace MgrPlatform.Modules.Features.Routes;

/// <summary>Lets a route put a name with any letters into a URL in its response.</summary>
internal static class UrlHeaders
{
    /// <summary>Percent-encodes what is not ASCII, if the header holds URLs.</summary>
    public static string Encode(string name, string value) => name.ToLowerInvariant() is "location" or "link"
        ? string.Concat(value.EnumerateRunes().Select(static rune => rune.IsAscii ? $"{rune}" : Uri.EscapeDataString($"{rune}")))
        : value;
}
