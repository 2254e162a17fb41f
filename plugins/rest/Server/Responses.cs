using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>Writes JSON bodies without a serializer.</summary>
internal static class Responses
{
    private static readonly JsonWriterOptions Writing = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static Task WriteAsync(HttpContext context, JsonNode? value, int status = StatusCodes.Status200OK) => WriteAsync(
        context,
        writer =>
        {
            if (value is null)
            {
                writer.WriteNullValue();
            }
            else
            {
                value.WriteTo(writer);
            }
        },
        status,
        "application/json");

    public static Task WriteAsync(HttpContext context, JsonElement value) => WriteAsync(context, value.WriteTo);

    public static Task WriteAsync(HttpContext context, Action<Utf8JsonWriter> write) =>
        WriteAsync(context, write, StatusCodes.Status200OK, "application/json");

    public static Task WriteProblemAsync(HttpContext context, int status, string detail, int errno, string stdout = "")
    {
        var problem = new JsonObject
        {
            ["type"] = "about:blank", ["title"] = ReasonPhrases.GetReasonPhrase(status), ["status"] = status, ["detail"] = detail,
            ["error"] = detail, // As in the errors of modules' routes, so that a client reads both in the same way.
        };
        if (errno != 0)
        {
            problem["errno"] = errno;
        }

        if (stdout.Length > 0)
        {
            problem["stdout"] = stdout;
        }

        return WriteAsync(context, writer => problem.WriteTo(writer), status, "application/problem+json");
    }

    /// <summary>Sets the status and the headers, and returns a writer for the body.</summary>
    public static Utf8JsonWriter Begin(HttpContext context, int status = StatusCodes.Status200OK, string contentType = "application/json")
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = contentType;
        context.Response.Headers.CacheControl = "no-store";
        return new Utf8JsonWriter(context.Response.BodyWriter, Writing);
    }

    private static async Task WriteAsync(HttpContext context, Action<Utf8JsonWriter> write, int status, string contentType)
    {
        await using var writer = Begin(context, status, contentType);
        write(writer);
        await writer.FlushAsync(context.RequestAborted);
    }
}
