using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rest.Server;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.History;

/// <summary>A GET route that returns samples of a time range.</summary>
internal static class HistoryRoute
{
    /// <param name="read">Gets the length of the range in seconds.</param>
    public static RestRoute Of(string path, string summary, Func<HttpContext, int, Task<JsonNode>> read) =>
        new("GET", path, summary, async context => await Responses.WriteAsync(context, await read(context, SecondsOf(context.Request))))
        {
            Query = new Dictionary<string, string> { ["seconds"] = $"length of the time range, 1 to {TimeSeries.Day}; 3600 by default" },
        };

    public static RestRoute Of(string path, string summary, Func<HttpContext, TimeSeries> find) =>
        Of(path, summary, (context, seconds) => Task.FromResult<JsonNode>(find(context).ToJson(seconds)));

    private static int SecondsOf(HttpRequest request)
    {
        var text = request.Query["seconds"].FirstOrDefault() ?? $"{TimeSeries.Hour}";
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds) && seconds is > 0 and <= TimeSeries.Day
            ? seconds
            : throw ProblemException.BadRequest($"invalid value '{text}' for seconds; expected 1 to {TimeSeries.Day}");
    }
}
