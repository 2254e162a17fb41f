using System.Text.RegularExpressions;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Rewords the serializer's messages for an HTTP client, which knows neither the module's types nor its source.</summary>
internal static partial class BodyErrors
{
    public static string Explain(Exception error)
    {
        var parts = Parts().Match(error.Message);
        var text = parts.Groups["text"].Value;
        var path = parts.Groups["path"] is { Success: true, Value: not "$" } found ? found.Value : "it";
        if (text.Contains("nullability annotation", StringComparison.Ordinal))
        {
            return $"{path} must not be null";
        }

        if (text.StartsWith("The JSON value could not be converted to", StringComparison.Ordinal))
        {
            return $"{path} has the wrong type or is out of range";
        }

        if (Missing().Match(text) is { Success: true } missing)
        {
            return $"{path} lacks {missing.Groups["names"].Value}";
        }

        return Unknown().Match(text) is { Success: true } ? $"{path} is not a known member" : error.Message;
    }

    // The position is dropped, because it is that in the body after BodyNames has rewritten it.
    [GeneratedRegex(@"\A(?<text>.*?)(?: Path: (?<path>.*?)(?: \| LineNumber: .*)?)?\z", RegexOptions.Singleline)]
    private static partial Regex Parts();

    [GeneratedRegex(@"\AJSON deserialization for type .* was missing required properties[^:]*: (?<names>.*?)\.?\z")]
    private static partial Regex Missing();

    [GeneratedRegex(@"\AThe JSON property .* could not be mapped to any \.NET member")]
    private static partial Regex Unknown();
}
