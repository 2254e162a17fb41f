namespace MgrPlatform.PluginSdk;

/// <summary>A route's response with a status code or headers of its own.</summary>
/// <param name="status">The status code, from 200 to 599.</param>
/// <param name="body">An object (JSON), a string, a byte array, a <see cref="Stream"/>, or null for no body.</param>
public sealed class RouteResponse(int status, object? body = null)
{
    /// <summary>The status code.</summary>
    public int Status { get; } = status is >= 200 and <= 599
        ? status
        : throw new ArgumentOutOfRangeException(nameof(status), status, "the status code must be from 200 to 599");

    /// <summary>The body.</summary>
    public object? Body { get; } = body;

    /// <summary>The headers: <c>Headers = { ["Content-Type"] = "text/csv" }</c>.</summary>
    public IDictionary<string, string> Headers { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
}
