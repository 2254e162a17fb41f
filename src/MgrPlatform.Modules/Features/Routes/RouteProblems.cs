using System.Net;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk.Hosting.Frames;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>Gives the errors of all modules' routes one form: problem details (RFC 9457), with the message also in <c>error</c>.</summary>
internal static class RouteProblems
{
    /// <summary>An SDK sets this header on an error that it has built from a message, as opposed to a module's own body.</summary>
    private const string Mark = "x-mgrp-error";

    public static RouteReply Of(int status, string message)
    {
        using var known = new HttpResponseMessage((HttpStatusCode)status);
        var body = JsonBytes.Write(writer =>
        {
            writer.WriteStartObject();
            writer.WriteString("type", "about:blank");
            writer.WriteString("title", known.ReasonPhrase ?? "Error");
            writer.WriteNumber("status", status);
            writer.WriteString("detail", message);
            writer.WriteString("error", message);
            writer.WriteEndObject();
        });
        Dictionary<string, string> headers = new(StringComparer.Ordinal) { ["content-type"] = "application/problem+json" };
        return new RouteReply(status, headers, new MessageBody { Bytes = body.ToArray() });
    }

    public static RouteReply RetryLater(int status, string reason)
    {
        var reply = Of(status, $"{reason}; retry later");
        reply.Headers["retry-after"] = "1";
        return reply;
    }

    public static RouteReply TooLarge(RouteDeclaration route, long limit)
    {
        var advice = route.MaxBodyBytes switch
        {
            null => "; for more, the module must declare the route with max_body_bytes, and read the body as a stream",
            { } declared when declared > limit => ", because the module's runtime cannot receive a stream",
            _ => $"; for more, the module must raise max_body_bytes of this {(route.Mount is null ? "route" : "mount")}",
        };
        return Of(413, $"the body of a request to '{route.Mount?.Declared ?? route.Name}' may have at most {limit} bytes{advice}");
    }

    /// <summary>A handler that copies its stream would otherwise store the tail of a resumed upload as the whole file.</summary>
    public static RouteReply? RefuseUndeclaredBody(RouteDeclaration route, ForwardedRequest request) =>
        route.MaxBodyBytes is null ? null
        : request.FindHeader("content-range") is not null && !route.BodyHeaders.Contains("content-range")
        ? Of(400, $"the route '{route.Name}' does not accept a Content-Range; send the whole body")
        : RouteHeaderRules.IsEncoded(request.FindHeader("content-encoding")) && !route.BodyHeaders.Contains("content-encoding")
        ? Of(415, $"the route '{route.Name}' does not accept a Content-Encoding; send the plain body")
        : null;

    /// <exception cref="FormatException">The response has the mark, but no message.</exception>
    public static RouteReply Complete(RouteReply reply)
    {
        if (reply.Status < 400 || !reply.Headers.ContainsKey(Mark))
        {
            return reply;
        }

        try
        {
            return Of(reply.Status, JsonElement.Parse(reply.Body.Bytes.Span).GetProperty("error").GetString() ?? "");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new FormatException($"it has the header '{Mark}', so its body must be an object with the text 'error'", error);
        }
    }
}
