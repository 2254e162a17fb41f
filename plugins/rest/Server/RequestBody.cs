using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Plugins.Rest.Server;

/// <summary>Reads a request's JSON body and validates all of it, because <see cref="JsonNode"/> reports some errors only on use.</summary>
internal static class RequestBody
{
    // The manager accepts commands of this depth.
    private static readonly JsonDocumentOptions Options = new() { MaxDepth = 16, AllowDuplicateProperties = false };
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    /// <summary>The body as an object; an empty body is an empty object.</summary>
    public static async Task<JsonObject> ReadObjectAsync(HttpContext context)
    {
        try
        {
            using var body = new StreamReader(context.Request.Body, Strict, detectEncodingFromByteOrderMarks: false, leaveOpen: true);
            return Parse(Strict.GetBytes(await body.ReadToEndAsync(context.RequestAborted)));
        }
        catch (DecoderFallbackException)
        {
            throw ProblemException.BadRequest("invalid JSON in the request body: it is not UTF-8");
        }
    }

    private static JsonObject Parse(ReadOnlySpan<byte> json)
    {
        if (json.IsEmpty)
        {
            return [];
        }

        try
        {
            CheckStrings(json);
            return JsonNode.Parse(json, documentOptions: Options) as JsonObject
                ?? throw ProblemException.BadRequest("the body must be a JSON object: {\"name\": value}");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw ProblemException.BadRequest($"invalid JSON in the request body: {error.Message}");
        }
    }

    /// <exception cref="InvalidOperationException">A string has a lone surrogate.</exception>
    private static void CheckStrings(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions { MaxDepth = Options.MaxDepth });
        while (reader.Read())
        {
            if (reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName)
            {
                _ = reader.GetString();
            }
        }
    }
}
