namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Treats <c>max_bytes</c>, <c>maxBytes</c>, <c>MaxBytes</c> and <c>max-bytes</c> as one name.</summary>
internal static class Spelling
{
    public static string KeyOf(string name) =>
        name.Replace("_", "", StringComparison.Ordinal).Replace("-", "", StringComparison.Ordinal).ToUpperInvariant();

    public static bool Matches(string one, string other) => KeyOf(one) == KeyOf(other);
}
