using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>The JSON of the routes of a module that calls ConfigureHttpJsonOptions. No other module loads ASP.NET Core for it.</summary>
internal sealed class ConfiguredJson
{
    public const string OptionsType = "Microsoft.AspNetCore.Http.Json.JsonOptions";

    public ConfiguredJson(IServiceProvider services)
    {
        // A new instance, because the module may already have used the shared one, which makes it read-only.
        Responses = services.GetRequiredService<IOptionsFactory<JsonOptions>>().Create(Options.DefaultName);
        Requests = new RequestJson(new JsonSerializerOptions(Responses.SerializerOptions));
        Responses.SerializerOptions.Converters.Add(new SdkResultWriter());
    }

    public RequestJson Requests { get; }

    public JsonOptions Responses { get; }

    /// <summary>Writes the body of a response, if it is a value that would otherwise get the SDK's JSON.</summary>
    public async Task<object?> ApplyAsync(object? returned, ReplyLimit limit, CancellationToken cancellationToken)
    {
        var response = returned as RouteResponse ?? new RouteResponse(200, returned);
        if (response.Body is null or string or byte[] or ReadOnlyMemory<byte> or Stream or ResultFindings
            or ResultTable { NeedsRendering: true } or ResultTables)
        {
            return returned;
        }

        using var body = new ReplyBuffer(limit);
        await JsonSerializer.SerializeAsync(body, response.Body, Responses.SerializerOptions, cancellationToken).ConfigureAwait(false);
        var written = new RouteResponse(response.Status, body.Written) { Headers = { ["Content-Type"] = "application/json" } };
        foreach (var (name, value) in response.Headers)
        {
            written.Headers[name] = value;
        }

        return written;
    }

    /// <summary>Tables and findings have one form for all modules.</summary>
    private sealed class SdkResultWriter : JsonConverter<object>
    {
        public override bool CanConvert(Type typeToConvert) =>
            typeToConvert.IsAssignableTo(typeof(ResultTable))
            || typeToConvert == typeof(ResultTables) || typeToConvert == typeof(ResultFindings);

        public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new NotSupportedException("these options are only for writing");

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            ModuleJson.From(value)!.WriteTo(writer);
    }
}
