using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using static MgrPlatform.Modules.Data.Basics.DeclarationFields;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>Serves ranges of a file that a route has returned, so that a client can resume a download (RFC 9110, 13 and 14).</summary>
internal static class FileRanges
{
    /// <summary>Chooses the bytes that the runner sends.</summary>
    /// <param name="result">The result of <c>route</c>.</param>
    /// <returns>The response for those bytes, or a refusal. It is unchanged if the body is no file.</returns>
    /// <exception cref="FormatException">The description of the file is invalid.</exception>
    public static RouteReply Apply(RouteReply reply, JsonElement result, ForwardedRequest request)
    {
        if (reply.Body.Pipe is not { } pipe || !TryGet(result, "file", out var file))
        {
            return reply;
        }

        var size = file.ValueKind == JsonValueKind.Object && TryGet(file, "size", out var given) && Finite(given) is >= 0 and var bytes
            ? long.CreateSaturating(bytes)
            : throw new FormatException("'file' has no size");

        // A handler that sets the status or the length has chosen the bytes itself.
        if (reply is not { Status: 200, Length: null } || request.Method is not ("GET" or "HEAD"))
        {
            pipe.Range = (0, reply.Length ?? size);
            return reply with { Length = reply.Length ?? size };
        }

        AddValidators(reply.Headers, size, TryGet(file, "modified_ms", out var time) ? Finite(time) : null);
        if (HasChanged(reply.Headers, request))
        {
            return RouteProblems.Of(412, "the file has changed");
        }

        var (offset, length) = (0L, size);
        if (FindRange(reply.Headers, request) is { } range)
        {
            offset = range.From ?? Math.Max(0, size - range.To!.Value);
            length = Math.Min(size - 1, range.From is null ? size : range.To ?? size) + 1 - offset;
            reply = length > 0 ? reply with { Status = 206 } : RouteProblems.Of(416, $"the file has {size} bytes");
            reply.Headers["content-range"] = length > 0 ? $"bytes {offset}-{offset + length - 1}/{size}" : $"bytes */{size}";
        }

        pipe.Range = (offset, length);
        return reply.Body.Pipe is null ? reply : reply with { Length = length };
    }

    private static void AddValidators(Dictionary<string, string> headers, long size, double? modifiedMs)
    {
        headers.TryAdd("accept-ranges", "bytes");
        if (modifiedMs is > 0 and < 1e14 and var modified)
        {
            headers.TryAdd("etag", $"\"{(long)(modified * 1000):x}-{size:x}\"");
            headers.TryAdd("last-modified", DateTime.UnixEpoch.AddMilliseconds(modified).ToString("R", CultureInfo.InvariantCulture));
        }
    }

    private static bool HasChanged(Dictionary<string, string> headers, ForwardedRequest request) =>
        request.FindHeader("if-match") is { } tags
            ? !tags.Split(',', StringSplitOptions.TrimEntries).Any(tag => tag == "*" || IsCurrentTag(headers, tag))
            : ParseDate(headers.GetValueOrDefault("last-modified")) > ParseDate(request.FindHeader("if-unmodified-since"));

    /// <returns>Null for the whole file, which is also the response to several ranges, to an invalid one and to an outdated one.</returns>
    private static RangeItemHeaderValue? FindRange(Dictionary<string, string> headers, ForwardedRequest request)
    {
        var isCurrent = request.FindHeader("if-range") is not { } validator || IsCurrentTag(headers, validator)
            || (ParseDate(validator) is { } date && date == ParseDate(headers.GetValueOrDefault("last-modified")));
        return isCurrent && RangeHeaderValue.TryParse(request.FindHeader("range"), out var range)
            && range is { Unit: "bytes", Ranges.Count: 1 }
            ? range.Ranges.Single()
            : null;
    }

    /// <summary>A weak tag never matches, because it does not promise the same bytes.</summary>
    private static bool IsCurrentTag(Dictionary<string, string> headers, string tag) =>
        tag.StartsWith('"') && tag == headers.GetValueOrDefault("etag");

    private static DateTimeOffset? ParseDate(string? text) =>
        RangeConditionHeaderValue.TryParse(text, out var condition) ? condition.Date : null;
}
