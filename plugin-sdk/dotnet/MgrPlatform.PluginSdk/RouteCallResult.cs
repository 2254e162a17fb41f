using System.Text;

namespace MgrPlatform.PluginSdk;

/// <summary>The HTTP response of a module's route.</summary>
/// <param name="Status">The status code.</param>
/// <param name="Headers">The headers, including <c>content-type</c>.</param>
/// <param name="Body">The encoded body.</param>
public sealed record RouteCallResult(int Status, IReadOnlyDictionary<string, string> Headers, byte[] Body)
{
    /// <summary><see cref="Body"/> as UTF-8 text.</summary>
    public string Text => Encoding.UTF8.GetString(Body);
}
