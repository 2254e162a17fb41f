using System.Reflection;
using System.Text.Json;
using Dapper;
using FluentValidation;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using MgrPlatform.PluginSdk;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Polly;
using Serilog.Events;
using YamlDotNet.Serialization;

public sealed class Packages : MgrModule
{
    [ModuleCommand("nuget", Permission = "r", Description = "Use each package, and list their versions")]
    public async Task<string> UseAsync()
    {
        Log.LogInformation("The SDK and the module have the same ILogger");

        await using var database = new SqliteConnection($"Data Source={Path.GetTempFileName()}");
        database.Execute("create table pools (size); insert into pools values (3)");

        var services = new ServiceCollection();
        services.AddHttpClient("pools").ConfigurePrimaryHttpMessageHandler(() => new FixedResponse());
        await using var provider = services.BuildServiceProvider();
        var http = provider.GetRequiredService<IHttpClientFactory>().CreateClient("pools");

        var validator = new InlineValidator<Pool>();
        validator.RuleFor(pool => pool.Size).GreaterThan(3);

        var attempts = 0;
        var retries = new ResiliencePipelineBuilder().AddRetry(new() { Delay = TimeSpan.Zero }).Build();

        var sink = new LastMessage();
        using var logger = new Serilog.LoggerConfiguration().WriteTo.Sink(sink).CreateLogger();
        logger.Information("{Size}", 3);

        const string Json = """{"Size": 3}""";
        return string.Concat(
            ExpectThree<DynamicParameters>(database.QuerySingle<Pool>("select size from pools").Size),
            ExpectThree<IValidator>(validator.Validate(new Pool { Size = 3 }).Errors.Single().AttemptedValue),
            ExpectThree<IMessage>(Duration.Parser.ParseFrom(new Duration { Seconds = 3 }.ToByteArray()).Seconds),
            ExpectThree<SqliteConnection>(database.ExecuteScalar("select 1 + 2")),
            ExpectThree<IHttpClientFactory>(await http.GetStringAsync("http://pools.invalid/")),
            ExpectThree<Newtonsoft.Json.JsonReader>(Newtonsoft.Json.JsonConvert.DeserializeObject<Pool>(Json)!.Size),
            ExpectThree<ResiliencePipeline>(retries.Execute(() => ++attempts < 3 ? throw new IOException() : attempts)),
            ExpectThree<LogEvent>(sink.Text),
            ExpectThree<JsonDocument>(JsonSerializer.Deserialize<Pool>(Json)!.Size),
            ExpectThree<System.Formats.Tar.NewerCopy>(3),
            ExpectThree<Deserializer>(new Deserializer().Deserialize<Pool>("Size: 3").Size));
    }

    /// <returns>The name and version of the assembly of <typeparamref name="T"/>.</returns>
    private static string ExpectThree<T>(object? result)
    {
        var assembly = typeof(T).Assembly;
        var version = assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0];
        var name = $"{assembly.GetName().Name} {version}";
        return $"{result}" == "3" ? $"{name}\n" : throw new InvalidOperationException($"{name} returned {result}");
    }

    public sealed class Pool
    {
        public int Size { get; set; }
    }

    private sealed class FixedResponse : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent("3") });
    }

    private sealed class LastMessage : Serilog.Core.ILogEventSink
    {
        public string Text { get; private set; } = "";

        public void Emit(LogEvent logEvent) => Text = logEvent.RenderMessage();
    }
}
